// The packages as users get them: packed, installed into an empty project, imported by the oldest Node that their
// engines name and by the newest, type-checked by a consumer and bundled for the browser. Nothing here sees the
// workspace's TypeScript.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, describe, it, test } from "node:test";
import { build } from "esbuild";
import { listTransitiveDependencies, readLockfile } from "../../../scripts/lib/lockfile.ts";
import { entriesOf, isInternal, readManifest, root } from "../../../scripts/lib/workspace.ts";
import { publicPackages } from "../../../scripts/pack.ts";
import { runExamples } from "../sdk/guide.ts";
import { consumerOptions, importedNames, ourErrors, recordedNames } from "./consumer.ts";
import { getOldestNode, install, run } from "./install.ts";
import { packOnce } from "./packed.ts";

/** Their main entries run in browsers. */
const ISOMORPHIC = ["core", "abi", "wire", "chain", "sandbox", "receipt-check", "proofs", "sdk"];
const names = publicPackages();
const entries = names.flatMap((name) =>
  entriesOf(readManifest(join(root, "packages", name)))
    .filter(({ subpath }) => !isInternal(subpath))
    .map(({ subpath }) => ({
      name,
      subpath,
      specifier: join("@quorate", name, subpath),
    })),
);
/** What the entry points export, by the Node that imported them. */
const imported = new Map<string, ReturnType<typeof importedNames>>();

/**
 * Adds our packages to the project and installs them. Its lockfile starts as the workspace's, whose packages are
 * already in npm's cache; otherwise npm would make hundreds of registry requests, which can take minutes. npm prunes
 * what isn't needed.
 */
function installPacked(project: string, packed: Readonly<Record<string, string>>): void {
  const dependencies = Object.fromEntries(Object.entries(packed).map(([name, tarball]) => [name, `file:${tarball}`]));
  // npm would look up peers in the registry, where our names are missing or belong to someone else.
  const overrides = Object.fromEntries(Object.keys(dependencies).map((name) => [name, `$${name}`]));
  const consumer = { name: "consumer", version: "1.0.0", dependencies };
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ ...consumer, private: true, type: "module", overrides }),
  );
  const lock = readLockfile();
  // Hoist dependencies that are nested only because root tools use another version.
  const foreign = Object.entries(lock.packages)
    .filter(([path, { dev, link }]) => /^(packages\/\w+\/)?node_modules\/(?!@quorate\/)/.test(path) && !dev && !link)
    .map(([path, entry]) => [path.replace(/^packages\/\w+\//, ""), entry] as const);
  const packages = { "": consumer, ...Object.fromEntries(foreign) };
  writeFileSync(
    join(project, "package-lock.json"),
    JSON.stringify({ ...consumer, lockfileVersion: 3, requires: true, packages }),
  );
  // Copying third-party packages is much faster than unpacking them. npm replaces wrong ones and removes extras.
  const copies = listTransitiveDependencies(lock, ".", (entry, folder) =>
    Object.keys(folder === "." ? packed : { ...entry.dependencies, ...entry.optionalDependencies }),
  )
    .map(({ way }) => join("node_modules", way.at(-1) ?? ""))
    .filter((path) => !path.includes("@quorate") && existsSync(join(root, path)) && !existsSync(join(project, path)));
  // A package counts as wrong without the links to its commands.
  run("cp", ["-R", "--force", "--parents", "node_modules/.bin", ...new Set(copies), project], root);
  install(project);
}

/** The separate packages that the manual installs for a library. */
function listInstalled(library: string): readonly string[] {
  const page = readFileSync(join(root, "docs/start/install.md"), "utf8");
  const [, names] = new RegExp(`dist/quorate-\\{(.*?)\\}.* # ${library}$`, "m").exec(page) ?? [];
  return names?.split(",") ?? assert.fail(`the manual doesn't install ${library}`);
}

test("every package and template requires the same Node", () => {
  const folders = globSync("{packages,examples}/*/package.json", { cwd: root }).map(dirname);
  const ranges = folders.flatMap((folder) => readManifest(join(root, folder)).engines?.node ?? []);
  assert.deepEqual(new Set(ranges), new Set([readManifest(root).engines?.node]));
});

test("the manual lists every required package", () => {
  for (const library of ["sdk", "receipt-check", "agent", "domain", "relay"]) {
    const names = listInstalled(library);
    const needed = names.flatMap((name) => Object.keys(readManifest(join(root, "packages", name)).dependencies ?? {}));
    const missing = needed.filter(
      (name) => name.startsWith("@quorate/") && !names.includes(name.replace("@quorate/", "")),
    );
    assert.deepEqual(missing, [], library);
  }
});

test("the guide's example runs with the packages that the SDK needs, and the oldest Node of its engines", async (t) => {
  const packed = Object.entries(await packOnce());
  const wanted = listInstalled("sdk").map((name) => `@quorate/${name}`);
  // Outside of the repository, so that nothing resolves to the workspace by accident.
  const project = mkdtempSync(join(tmpdir(), "quorate-pack-"));
  t.after(() => rmSync(project, { recursive: true, force: true }));
  installPacked(project, Object.fromEntries(packed.filter(([name]) => wanted.includes(name))));
  await runExamples(t, ["confirm.mjs"], { folder: project, node: getOldestNode(), isScoped: true });
});

describe("packed packages", () => {
  let project = "";
  after(() => rmSync(project, { recursive: true, force: true }));
  before(async () => {
    project = mkdtempSync(join(tmpdir(), "quorate-pack-"));
    const { quorate: _, slim = "", ...packed } = await packOnce();
    installPacked(project, { ...packed, quorate: slim });
    const specifiers = entries.map(({ specifier }) => specifier);
    for (const node of [process.execPath, getOldestNode()])
      imported.set(node, importedNames(project, node, specifiers));
  });

  it("contain JavaScript, types, license and README, but no TypeScript or tests", () => {
    for (const name of names) {
      const folder = join(project, "node_modules", "@quorate", name);
      const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
        (file) => !file.startsWith("node_modules"),
      );
      for (const wanted of ["package.json", "LICENSE", "README.md"])
        assert.ok(files.includes(wanted), `${name} lacks ${wanted}`);
      const wrong = files.filter((file) => (/\.tsx?$/.test(file) && !file.endsWith(".d.ts")) || /\.test\./.test(file));
      assert.deepEqual(wrong, [], name);
      for (const { file } of entriesOf(readManifest(folder)))
        assert.ok(existsSync(join(folder, file)), `${name}: ${file} is not packed`);
      assert.equal(readManifest(folder).devDependencies, undefined, name);
    }
  });

  it("are installed once each, from the tarballs", () => {
    const lock = JSON.parse(readFileSync(join(project, "package-lock.json"), "utf8")) as {
      packages: Record<string, { resolved?: string }>;
    };
    const ours = Object.entries(lock.packages).filter(([path]) => path.includes("node_modules/@quorate/"));
    assert.deepEqual(ours.map(([path]) => path).sort(), names.map((name) => `node_modules/@quorate/${name}`).sort());
    for (const [path, { resolved }] of ours) assert.match(resolved ?? "", /^file:.*\.tgz$/, path);
  });

  for (const { name, subpath, specifier } of entries) {
    it(`${specifier} has the recorded exports on the newest and oldest supported Node`, () => {
      for (const node of [process.execPath, getOldestNode()])
        assert.deepEqual(imported.get(node)?.[specifier], [...recordedNames(name, subpath)].sort(), node);
    });
  }

  it("every file parses on the oldest supported Node", () => {
    for (const name of names) {
      const folder = join(project, "node_modules", "@quorate", name, "dist");
      // The Solidity package has no JavaScript and no engines.
      if (!existsSync(folder)) continue;
      const files = globSync("**/*.{js,mjs}", { cwd: folder });
      const texts = files.map((file) => [file, readFileSync(join(folder, file), "utf8")] as const);
      // One process for all: a module is parsed, and not run.
      const script = `const { SourceTextModule } = require("node:vm");
        for (const [identifier, text] of JSON.parse(require("node:fs").readFileSync(0, "utf8")))
          new SourceTextModule(text, { identifier, initializeImportMeta() {}, importModuleDynamically() {} });`;
      const { status, stderr } = spawnSync(
        getOldestNode(),
        ["--experimental-vm-modules", "--no-warnings", "--eval", script],
        {
          input: JSON.stringify(texts),
          encoding: "utf8",
        },
      );
      assert.equal(status, 0, `${name}: ${stderr}`);
    }
  });

  it("share one QuorateError, which also recognizes the errors of the package quorate", () => {
    const program = `import { QuorateError } from "@quorate/core";
      import * as whole from "quorate/core";
      const found = [];
      for (const name of ["@quorate/sdk/steps", "quorate/sdk/steps"])
        try {
          (await import(name)).parseTrustPolicy("nonsense");
        } catch (error) {
          found.push(error instanceof QuorateError, error instanceof whole.QuorateError);
        }
      const { ChainMismatchError } = await import("@quorate/chain/internal");
      found.push(QuorateError.prototype.isPrototypeOf(ChainMismatchError.prototype));
      console.log(found.join());`;
    const printed = run(process.execPath, ["--input-type=module", "--eval", program], project);
    assert.equal(printed, "true,true,true,true,true\n");
  });

  for (const name of ISOMORPHIC) {
    it(`@quorate/${name} bundles for the browser without Node modules`, async () => {
      const result = await build({
        stdin: { contents: `export * from "@quorate/${name}";`, resolveDir: project },
        bundle: true,
        write: false,
        format: "esm",
        platform: "browser",
        target: "es2022",
        metafile: true,
        logLevel: "silent",
      });
      const [output] = Object.values(result.metafile.outputs);
      assert.deepEqual([...(output?.exports ?? [])].sort(), [...recordedNames(name, ".")].sort());
      // @hpke/common imports Node's crypto only if globalThis.crypto is missing, and every browser has it.
      const outside = output?.imports.filter(
        ({ external, kind, path }) => external && !(kind === "dynamic-import" && path === "crypto"),
      );
      assert.deepEqual(outside, []);
    });
  }

  for (const moduleResolution of ["nodenext", "bundler"]) {
    it(`type-check in a consumer with moduleResolution ${moduleResolution}`, () => {
      const lines = entries.map(
        ({ specifier }, index) =>
          `import * as m${index} from "${specifier}";\nexport const n${index}: typeof m${index} = m${index};`,
      );
      writeFileSync(join(project, "consumer.ts"), `${lines.join("\n")}\n`);
      // skipLibCheck would hide errors in our declarations. The older compiler is slow on third-party ones, so it only
      // proves that they resolve.
      for (const [tsc, skipLibCheck] of [
        ["typescript-native", false],
        ["typescript", true],
      ] as const) {
        const compilerOptions = { ...consumerOptions(moduleResolution), skipLibCheck };
        assert.deepEqual(ourErrors(project, tsc, compilerOptions, "consumer.ts"), [], tsc);
      }
    });
  }

  it("a consumer's mistake is caught by the types", () => {
    writeFileSync(
      join(project, "mistake.ts"),
      'import { QuorateError } from "@quorate/core";\nnew QuorateError(1, "a number is no code");\n',
    );
    const errors = ourErrors(
      project,
      "typescript-native",
      { module: "nodenext", strict: true, noEmit: true, skipLibCheck: true, types: [] },
      "mistake.ts",
    );
    assert.equal(errors.length, 1);
    assert.match(errors[0] ?? "", /^mistake\.ts\(2,18\): error TS2345/);
  });
});
