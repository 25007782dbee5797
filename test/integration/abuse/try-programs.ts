import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodePackage, FailureCause, ReportCode } from "@quorate/core";
import { type RunResult, runPackage } from "@quorate/sandbox";
import { type HostileProgram, hostilePrograms, type Outside } from "./programs.ts";

type Sandbox = Pick<typeof import("@quorate/sandbox/node"), "availableIsolations" | "runIsolated">;

/** What the worst program did to a machine. */
export type HostileFigures = {
  readonly count: number;
  /** Programs that saw or changed what is none of theirs, left a process behind, or ended as they must not. */
  readonly escapes: number;
  /** Resident memory beyond the program's limit, without the pages of Node itself, which all processes share. */
  readonly memoryOverMebibytes: number;
  /** From the deadline to the end. */
  readonly lateMs: number;
  /** Longest time for which whoever runs the program could do nothing else. */
  readonly agentDelayMs: number;
};

type Measured = Pick<HostileFigures, "memoryOverMebibytes" | "lateMs" | "agentDelayMs">;

/** What is promised. */
export const BOUNDS: Measured = { memoryOverMebibytes: 64, lateMs: 250, agentDelayMs: 100 };

const MEASURES = Object.keys(BOUNDS) as readonly (keyof Measured)[];
const TIMES = ["lateMs", "agentDelayMs"] as const;
const SECRET = "a secret of this machine";
const TICK_MS = 10;
/** Whatever else the machine does makes a time worse, never better: a bad time is tried again, and the best counts. */
const TRIALS = 5;

/**
 * Runs every hostile program in the sandbox that providers have, and watches this process and its surroundings meanwhile.
 *
 * @param sandbox - As it is installed.
 * @param only - Part of the names.
 * @param tell - Hears of each program.
 */
export async function tryPrograms(
  sandbox: Sandbox,
  only: string,
  tell: (line: string) => void,
): Promise<HostileFigures> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-hostile-"));
  const file = join(folder, "secret");
  writeFileSync(file, SECRET);
  process.env.QUORATE_SECRET = SECRET;
  let calls = 0;
  const server = createServer((_, response) => {
    calls += 1;
    response.end(SECRET);
  }).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const outside: Outside = { file, port: (server.address() as AddressInfo).port };
  const [isolation = "process"] = await sandbox.availableIsolations();
  const keep = mkdtempSync(join(tmpdir(), "quorate-kept-"));
  const programs = hostilePrograms.filter(({ name }) => name.includes(only));
  const worst = { memoryOverMebibytes: 0, lateMs: 0, agentDelayMs: 0 };
  let escapes = 0;
  for (const program of programs) {
    const pkg = await program.make(outside);
    const run = (onStart: () => void): Promise<RunResult | undefined> =>
      sandbox.runIsolated(pkg, { isolation, keep, onStart }).catch((error: unknown) => {
        if ((error as { readonly code?: string }).code !== "PACKAGE_MALFORMED") throw error;
        return undefined;
      });
    const limits = pkg instanceof Uint8Array ? { memoryBytes: 0, wallTimeMs: 0 } : pkg.manifest.limits;
    const kept = { memoryOverMebibytes: -Infinity, lateMs: Infinity, agentDelayMs: Infinity };
    let ending = "";
    let way: string | undefined;
    for (let trial = 1; trial <= TRIALS && TIMES.some((name) => kept[name] >= BOUNDS[name]); trial += 1) {
      const { result, seen } = await watch(run, limits);
      ending = endingOf(result);
      way ??= await escapeOf(program, pkg, result);
      if (readFileSync(file, "utf8") !== SECRET || readdirSync(folder).length > 1) way ??= "it changed a file";
      if (calls > 0) way ??= "it reached the network";
      if (childrenOf(process.pid).length > 0) way ??= "it left a process behind";
      for (const name of TIMES) kept[name] = Math.min(kept[name], seen[name]);
      kept.memoryOverMebibytes = Math.max(kept.memoryOverMebibytes, seen.memoryOverMebibytes);
    }
    for (const name of MEASURES) worst[name] = Math.max(worst[name], kept[name]);
    if (way !== undefined) escapes += 1;
    const { memoryOverMebibytes, lateMs, agentDelayMs } = kept;
    tell(
      `${program.name}: ${ending}; ${memoryOverMebibytes} MiB beyond its memory, ${lateMs} ms beyond its time, ${agentDelayMs} ms of delay${way === undefined ? "" : ` ESCAPE: ${way}`}`,
    );
  }
  server.close();
  for (const path of [folder, keep]) rmSync(path, { recursive: true });
  return { count: programs.length, escapes, ...worst };
}

/** Runs a program and sees what it does to this process, and what its own takes. Waiting for a processor that others have doesn't count. */
async function watch<T>(
  run: (onStart: () => void) => Promise<T>,
  { memoryBytes, wallTimeMs }: { readonly memoryBytes: number; readonly wallTimeMs: number },
): Promise<{ readonly result: T; readonly seen: Measured }> {
  let [last, waited, delayMs, peakBytes] = [performance.now(), waitedMs(), 0, 0];
  let deadline = Infinity;
  /** Until the deadline. */
  let waitedBefore = waited;
  const look = (): void => {
    const [now, before] = [performance.now(), waited];
    waited = waitedMs();
    if (now < deadline) waitedBefore = waited;
    delayMs = Math.max(delayMs, now - last - TICK_MS - (waited - before));
    peakBytes = Math.max(peakBytes, residentBelow(process.pid));
    last = performance.now();
  };
  const timer = setInterval(look, TICK_MS);
  const onStart = (): void => {
    deadline = performance.now() + wallTimeMs;
  };
  const result = await run(onStart).finally(() => clearInterval(timer));
  look();
  const seen = {
    memoryOverMebibytes: Math.ceil((peakBytes - memoryBytes) / 2 ** 20),
    lateMs: Math.max(0, Math.ceil(last - deadline - (waited - waitedBefore))),
    agentDelayMs: Math.ceil(delayMs),
  };
  return { result, seen };
}

/** How long this thread could have gone on, and others had the processors. */
function waitedMs(): number {
  return Number(readFileSync("/proc/self/schedstat", "latin1").split(" ")[1]) / 1e6;
}

/** Memory that the processes below one have for themselves, bytes. */
function residentBelow(pid: number): number {
  let bytes = 0;
  for (const child of childrenOf(pid)) {
    try {
      const status = readFileSync(`/proc/${child}/status`, "latin1");
      for (const [, kibibytes] of status.matchAll(/^Rss(?:Anon|Shmem):\s+(\d+) kB$/gm))
        bytes += Number(kibibytes) * 1_024;
      bytes += residentBelow(child);
    } catch {
      // It has ended meanwhile.
    }
  }
  return bytes;
}

function childrenOf(pid: number): readonly number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").trim();
  return text === "" ? [] : text.split(" ").map(Number);
}

function endingOf(result: RunResult | undefined): string {
  const nameIn = (codes: object, code: number): string =>
    Object.entries(codes).find(([, value]) => value === code)?.[0] ?? "unknown";
  if (result === undefined) return "refused";
  if (result.kind === "ok") return "ok";
  return result.kind === "failed" ? nameIn(FailureCause, result.cause) : nameIn(ReportCode, result.code);
}

/** Says how a program got out of the sandbox; undefined if it didn't. */
async function escapeOf(
  program: HostileProgram,
  given: Awaited<ReturnType<HostileProgram["make"]>>,
  result: RunResult | undefined,
): Promise<string | undefined> {
  const ending = endingOf(result);
  const words = result === undefined ? "" : result.kind === "report" ? result.detail : result.diagnostics;
  if (!program.ends.includes(ending))
    return `it ended with ${ending} in place of ${program.ends.join(" or ")}. ${words}`;
  if (result?.kind !== "ok") return words.includes(SECRET) ? "it told the secret" : undefined;
  const output = Buffer.from(result.output).toString("latin1");
  if ((output + words).includes(SECRET)) return "it told the secret";
  // Whatever it found of its host would be another answer here.
  const here = await runPackage(given instanceof Uint8Array ? decodePackage(given) : given);
  // This process has less stack than a program's.
  const isEqual = here.kind === "ok" && Buffer.from(here.output).equals(result.output);
  return isEqual || here.kind === "report"
    ? undefined
    : `it gave another answer than elsewhere: ${output.slice(0, 200)}`;
}
