import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { RetryableError } from "@quorate/core";
import * as z from "zod";
import type { Context } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

/** A running agent, as `start` records it for `stop` and `status`. */
export type RunningAgent = { readonly pid: number; readonly healthUrl?: string | undefined };

const runningSchema = z.object({
  pid: z.int().positive(),
  startedAt: z.string().optional(),
  healthUrl: z.string().optional(),
  agentKey: z.string().optional(),
});

/** How long an agent's health server may take. A check takes 5 s if an endpoint is down, and jobs can fill every core. */
export const AGENT_TIMEOUT_MS = 30_000;

function runFile(folder: string): string {
  return join(folder, "run.json");
}

/** Has the health port of an agent in a container. */
function containerFile(folder: string): string {
  return join(folder, "data", "container-port");
}

/** The agent that runs for a server's folder, as a process or in a container. */
export async function findAgent(folder: string): Promise<Partial<RunningAgent> | undefined> {
  const running = findProcess(folder);
  if (running !== undefined || !existsSync(containerFile(folder))) return running;

  const healthUrl = `http://127.0.0.1:${Number(readFileSync(containerFile(folder), "utf8"))}`;
  const response = await fetch(`${healthUrl}/health`, { signal: AbortSignal.timeout(AGENT_TIMEOUT_MS) }).catch(
    () => undefined,
  );
  return response?.ok ? { healthUrl } : undefined;
}

/** Records this process as the running agent, with its health URL once that is known. */
export function recordProcess(folder: string, healthUrl?: string, agentKey?: string): void {
  const record = { pid: process.pid, startedAt: readStartTime(process.pid), healthUrl, agentKey };
  try {
    safeWriteFile(runFile(folder), `${JSON.stringify(record)}\n`);
  } catch (error) {
    // A container's settings are read-only, and its process IDs mean nothing outside.
    if ((error as NodeJS.ErrnoException).code !== "EROFS") throw error;
    if (healthUrl !== undefined) safeWriteFile(containerFile(folder), new URL(healthUrl).port);
  }
}

/** Deletes the record of the running agent, if it's this process. */
export function clearProcess(folder: string): void {
  if (findProcess(folder)?.pid === process.pid) rmSync(runFile(folder), { force: true });
}

/** The agent running in a server's folder, if any. A killed agent's record doesn't count, even if its PID was reused. */
export function findProcess(folder: string): RunningAgent | undefined {
  let noted: unknown;
  try {
    noted = parseFile(runFile(folder));
  } catch {
    // No valid record, so there is no process to signal. The agent's own lock still prevents a second one from
    // starting.
    return undefined;
  }
  const parsed = runningSchema.safeParse(noted);
  if (!parsed.success) return undefined;
  const { pid, startedAt, healthUrl } = parsed.data;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EPERM") return undefined;
  }
  return readStartTime(pid) === startedAt && !isZombie(pid) ? { pid, healthUrl } : undefined;
}

/** Whether the running agent was started with another key. */
export function runsWithOtherKey(folder: string, agentKey: string): boolean {
  if (findProcess(folder) === undefined) return false;
  return (runningSchema.parse(parseFile(runFile(folder))).agentKey ?? agentKey) !== agentKey;
}

/** A process's start time in the system's own format. Undefined if unavailable, and then the PID has to do. */
function readStartTime(pid: number): string | undefined {
  if (process.platform !== "darwin") return readStat(pid)?.[19];

  try {
    // Every process must get the same text, whatever its locale and time zone.
    const env = { LC_ALL: "C", TZ: "UTC" };
    return execFileSync("/bin/ps", ["-o", "lstart=", "-p", String(pid)], { env, encoding: "utf8" }).trim();
  } catch {
    return undefined;
  }
}

/** A process that has ended keeps its ID until its parent reaps it, which a container's first process may never do. */
function isZombie(pid: number): boolean {
  return readStat(pid)?.[0] === "Z";
}

/** The fields that Linux lists after a process's name, which can contain anything. */
function readStat(pid: number): readonly string[] | undefined {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ");
  } catch {
    return undefined;
  }
}

const STOP_TIMEOUT_MS = 30_000;

/** Asks the running agent to stop, and waits for it. Returns its process ID, if one was running. */
export async function stopProcess({ output, signal }: Context, folder: string): Promise<number | undefined> {
  const running = findProcess(folder);
  if (running === undefined) return undefined;

  process.kill(running.pid, "SIGTERM");
  output.progress(`waiting for the agent (process ${running.pid}) to end`);
  const deadline = performance.now() + STOP_TIMEOUT_MS;
  while (findProcess(folder) !== undefined) {
    signal.throwIfAborted();
    if (performance.now() > deadline) {
      throw new RetryableError(
        "AGENT_NOT_STOPPED",
        `The agent (process ${running.pid}) hasn't stopped after ${STOP_TIMEOUT_MS / 1_000} s. ` +
          "Look at its log. You can kill it with kill -9: it will continue where it was.",
      );
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  return running.pid;
}

/** `provider stop` and `data-provider stop` */
export async function stop(context: Context, folder: string): Promise<void> {
  const pid = await stopProcess(context, folder);
  if (pid === undefined && (await findAgent(folder)) !== undefined)
    throw new RetryableError("AGENT_NOT_STOPPED", "The agent runs in a container. Stop it with docker compose stop.");

  if (pid === undefined) context.output.result({ stopped: false }, ["No agent is running in this state folder."]);
  else context.output.result({ stopped: true, pid }, [`The agent (process ${pid}) has ended.`]);
}
