// Runs setup in its own folder with a fake npm, which installs the running Node under the pinned name.
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "node:test";
import { root } from "../lib/workspace.ts";
import { getPlatform, NODE_PACKAGES } from "./platform.mjs";

const node = `node_modules/${NODE_PACKAGES[getPlatform()]}`;
/** A native build, which npm installs on one platform only. */
const native = `node_modules/engine-${getPlatform()}`;
let project = "";
const running: ChildProcess[] = [];

/** A fake npm: counts its calls, waits while the file `hold` exists, and installs what the lockfile lists. */
const NPM = `
const fs = require("node:fs"), path = require("node:path");
fs.appendFileSync("npm-calls", process.argv.slice(2).join(" ") + "\\n");
if (process.env.npm_config_allow_scripts) throw new Error("EALLOWSCRIPTS");
if (process.argv[2] === "ci") fs.rmSync("node_modules", { recursive: true, force: true });
const lock = JSON.parse(fs.readFileSync("package-lock.json", "utf8"));
const place = (name) => {
  const folder = path.join("node_modules", name);
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, "package.json"), "{}");
};
place("first");
fs.writeFileSync("npm-busy", String(process.pid));
const finish = () => {
  if (fs.existsSync("hold")) return setTimeout(finish, 10);
  if (fs.existsSync("break")) { console.error("npm error no network"); process.exit(7); }
  const fits = ({ os = process.platform, cpu = process.arch }) => os === process.platform && cpu === process.arch;
  if (process.argv.includes("--workspace=packages")) delete lock.packages["node_modules/tool"];
  const installed = Object.entries(lock.packages).filter(([key, entry]) => key && key !== process.env.UNAVAILABLE && fits(entry));
  for (const [key, entry] of installed) {
    place(key.slice("node_modules/".length));
    if (!entry.bin || fs.existsSync(path.join(key, "bin"))) continue;
    fs.mkdirSync(path.join(key, "bin"));
    fs.symlinkSync(${JSON.stringify(process.execPath)}, path.join(key, "bin", "node"));
  }
  fs.writeFileSync("node_modules/.package-lock.json", JSON.stringify({ packages: Object.fromEntries(installed) }));
};
finish();
`;

function lockfile(version: string): string {
  const entry = (version: string): object => ({ version, integrity: `sha512-${version}` });
  const dependencies: Record<string, string> = { first: version };
  const packages: Record<string, object> = {
    "": { dependencies },
    "node_modules/first": entry(version),
    "node_modules/tool": entry(version),
  };
  for (const [platform, name] of Object.entries(NODE_PACKAGES)) {
    const [os, cpu] = platform.split("-");
    Object.assign(dependencies, { [name]: "24.0.0", [`engine-${platform}`]: "1.0.0" });
    packages[`node_modules/${name}`] = { ...entry("24.0.0"), os, cpu, optional: true, bin: { node: "bin/node" } };
    packages[`node_modules/engine-${platform}`] = { version: "1.0.0", os, cpu, optional: true };
  }
  return JSON.stringify({ lockfileVersion: 3, packages });
}

beforeEach(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), "quorate-setup-")));
  mkdirSync(join(project, "scripts"), { recursive: true });
  cpSync(join(root, "scripts", "setup.mjs"), join(project, "scripts", "setup.mjs"));
  cpSync(join(root, "scripts", "setup"), join(project, "scripts", "setup"), { recursive: true });
  // A workspace script prepares whatever else `npm test` needs. Here it's a no-op.
  writeFileSync(join(project, "scripts", "unpack-keys.ts"), "");
  mkdirSync(join(project, "packages/cli/bin"), { recursive: true });
  writeFileSync(join(project, "packages/cli/bin/quorate.mjs"), "");
  writeFileSync(join(project, "npm-cli.cjs"), NPM);
  writeFileSync(join(project, "package-lock.json"), lockfile("1.0.0"));
  command(
    `console.log(JSON.stringify({ args: process.argv.slice(2), node: process.execPath, path: process.env.PATH, quiet: process.env.HARDHAT_DISABLE_TELEMETRY }));`,
  );
});

afterEach(() => {
  for (const child of running.splice(0)) if (child.exitCode === null && child.pid !== undefined) child.kill("SIGKILL");
  // Anything that a failing test leaves running was started from this folder: the fake npm, the command and its
  // children.
  const processes = spawnSync("ps", ["-A", "-ww", "-o", "pid=,args="], { encoding: "utf8" }).stdout ?? "";
  for (const line of processes.split("\n").filter((each) => each.includes(project)))
    spawnSync("sh", ["-c", `kill -KILL ${Number.parseInt(line, 10)}`]);
  rmSync(project, { recursive: true, force: true });
});

/** An environment in which Node reports another platform or version. */
function pretend({ platform = getPlatform(), version = "20.20.0", libc = "glibc" }): Record<string, string> {
  const [os, cpu] = platform.split("-");
  const header = libc === "glibc" ? { glibcVersionRuntime: "2.36" } : {};
  const code = `Object.defineProperty(process, "platform", { value: "${os}" });
    Object.defineProperty(process, "arch", { value: "${cpu}" });
    Object.defineProperty(process.versions, "node", { value: "${version}" });
    process.report.getReport = () => (${JSON.stringify({ header })});`;
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}` };
}

/** Writes the script behind `npm test`. */
function command(text: string): void {
  writeFileSync(join(project, "scripts", "test.ts"), text);
}

function environment(extra: Record<string, string> = {}): NodeJS.ProcessEnv {
  return { PATH: process.env.PATH, HOME: process.env.HOME, npm_execpath: join(project, "npm-cli.cjs"), ...extra };
}

function setup(
  args: readonly string[] = ["test"],
  extra: Record<string, string> = {},
): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [join(project, "scripts", "setup.mjs"), ...args], {
    cwd: tmpdir(),
    encoding: "utf8",
    env: environment(extra),
  });
}

type Started = {
  readonly child: ChildProcess;
  readonly output: { stdout: string; stderr: string };
  readonly ended: Promise<{ code: number | null; signal: string | null }>;
};

function start(args: readonly string[] = ["test"]): Started {
  const child = spawn(process.execPath, [join(project, "scripts", "setup.mjs"), ...args], {
    cwd: project,
    env: environment(),
    detached: true,
  });
  running.push(child);
  const output = { stdout: "", stderr: "" };
  child.stdout?.on("data", (chunk) => (output.stdout += chunk));
  child.stderr?.on("data", (chunk) => (output.stderr += chunk));
  return {
    child,
    output,
    ended: new Promise((resolve) => child.once("close", (code, signal) => resolve({ code, signal }))),
  };
}

async function until(what: string, holds: () => boolean): Promise<void> {
  for (const deadline = Date.now() + 20_000; !holds(); ) {
    assert.ok(Date.now() < deadline, `never happened: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

const calls = (): number =>
  existsSync(join(project, "npm-calls")) ? readFileSync(join(project, "npm-calls"), "utf8").split("\n").length - 1 : 0;
/** Waits for npm to start and returns its pid. */
async function busyNpm(): Promise<number> {
  const file = join(project, "npm-busy");
  await until("npm works", () => existsSync(file) && readFileSync(file, "utf8") !== "");
  return Number(readFileSync(file, "utf8"));
}
/** A zombie counts as exited. */
function isRunning(pid: number): boolean {
  if (process.platform !== "linux")
    return /^\s*[^Z\s]/.test(spawnSync("ps", ["-o", "stat=", "-p", `${pid}`], { encoding: "utf8" }).stdout);
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "latin1"));
  } catch {
    return false;
  }
}

describe("setup", { timeout: 120_000 }, () => {
  it("prints help without installing or preparing anything", () => {
    writeFileSync(join(project, "scripts", "unpack-keys.ts"), `throw new Error("not needed for help");`);
    const before = setup(["test", "--help"]);
    assert.equal(before.status, 0, before.stderr);
    assert.match(before.stdout, /^test: the quick tests, which need only Node and npm\./);
    assert.equal(existsSync(join(project, "npm-calls")), false);
    writeFileSync(join(project, "scripts", "unpack-keys.ts"), "");
    assert.equal(setup().status, 0);
    writeFileSync(join(project, "scripts", "unpack-keys.ts"), `throw new Error("not needed for help");`);
    const { status, stdout } = setup(["test", "--help"]);
    assert.deepEqual([status, JSON.parse(stdout).args], [0, ["--help"]]);
  });

  it("installs, runs the command with the pinned Node, and reserves standard output for it", () => {
    const { status, stdout, stderr } = setup(["test", "--json", "two words"]);
    assert.equal(status, 0, stderr);
    const seen = JSON.parse(stdout) as { args: string[]; path: string; quiet: string };
    assert.deepEqual(seen.args, ["--json", "two words"]);
    assert.equal(seen.path.split(":")[0], join(project, "node_modules", ".bin"));
    assert.equal(seen.quiet, "true");
    assert.match(stderr, /Installing/);
    assert.match(
      readFileSync(join(project, "npm-calls"), "utf8"),
      /^ci --ignore-scripts --include=dev --include=optional/,
    );
  });

  it("does not call npm a second time", () => {
    setup();
    const { status, stderr } = setup();
    assert.equal(status, 0);
    assert.equal(stderr, "");
    assert.equal(calls(), 1);
  });

  it("starts without the test tools, and adds them beside a running market when they're first needed", () => {
    const [tool, inUse] = [join(project, "node_modules/tool"), join(project, "node_modules/first/in-use")];
    assert.deepEqual([setup(["start"]).status, setup(["start"]).status, calls(), existsSync(tool)], [0, 0, 1, false]);
    assert.match(realpathSync(join(project, "node_modules/.bin/hardhat")), /setup\/hardhat\/hardhat\.mjs$/);
    writeFileSync(inUse, "");

    assert.match(setup().stderr, /Installing the test tools/);
    assert.deepEqual([setup(["start"]).status, calls(), existsSync(tool), existsSync(inUse)], [0, 2, true, true]);
  });

  it("still starts after adding the test tools failed, and then reinstalls from scratch", () => {
    setup(["start"]);
    writeFileSync(join(project, "break"), "");
    assert.deepEqual([setup().status, setup(["start"]).status], [1, 0]);

    rmSync(join(project, "break"));
    assert.equal(setup().status, 0);
    assert.deepEqual(readFileSync(join(project, "npm-calls"), "utf8").match(/^\w+/gm), ["ci", "install", "ci"]);
  });

  it("installs although the user's .npmrc sets allow-scripts", () => {
    const { status, stderr } = setup(["start"], { npm_config_allow_scripts: "esbuild" });
    assert.equal(status, 0, stderr);
  });

  it("installs again when the lockfile changes, and when a package is gone", () => {
    setup();
    writeFileSync(join(project, "package-lock.json"), lockfile("2.0.0"));
    assert.equal(setup().status, 0);
    assert.equal(calls(), 2);
    rmSync(join(project, "node_modules", "first"), { recursive: true });
    assert.equal(setup().status, 0);
    assert.equal(calls(), 3);
  });

  it("adopts a complete manual install, but not one for another platform", () => {
    spawnSync(process.execPath, [join(project, "npm-cli.cjs"), "ci"], { cwd: project });
    assert.equal(setup().status, 0);
    assert.equal(calls(), 1);
    spawnSync(process.execPath, [join(project, "npm-cli.cjs"), "ci"], { cwd: project, env: { UNAVAILABLE: native } });
    assert.equal(setup().status, 0);
    assert.equal(calls(), 3);
  });

  it("stops npm when the command is killed, and repairs the tree", async () => {
    writeFileSync(join(project, "hold"), "");
    const first = start();
    const npm = await busyNpm();
    first.child.kill("SIGKILL");
    await until("npm ends too", () => !isRunning(npm));
    rmSync(join(project, "hold"));
    const { status, stderr } = setup();
    assert.equal(status, 0, stderr);
    assert.ok(existsSync(join(project, node, "package.json")));
  });

  it("makes a second command wait, names the first, and installs once", async () => {
    writeFileSync(join(project, "hold"), "");
    const first = start();
    await busyNpm();
    const second = start();
    await until("the second says that it waits", () => second.output.stderr.includes("Waiting"));
    assert.match(second.output.stderr, new RegExp(`Waiting for "npm test" \\(pid ${first.child.pid}, since `));
    rmSync(join(project, "hold"));
    assert.equal((await first.ended).code, 0);
    assert.equal((await second.ended).code, 0);
    assert.equal(calls(), 1);
  });

  it("installs once for ten concurrent commands", async () => {
    const all = Array.from({ length: 10 }, () => start());
    for (const { ended, output } of all) assert.equal((await ended).code, 0, output.stderr);
    assert.equal(calls(), 1);
  });

  it("shows npm's output and advice when the install fails, and retries next time", () => {
    writeFileSync(join(project, "break"), "");
    const { status, stdout, stderr } = setup();
    assert.equal(status, 1);
    assert.equal(stdout, "");
    assert.match(stderr, /npm error no network/);
    assert.match(stderr, /npm ci failed \(exit code 7\)\. Fix the error that npm printed above/);
    assert.doesNotMatch(stderr, /registry/);
    rmSync(join(project, "break"));
    assert.equal(setup().status, 0);
  });

  it("stops npm when interrupted during the install", async () => {
    writeFileSync(join(project, "hold"), "");
    const { child, output, ended } = start();
    const npm = await busyNpm();
    child.kill("SIGINT");
    assert.equal((await ended).code, 130);
    assert.match(output.stderr, /Interrupted while installing/);
    assert.ok(!isRunning(npm));
  });

  it("refuses an old Node, Windows, Alpine and other unsupported platforms before it installs anything", () => {
    for (const [machine, message] of [
      [{ version: "18.20.0" }, /Node 18\.20\.0 is too old .*20\.11 or newer/],
      [{ platform: "win32-x64", version: "24.0.0" }, /doesn't run on Windows itself\. Use WSL 2/],
      [{ platform: "linux-x64", version: "24.0.0", libc: "musl" }, /uses musl, as Alpine does.*Use Debian or Ubuntu/],
      [{ platform: "freebsd-x64" }, /doesn't run on freebsd-x64\. Use one of these: darwin-arm64, /],
    ] as const) {
      const { status, stderr } = setup(["test"], pretend(machine));
      assert.equal(status, 1);
      assert.match(stderr, message);
    }
    assert.equal(calls(), 0);
  });

  // Neither system's lock can be taken on the other: lock.test.ts covers them.
  it("picks the pinned Node of each supported platform", () => {
    writeFileSync(join(project, "scripts", "setup", "lock.mjs"), "export const acquireLock = async () => () => {};");
    for (const [platform, name] of Object.entries(NODE_PACKAGES)) {
      const { status, stdout, stderr } = setup(["test"], pretend({ platform }));
      assert.equal(status, 0, stderr);
      assert.equal(JSON.parse(stdout).path.split(":")[1], join(project, "node_modules", name, "bin"));
    }
    assert.equal(calls(), 4);
  });

  it("names a native build that npm skipped", () => {
    const { status, stderr } = setup(["test"], { UNAVAILABLE: native });
    assert.equal(status, 1);
    assert.ok(
      stderr.includes(`npm skipped packages that ${getPlatform()} needs: engine-${getPlatform()}@1.0.0.`),
      stderr,
    );
  });

  it("names the exact Node version when npm can't get it, and then runs with that version", () => {
    const refused = setup(["test"], { UNAVAILABLE: node, ...pretend({ version: "24.1.0" }) });
    assert.equal(refused.status, 1);
    assert.match(refused.stderr, /install Node 24\.0\.0 from https:\/\/nodejs\.org\/dist\/v24\.0\.0\//);
    const { status, stderr } = setup(["test"], { UNAVAILABLE: node, ...pretend({ version: "24.0.0" }) });
    assert.deepEqual([status, stderr, calls()], [0, "", 1]);
  });

  it("rejects an unknown command, lists the valid ones, and passes a benchmark's name on", () => {
    assert.match(setup(["tset"]).stderr, /Unknown command "tset"/);
    assert.equal(setup(["tset"]).status, 64);
    writeFileSync(join(project, "scripts", "bench.ts"), "console.log('measured', ...process.argv.slice(2));");
    assert.equal(setup(["bench", "gas", "--json"]).stdout, "measured gas --json\n");
  });
});

describe("running a command", { timeout: 60_000 }, () => {
  it("forwards the exit code, and 128 + n for a signal", () => {
    command("process.exit(42);");
    assert.equal(setup().status, 42);
    command('process.kill(process.pid, "SIGKILL");');
    assert.equal(setup().status, 137);
  });

  const family = `
    import { spawn } from "node:child_process";
    const sleeper = spawn(process.execPath, ["-e", "process.on('SIGINT', () => {}); process.on('SIGTERM', () => {}); setInterval(() => {}, 1000); console.log('up')", import.meta.filename], { stdio: ["ignore", "pipe", "inherit"] });
    sleeper.stdout.once("data", () => console.log(sleeper.pid));`;

  it("kills leftover processes, even those that ignore SIGTERM", async () => {
    command(`${family} sleeper.stdout.once("data", () => process.exit(3));`);
    const { output, ended } = start();
    assert.equal((await ended).code, 3);
    assert.ok(!isRunning(Number(output.stdout)));
  });

  it("forwards an interrupt once although npm repeats it, and keeps the command's exit code", async () => {
    command(
      'let n = 0; process.on("SIGINT", () => { n++; setTimeout(() => { console.log("interrupts", n); process.exit(9); }, 300); }); setInterval(() => {}, 1000); console.log("ready");',
    );
    const { child, output, ended } = start();
    await until("it runs", () => output.stdout.includes("ready"));
    child.kill("SIGINT");
    child.kill("SIGINT");
    assert.equal((await ended).code, 9);
    assert.match(output.stdout, /interrupts 1\n/);
  });

  it("exits with the npm that started it, whose shell swallows SIGTERM", async () => {
    command("console.log(process.pid); setInterval(() => {}, 1000);");
    const script = `"${process.execPath}" "${join(project, "scripts", "setup.mjs")}" test; true`;
    const shell = spawn("sh", ["-c", script], { env: environment({ npm_lifecycle_event: "test" }), detached: true });
    running.push(shell);
    let output = "";
    shell.stdout.on("data", (chunk) => (output += chunk));
    await until("it runs", () => /^\d+$/m.test(output));
    shell.kill("SIGTERM");
    const pid = Number(/^\d+$/m.exec(output)?.[0]);
    await until("it ends", () => !isRunning(pid));
  });

  it("a second interrupt kills the whole group", async () => {
    command(`${family} process.on("SIGINT", () => console.log("first")); setInterval(() => {}, 1000);`);
    const { child, output, ended } = start();
    await until("it runs", () => /\d+\n/.test(output.stdout));
    const pid = Number(/\d+/.exec(output.stdout)?.[0]);
    child.kill("SIGINT");
    await until("it saw the first", () => output.stdout.includes("first"));
    await new Promise((resolve) => setTimeout(resolve, 600));
    child.kill("SIGINT");
    assert.equal((await ended).code, 137);
    assert.ok(!isRunning(pid));
  });
});

describe("npx hardhat after a plain npm install", () => {
  it("doesn't require musl builds after npm 10 has removed their libc from the lockfile", () => {
    const { packages } = JSON.parse(lockfile("1.0.0"));
    packages[`${native}-musl`] = packages[native];
    writeFileSync(join(project, "package-lock.json"), JSON.stringify({ packages }));

    const { status, stderr } = setup(["test"], { UNAVAILABLE: `${native}-musl` });
    assert.equal(status, 0, stderr);
  });

  it("installs the rest once, and runs Hardhat with the arguments and exit code", () => {
    const hardhat = "console.log(process.argv.slice(2).join()); process.exit(3)";
    const installHardhat = `fs.mkdirSync("node_modules/hardhat/dist/src", { recursive: true });
      fs.writeFileSync("node_modules/hardhat/dist/src/cli.js", "${hardhat}");`;
    writeFileSync(join(project, "npm-cli.cjs"), NPM + installHardhat);

    const launcher = join(project, "scripts/setup/hardhat/hardhat.mjs");
    for (const args of [["test", "solidity"], ["build"]]) {
      const { status, stdout } = spawnSync(launcher, args, { encoding: "utf8", env: environment() });
      assert.deepEqual([status, stdout, calls()], [3, `${args.join()}\n`, 1]);
    }
  });
});
