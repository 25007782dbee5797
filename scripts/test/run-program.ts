// Runs a step's program, and leaves none of its processes behind.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { root } from "../lib/workspace.ts";
import { watchCpuTime, withTimes } from "./cpu-time.ts";

/** Characters kept from the end of a failed command's or file's output. */
export const MAX_OUTPUT = 40_000;

const groups = new Set<number>();

/** Kills every process that a step started. Called on signals and on exit. */
export function killAll(): void {
  for (const group of groups) killGroup(group);
}

function killGroup(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch {
    // Already exited.
  }
}

export type ProcessResult = {
  readonly code: number | undefined;
  readonly reason: string | undefined;
  readonly output: string;
};

/**
 * Runs a program in its own process group, which is killed when it exits or times out. `node` means the running Node.
 * `cpuMs` includes its descendants.
 */
export async function runProgram(
  [program = "", ...args]: readonly string[],
  timeoutMs: number,
  env: NodeJS.ProcessEnv = {},
): Promise<ProcessResult & { readonly cpuMs: number }> {
  const child = spawn("/bin/sh", withTimes([program === "node" ? process.execPath : program, ...args]), {
    cwd: root,
    detached: true,
    stdio: ["ignore", "pipe", "pipe", "pipe"],
    env: {
      ...process.env,
      NO_COLOR: "1",
      FORCE_COLOR: undefined,
      NODE_TEST_CONTEXT: undefined,
      // Hundreds of test files load the same modules: types are stripped and code compiled once.
      NODE_COMPILE_CACHE: join(root, ".cache", "node"),
      // The type checker and esbuild collect their garbage less often.
      GOGC: "400",
      ...env,
    },
  });

  const cpuTime = watchCpuTime(child.pid);
  let times = "";
  child.stdio[3]?.on("data", (chunk: Buffer) => {
    times += chunk;
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output = (output + text).slice(-MAX_OUTPUT);
    });

  let reason: string | undefined;
  const group = child.pid;
  if (group !== undefined) groups.add(group);
  const timer = setTimeout(() => {
    reason = `ended after its limit of ${timeoutMs / 1000} s`;
    if (group !== undefined) killGroup(group);
  }, timeoutMs);
  // A surviving grandchild would hold the output open, so kill it rather than wait.
  child.once("exit", () => group !== undefined && killGroup(group));
  const [code, signal] = await once(child, "close").catch((error: Error) => [undefined, error.message]);
  clearTimeout(timer);
  if (group !== undefined) groups.delete(group);
  if (code === null) reason ??= `killed by ${signal}`;

  return {
    code: code ?? undefined,
    reason: reason ?? signal ?? undefined,
    // Some tools ignore NO_COLOR.
    output: stripVTControlCharacters(output),
    cpuMs: cpuTime.stop(times),
  };
}
