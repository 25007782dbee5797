// Lifecycle of the local market, run by a CLI installed from git: its processes always exit with it.
import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, afterEach, test } from "node:test";
import { promisify } from "node:util";
import { freePorts, until } from "@quorate/testkit";
import { readTutorial, type Tutorial } from "../support/examples.ts";
import { installCommandFromGit } from "../support/installed.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-stay-up-"));
const cli = await installCommandFromGit(join(folder, "global"));
const market = join(folder, ".quorate", "devnet");

/** Markets started by tests. One left by a failed test would keep this file from exiting. */
const running: ChildProcess[] = [];

afterEach(async () => {
  for (const child of running.splice(0)) child.kill("SIGKILL");
  await until(() => listProcesses(market).length === 0, { timeoutMs: 30_000, what: "the end of every process" });
});
after(() => rmSync(folder, { recursive: true, force: true }));

type Run = { readonly child: ChildProcess; readonly text: () => string; readonly exit: Promise<number | null> };

function start(...args: string[]): Run {
  const child = spawn(process.execPath, [cli, "devnet", "start", "--no-demo", "--folder", market, ...args], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  running.push(child);
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (text += chunk));
  return { child, text: () => text, exit: new Promise((resolve) => child.on("exit", resolve)) };
}

/** Processes whose command line names the folder of the market. */
function listProcesses(path: string): number[] {
  return readdirSync("/proc")
    .filter((entry) => /^\d+$/.test(entry))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(path);
      } catch {
        return false;
      }
    })
    .map(Number);
}

/** Runs a tutorial on the market of these tests. Returns what it prints. */
async function runTutorial(name: Tutorial): Promise<string> {
  const script = readTutorial(name);
  const env = { ...process.env, PATH: [dirname(cli), dirname(process.execPath), process.env.PATH].join(delimiter) };
  return (await promisify(execFile)("bash", ["-e", "-c", script], { cwd: folder, env, timeout: 240_000 })).stdout;
}

test("a killed market leaves no process behind; the next one starts clean, tries an order's program, refuses a second market, and ends on Ctrl-C", async () => {
  const killed = start("--port", String(await freePorts(6)));
  await until(() => /starting the requester/.test(killed.text()), { timeoutMs: 240_000 });
  killed.child.kill("SIGKILL");
  await killed.exit;
  await until(() => listProcesses(market).length === 0, { timeoutMs: 30_000 });

  const next = start("--port", String(await freePorts(6)));
  await until(() => /web app +http:/.test(next.text()) || next.child.exitCode !== null, { timeoutMs: 240_000 });
  assert.match(next.text(), /starting clean: removing the files of the last local market/);
  assert.match(next.text(), /the market stays up/);
  const [, web = ""] = /web app +(http:\S+)\n$/.exec(next.text()) ?? assert.fail(next.text());
  assert.match(await (await fetch(web)).text(), /<script type="module"/);
  assert.ok(listProcesses(market).length >= 8, "relays, organizations and requester are processes of their own");

  // The acceptance test runs the rest of the guide, in a whole consumer project.
  copyFileSync(join(folder, "global/lib/node_modules/quorate/examples/consumer/primes.py"), join(folder, "primes.py"));
  assert.match(await runTutorial("orders"), /^\["25"\]$/m);

  const second = start("--port", String(await freePorts(6)));
  assert.equal(await second.exit, 3, second.text());
  assert.match(second.text(), /DEVNET_RUNNING/);

  next.child.kill("SIGINT");
  assert.equal(await next.exit, 0);
  await until(() => listProcesses(market).length === 0, { timeoutMs: 20_000 });
  assert.equal(existsSync(join(market, "pid")), false);
});

test("a busy port is named together with the option that chooses another", async () => {
  const port = await freePorts(6);
  const squatter = createServer().listen(port, "127.0.0.1");
  try {
    const run = start("--port", String(port));
    assert.notEqual(await run.exit, 0);
    assert.match(run.text(), new RegExp(`PORT_IN_USE.*${port}.*--port`, "s"));
  } finally {
    squatter.close();
  }
});
