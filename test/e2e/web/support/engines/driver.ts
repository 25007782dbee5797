// What the drivers of all engines share.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** For a browser's start or one command, on a busy machine. */
export const TIMEOUT_MS = 240_000;

/** One tab of a browser with a fresh profile. */
export type Driver = {
  goto(url: string): Promise<unknown>;
  /** Evaluates an expression that promises a string. */
  evaluate(expression: string): Promise<string>;
};

/** Starts a browser that sends everything but loopback traffic to the proxy, and ends with `resources`. */
export type StartDriver = (resources: AsyncDisposableStack, proxyPort: number) => Promise<Driver>;

/** Starts a proxy that refuses every request, and returns its port. */
export async function startClosedProxy(resources: AsyncDisposableStack): Promise<number> {
  const server = resources.use(createServer((socket) => socket.destroy()).listen(0, "127.0.0.1"));
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/** Creates a temporary home folder. */
export function createHome(resources: AsyncDisposableStack): string {
  const home = mkdtempSync(join(tmpdir(), "quorate-browser-"));
  resources.defer(() => rmSync(home, { recursive: true, force: true, maxRetries: 10 }));
  return home;
}

/** Starts a program that inherits only the `PATH`, so that it can't find the user's desktop. Its children end with it. */
export async function startProgram(
  resources: AsyncDisposableStack,
  [program, ...args]: readonly [string, ...string[]],
  env: NodeJS.ProcessEnv,
): Promise<ChildProcessWithoutNullStreams> {
  const child = spawn(program, args, { env: { PATH: process.env.PATH, ...env }, detached: true });
  await once(child, "spawn");
  child.stdout.resume();
  child.stderr.resume();

  const ended = once(child, "exit");
  const stop = (): void => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number));
  };

  // Its own process group doesn't get the terminal's signals.
  const endings = ["exit", "SIGINT", "SIGTERM"];
  for (const ending of endings) process.once(ending, stop);
  resources.defer(async () => {
    for (const ending of endings) process.off(ending, stop);
    stop();
    await ended;
  });
  return child;
}

/** Waits until a program prints a pattern, and returns its first group. */
export function waitForOutput(child: ChildProcessWithoutNullStreams, pattern: RegExp): Promise<string> {
  let output = "";
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error(`${child.spawnfile} didn't start:\n${output}`));
    setTimeout(fail, TIMEOUT_MS).unref();
    child.once("exit", fail);

    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        output += chunk.toString();
        const [, found] = pattern.exec(output) ?? [];
        if (found !== undefined) resolve(found);
      });
    }
  });
}
