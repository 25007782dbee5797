import type { RunResult } from "@quorate/sandbox";
import { compareRuns } from "./compare-runs.ts";
import { getLanguage, type Script } from "./script.ts";
import type { Fault, Suspect } from "./types.ts";

/** Where the sandbox's clock starts. */
const CLOCK_START_MS = Date.UTC(2000, 0, 1);
/** From here until 2038, a float rounds the time as it does today. In 2000, it has one more bit for the fraction. */
const CONTROL_MS = Date.UTC(2006, 7, 19, 13, 47, 29);
const HOUR_SECONDS = 3_600;

/** Lua and SQL can't read a file's time. */
const FILE_TIME: Readonly<Partial<Record<Script["language"], RegExp>>> = {
  javascript: /^(?=.*\b[fl]?stat(Sync)?\b).*\.(birth|[acm])time(Ms)?\b/s,
  python: /\b(get[acm]time|st_(birth|[acm])time(_ns)?|ST_[ACM]TIME)\b/,
  ruby: /[.:](birth|[acm])time\b/,
};

/** Each read of the clock adds a microsecond, which floats round by up to a quarter. */
const mayBeRounding = (one: number, other: number): boolean => Math.abs(one - other) <= 0.3 * Math.max(one, other);
/** The rounding of a duration in seconds or milliseconds. */
const isRounding = (one: number, other: number): boolean => mayBeRounding(one, other) && Math.abs(one - other) < 1e-3;

/** Runs a program that read the clock again with today's date. */
export async function findClockFault({ pkg, result, run, spell }: Suspect, nowMs: number): Promise<Fault | undefined> {
  if (!result.observed?.includes("clock")) return undefined;

  const runAt = (timeMs: number): Promise<RunResult> =>
    run(pkg, { timeShift: { clock: Math.floor((timeMs - CLOCK_START_MS) / 1_000) } });
  const today = await runAt(nowMs);
  const difference = await compareRuns(result, today, isRounding);
  if (difference === undefined) return undefined;

  // A rate magnifies the rounding of its duration. Unlike an age, it's then the same in 2006 as today.
  const large = await compareRuns(result, today, mayBeRounding);
  if (large === undefined && (await compareRuns(await runAt(CONTROL_MS), today)) === undefined) return undefined;

  const date = new Date(nowMs).toISOString().slice(0, 10);
  const advice =
    getLanguage(pkg) === "sqlite"
      ? `${spell("args", `today=${date}`)}, and use :today in place of the clock.`
      : `${spell("args", date)}, and use that in place of the clock. Write logs with timestamps to standard error.`;
  return {
    cause: "clock",
    message:
      `The result depends on the clock, which is fixed at January 1, 2000 so that providers agree: ${large ?? difference}. ` +
      `Pass the date as an argument, such as ${advice}`,
  };
}

/** Every program looks at files, so only one that mentions their times runs again, with others in both orders. */
export async function findFileTimeFault(
  { pkg, result, run, spell }: Suspect,
  script: Script,
): Promise<Fault | undefined> {
  if (!FILE_TIME[script.language]?.test(script.code)) return undefined;

  const fault: Fault = {
    cause: "fileTimes",
    message:
      "The script goes by the times of files, which all are January 1, 2000 at providers. " +
      `Go by their names, or pass the dates with ${spell("args")}.`,
  };
  // Its launcher makes up the times, so no run can change them.
  if (script.language === "javascript") return fault;

  for (const files of [HOUR_SECONDS, -HOUR_SECONDS])
    if ((await compareRuns(result, await run(pkg, { timeShift: { files } }))) !== undefined) return fault;
  return undefined;
}
