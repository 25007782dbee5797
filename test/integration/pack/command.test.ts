// The command line as people install it, outside of any checkout: from one file, and from git. test/e2e/start runs jobs
// and questions with both.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, beforeEach, describe, it, type TestContext } from "node:test";
import { testAddress } from "@quorate/testkit";
import { digestOf } from "../../../scripts/lib/files.ts";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";
import { getNode, getOldestNode, run } from "./install.ts";
import { copyInstallation } from "./installation.ts";
import { copyGitInstallation, packOnce } from "./packed.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate install "));
const global = join(folder, "global");
const installed = join(global, "lib", "node_modules", "quorate");
/** Disk footprint of a requester's installation. */
const MAX_MEGABYTES = 170;
let node = "";
let cache = "";
/** New for each test, so that none sees the settings or downloads of another. */
let home = "";
let searchPath = process.env.PATH;

/** Files below a folder with their sizes. */
function listFileSizes(path: string): readonly string[] {
  return readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((file) => statSync(join(path, file)).isFile())
    .map((file) => `${file} ${statSync(join(path, file)).size}`)
    .sort();
}

/** Runs the installed command with the oldest Node it is for. */
function quorate(...args: readonly string[]): { readonly status: number | null; readonly text: string } {
  const { NODE_EXTRA_CA_CERTS } = process.env;
  const env = { HOME: home, PATH: searchPath, NODE_EXTRA_CA_CERTS, npm_config_cache: cache };
  const { status, stdout, stderr } = spawnSync(node, [join(global, "bin", "quorate"), ...args], {
    cwd: folder,
    encoding: "utf8",
    env,
  });
  return { status, text: `${stdout}${stderr}` };
}

/** Changes this platform's pin in the installation, for one test. */
function changePin(t: TestContext, changes: Readonly<Record<string, string>>): void {
  const file = join(installed, "packages", "cli", "dist", "package.json");
  const original = readFileSync(file, "utf8");
  t.after(() => writeFileSync(file, original));

  const manifest = JSON.parse(original);
  Object.assign(manifest.nodePins[`${process.platform}-${process.arch}`], changes);
  writeFileSync(file, JSON.stringify(manifest));
}

describe("the installed command line", () => {
  before(async () => {
    node = getOldestNode();
    cache = run("npm", ["config", "get", "cache"], folder).trim();
    await copyInstallation((await packOnce()).quorate ?? "", global);
  });

  beforeEach(() => {
    home = mkdtempSync(join(folder, "home-"));
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  it("is a single package within the size limit, and runs on its oldest supported Node", () => {
    assert.deepEqual(readdirSync(join(global, "lib", "node_modules")), ["quorate"]);
    const bytes = listFileSizes(installed).reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
    assert.ok(bytes < MAX_MEGABYTES * 1e6, `${bytes} bytes`);
    assert.deepEqual(quorate("--version"), { status: 0, text: `${readManifest(root).version}\n` });
    assert.match(quorate("job", "list").text, /^No job was requested/);
  });

  it("loads only what its help needs until a command is given", () => {
    const dist = join(installed, "packages", "cli", "dist");
    const files = new Set(["main.js"]);
    let bytes = 0;
    for (const file of files) {
      const text = readFileSync(join(dist, file), "utf8");
      bytes += text.length;
      for (const [, name = ""] of text.matchAll(/^import .*"\.\/(.+)";$/gm)) files.add(name);
    }
    assert.ok(files.size > 1 && bytes < 150_000, `${bytes} bytes in ${[...files].join(", ")}`);
  });

  it("loads no chain, relay or key file code for a command that only reads files", () => {
    const counting = `import { registerHooks } from "node:module";
      let bytes = 0;
      registerHooks({ load(...asked) { const loaded = asked.pop()(...asked); bytes += loaded.source?.length ?? 0; return loaded; } });
      process.on("exit", () => console.log(bytes));`;
    const command = [
      "--import",
      `data:text/javascript,${encodeURIComponent(counting)}`,
      join(global, "bin", "quorate"),
    ];
    for (const words of ["job list", "account list", "network list", "program list", "trust show"]) {
      const printed = run(process.execPath, [...command, "--home", "empty", ...words.split(" ")], folder);
      const bytes = Number(printed.trim().split("\n").at(-1));
      assert.ok(bytes > 100_000 && bytes < 700_000, `${words}: ${bytes} bytes`);
    }
  });

  it("verifies signatures with its bundled WebAssembly", () => {
    const dist = join(installed, "packages", "cli", "dist");
    const chunks = readdirSync(dist).filter((file) => file.endsWith(".js"));
    const code = chunks.map((file) => readFileSync(join(dist, file), "utf8")).join();
    const [wasm] = /(?<=")[\w./-]*secp256k1\.wasm(?=")/.exec(code) ?? assert.fail("no chunk loads secp256k1.wasm");
    assert.ok(existsSync(join(dist, wasm)), wasm);
  });

  it("mentions no missing file in its messages or manual", () => {
    const findings: string[] = [];
    for (const file of listFileSizes(installed).map((line) => line.replace(/ \d+$/, ""))) {
      const text = () => readFileSync(join(installed, file), "utf8");
      if (/^packages\/\w+\/dist\/.*\.js$/.test(file)) {
        // Users never see comments, or third-party and compiler data.
        const shown = text().replaceAll(/^\s*(\/[/*]|\*|"|sourceName:).*$/gm, "");
        const named =
          /\bnpm (?:run|start|test)\b|(?<![\w-])(?:docs|scripts|contracts|circuits|test)\/[\w./-]+\.(?:md|m?ts|mjs|sol)\b/g;
        findings.push(...(shown.match(named) ?? []).map((name) => `${file}: ${name}`));
      } else if (file.endsWith(".md") && !file.endsWith("licences.md")) {
        for (const [, to = ""] of text().matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g))
          if (!to.startsWith("http") && !existsSync(join(installed, dirname(file), to)))
            findings.push(`${file}: ${to}`);
        // A link to an omitted page becomes plain text.
        for (const [, name = ""] of text().matchAll(/^(?!.*\b(?:checkout|repository)\b).*\b((?!README)[A-Z]+\.md)\b/gm))
          if (!existsSync(join(installed, name))) findings.push(`${file}: ${name}`);
      }
    }
    assert.deepEqual(findings, []);
  });

  it("runs a program here before it is requested, without another Node", () => {
    writeFileSync(join(folder, "sum.js"), "export default () => 40 + 2;\n");
    const { status, text } = quorate("job", "preview", "sum.js");
    assert.match(text, /^42$/m);
    assert.equal(status, 0);
    writeFileSync(join(folder, "deep.js"), "const f = (n) => (n === 0 ? 0 : 1 + f(n - 1)); print(f(11000));\n");
    assert.match(quorate("job", "preview", "deep.js").text, /^11000$/m);
    assert.match(quorate("package", "init", "own").text, /^own has .*quorate\.json/);
  });

  it("says when npm is missing, and names the exact Node that a provider needs", (t) => {
    t.after(() => {
      searchPath = process.env.PATH;
    });
    searchPath = join(folder, "no tools");
    const { status, text } = quorate("provider", "start");
    assert.match(text, /^PARTS_MISSING: This command needs Node 26\.\d+\.\d+, .*npm wasn't found/m);
    assert.equal(status, 2);
  });

  it("refuses a bad port for the local market before it downloads anything", () => {
    const { status, text } = quorate("devnet", "start", "--port", "6000");
    assert.match(text, /^USAGE_NUMBER: --port 6000 /);
    assert.equal(status, 2);
  });

  it("downloads no second Node for a requester, and puts a provider's into the user's cache", () => {
    const passphrase = join(folder, "passphrase");
    writeFileSync(passphrase, "correct horse\n");
    const network = ["--rpc", "http://127.0.0.1:9", "--chain-id", "31337", "--market", testAddress(1)];
    for (const words of [
      ["account", "new", "user", "--passphrase-file", passphrase],
      ["trust", "allow", testAddress(2), "--organization", "Example Lab"],
      ["network", "add", "local", ...network, "--token", testAddress(3)],
    ]) {
      const { status, text } = quorate(...words);
      assert.equal(status, 0, text);
      assert.doesNotMatch(text, /Installing/);
    }
    const parts = (): string[] => globSync("{.cache,Library/Caches}/quorate/parts/*", { cwd: home });
    for (const words of ["account deposit 5", "devnet fund"]) {
      const { status, text } = quorate(...words.split(" "), "--passphrase-file", passphrase);
      assert.match(text, /^NODE_UNREACHABLE/m);
      assert.equal(status, 3);
    }
    assert.deepEqual(parts(), []);
    const before = listFileSizes(installed);
    const { status, text } = quorate("provider", "status");
    assert.match(text, /^Installing Node 26\.[\s\S]*^CONFIG_NO_PROVIDER/m);
    assert.equal(status, 2);
    assert.match(parts().join(), /^[^,]*\/node-26\.[^,]*$/);
    assert.deepEqual(listFileSizes(installed), before);
  });

  it("refuses a downloaded Node that doesn't match its hash", (t) => {
    changePin(t, { integrity: `sha512-${Buffer.alloc(64).toString("base64")}` });
    const { status, text } = quorate("provider", "status");
    assert.match(text, /EINTEGRITY[\s\S]*^PARTS_MISSING/m);
    assert.equal(status, 2);
  });

  it("accepts a newer Node than the pin after it has reproduced the recorded results", (t) => {
    const oldest = node;
    t.after(() => {
      node = oldest;
    });
    node = process.execPath;
    changePin(t, { version: "26.0.0" });

    assert.match(quorate("provider", "status").text, /^Checking that Node 26\..*\nCONFIG_NO_PROVIDER/);
    assert.match(quorate("provider", "status").text, /^CONFIG_NO_PROVIDER/);
  });

  it("refuses an older Node in one line, but starts a service whose unit names one", (t) => {
    const oldest = node;
    t.after(() => {
      node = oldest;
    });
    const unit = ["--home", join(home, "state"), "provider", "start"];
    for (const version of ["20.19.0", "24.24.0"]) {
      node = getNode(version);
      const text = `NODE_TOO_OLD: Quorate needs Node 26 or newer, and this is ${version}. Get it at https://nodejs.org\n`;
      assert.deepEqual(quorate("job", "list"), { status: 2, text });
      assert.match(quorate(...unit).text, /^CONFIG_NO_NETWORK/m);
    }
  });

  it("is identical when installed from git", async () => {
    const prefix = join(folder, "from git");
    await copyGitInstallation(prefix);
    assert.deepEqual(readdirSync(join(prefix, "lib", "node_modules")), ["quorate"]);
    const fromGit = join(prefix, "lib", "node_modules", "quorate");
    assert.deepEqual(listFileSizes(fromGit), listFileSizes(installed));
    assert.equal(digestOf(["*"], fromGit), digestOf(["*"], installed));
    assert.ok(existsSync(join(fromGit, "packages", "web", "site", "index.html")));
    const version = run(node, [join(prefix, "bin", "quorate"), "--version"], folder);
    assert.equal(version.trim(), readManifest(root).version);
  });
});
