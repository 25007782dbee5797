// Runs one step and says what came of it. Nothing here decides what a step is (steps.ts) or prints (test.ts).
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setPriority } from "node:os";
import { join, relative, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { root } from "../lib/workspace.ts";
import { FILE_FAILED, type ReportLine } from "./reporter.ts";
import type { Command, Step } from "./steps.ts";

/** A test that was run. */
export type TestResult = { readonly name: string; readonly file: string; readonly ms: number };
/** A test that failed, with everything needed to understand it. */
export type Failure = TestResult & { readonly detail: string };
/** What came of a step. */
export type StepResult = {
  readonly step: string;
  readonly ms: number;
  readonly passed: readonly TestResult[];
  readonly failures: readonly Failure[];
};

const DEFAULT_TIMEOUT_MS = 1_200_000;
/** One test of node:test may take this long; a hanging one then has a name. */
const TEST_TIMEOUT_MS = 400_000;
/** Of the output of a failed command or file, the end is kept. */
const KEPT_OUTPUT = 40_000;

const groups = new Set<number>();

/** Ends every process that a step started; for signals and the end of the process. */
export function endAll(): void {
  for (const group of groups) killGroup(group);
}

function killGroup(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch {
    // It has ended.
  }
}

/** For steps that compute beside those that wait for blocks: a tenth of a core that both want. */
const NICE = 10;

/** Lets a process group take what others leave of the processor. */
function giveWay(group: number): void {
  setPriority(group, NICE);
  try {
    // Linux shares a core out among sessions first, whatever the priorities within them, and each program has a session of its own.
    writeFileSync(`/proc/${group}/autogroup`, String(NICE));
  } catch {
    // This system knows priorities only.
  }
}

/** How a program ended: its exit code, or the reason why there is none, and the last part of its output. */
type Ended = { readonly code: number | undefined; readonly reason: string | undefined; readonly output: string };

/** Runs a program to its end, in a process group of its own that is ended with it, or at its limit; `node` is the running Node. */
export async function runProgram(
  [program = "", ...args]: readonly string[],
  timeoutMs: number,
  givesWay = false,
): Promise<Ended> {
  const child = spawn(program === "node" ? process.execPath : program, args, {
    cwd: root,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      ...process.env,
      NO_COLOR: "1",
      FORCE_COLOR: undefined,
      NODE_TEST_CONTEXT: undefined,
      // Hundreds of test files load the same modules: types are stripped and code compiled once.
      NODE_COMPILE_CACHE: join(root, ".cache", "node"),
      // The type checker and esbuild collect their garbage less often.
      GOGC: "400",
    },
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      output = (output + text).slice(-KEPT_OUTPUT);
    });
  let reason: string | undefined;
  const group = child.pid;
  if (group !== undefined) {
    groups.add(group);
    if (givesWay) giveWay(group);
  }
  const timer = setTimeout(() => {
    reason = `ended after its limit of ${timeoutMs / 1000} s`;
    if (group !== undefined) killGroup(group);
  }, timeoutMs);
  // A grandchild that outlives the program holds its output open: it is ended here, not waited for.
  child.once("exit", () => group !== undefined && killGroup(group));
  const [code, signal] = await once(child, "close").catch((error: Error) => [undefined, error.message]);
  clearTimeout(timer);
  if (group !== undefined) groups.delete(group);
  if (code === null) reason ??= `killed by ${signal}`;
  // Some tools colour whatever NO_COLOR says.
  return { code: code ?? undefined, reason: reason ?? signal ?? undefined, output: stripVTControlCharacters(output) };
}

/** Runs a step, with a folder for its report. One that crashed or ran no test has a failure that says so. */
export async function runStep(step: Step, scratch: string): Promise<StepResult> {
  const started = performance.now();
  const timeoutMs = step.timeoutMs ?? DEFAULT_TIMEOUT_MS;
  const run = (argv: readonly string[]): Promise<Ended> => runProgram(argv, timeoutMs, step.load >= 1);
  const result =
    step.work.kind === "commands" ? await runCommands(step.work.commands, run) : await runTests(step, scratch, run);
  const nothing = result.passed.length + result.failures.length === 0;
  const failures = nothing
    ? [{ name: "it runs tests", file: step.name, ms: 0, detail: "not one test was run" }]
    : result.failures;
  return { step: step.name, ms: performance.now() - started, passed: result.passed, failures };
}

type Outcome = { passed: TestResult[]; failures: Failure[] };
type Run = (argv: readonly string[]) => Promise<Ended>;

async function runCommands(commands: readonly Command[], run: Run): Promise<Outcome> {
  const outcome: Outcome = { passed: [], failures: [] };
  for (const { name, argv } of commands) {
    const started = performance.now();
    const { code, reason, output } = await run(argv);
    const ms = performance.now() - started;
    const file = argv.map((word) => relative(root, word) || word).join(" ");
    if (code === 0 && reason === undefined) outcome.passed.push({ name, file, ms });
    else outcome.failures.push({ name, file, ms, detail: `${reason ?? `exit code ${code}`}\n${output.trim()}` });
  }
  return outcome;
}

async function runTests(step: Step, scratch: string, run: Run): Promise<Outcome> {
  const report = join(scratch, `${step.name.replaceAll(/\W/g, "-")}.jsonl`);
  const { work } = step;
  if (work.kind === "commands") throw new Error("commands have no report");
  const files = work.kind === "node-test" ? work.files.map((file) => resolve(root, file)) : undefined;
  if (files?.length === 0) return { passed: [], failures: [] };
  const here = (file: string): string => join(import.meta.dirname, file);
  // Every core is busy, so collecting garbage on several threads only costs time.
  const flags = ["--single-threaded-gc", `--test-timeout=${TEST_TIMEOUT_MS}`, "--require", here("untraced.cjs")];
  const argv =
    work.kind === "hardhat"
      ? ["node", here("run-hardhat.ts"), report, ...work.task]
      : ["node", ...flags, here("run-node-tests.ts"), report, work.isolation, ...(files ?? [])];
  const end = await run(argv);
  const lines = existsSync(report) ? parseReport(readFileSync(report, "utf8")) : [];
  return judgeReport(lines, { ...end, files, step: step.name });
}

/** Reads a report; a line that was cut off by a crash is left out, the missing end is noticed by {@link judgeReport}. */
export function parseReport(text: string): readonly ReportLine[] {
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as ReportLine);
}

/**
 * Counts a report. What did not pass, failed: skipped tests, files without a test, files that left early, a run without an end and
 * a bad exit code that no failed test explains. `files` are those that had to run, absolute, unless the program finds them itself.
 */
export function judgeReport(
  lines: readonly ReportLine[],
  end: Ended & { readonly files: readonly string[] | undefined; readonly step: string },
): Outcome {
  const { code, reason, step } = end;
  const outcome: Outcome = { passed: [], failures: [] };
  const show = (file: string): string => (file.startsWith(root) ? relative(root, file) : file);
  const fail = (name: string, file: string, detail: string, ms = 0): void =>
    void outcome.failures.push({ name, file: show(file), ms, detail });
  const printed = new Map<string, string>();
  const counts = new Map<string, number>();
  let hasEnded = false;
  for (const line of lines) {
    if (line.type === "end") hasEnded = true;
    else if (line.type === "file") counts.set(line.file, line.tests);
    else if (line.type === "output")
      printed.set(show(line.file), ((printed.get(show(line.file)) ?? "") + line.text).slice(-KEPT_OUTPUT));
    else if (line.type === "pass") outcome.passed.push({ name: line.name, file: show(line.file), ms: line.ms });
    else if (line.type === "skip")
      fail(line.name, line.file, "skipped: a test that is not run does not count as passed", line.ms);
    // What files of one process print is the output of all.
    else
      fail(
        line.name,
        line.file,
        line.detail === FILE_FAILED ? `${FILE_FAILED}\n${end.output.trim()}` : (line.detail ?? ""),
        line.ms,
      );
  }
  for (const file of end.files ?? []) {
    const tests = counts.get(file);
    if (tests === 0) fail("the file runs its tests to the end", file, "it has no test");
    else if (tests === undefined)
      fail("the file runs its tests to the end", file, "it left before its tests were done (process.exit, a crash)");
  }
  if (!hasEnded || reason !== undefined || (code !== 0 && outcome.failures.length === 0)) {
    const why = reason ?? (hasEnded ? `exit code ${code}` : `ended without a report (exit code ${code})`);
    fail("it runs to the end", step, `${why}\n${end.output.trim()}\n${printed.get("") ?? ""}`.trimEnd());
  }
  const failures = outcome.failures.map((failure, index, all) => {
    const text = printed.get(failure.file);
    const isLast = all.findLastIndex(({ file }) => file === failure.file) === index;
    if (text === undefined || !isLast) return failure;
    return { ...failure, detail: `${failure.detail}\n--- printed by ${failure.file}\n${text.trim()}` };
  });
  return { ...outcome, failures };
}
