// Evaluates a step's report more strictly than test runners do.
import { relative } from "node:path";
import { root } from "../lib/workspace.ts";
import { FILE_FAILED, type ReportLine } from "./reporter.ts";
import { MAX_OUTPUT, type ProcessResult } from "./run-program.ts";

/** A passed test. `isCached` marks a check that passed earlier with the same inputs. */
export type TestResult = {
  readonly name: string;
  readonly file: string;
  readonly ms: number;
  readonly isCached?: boolean;
};
/** A failed test, with everything needed to understand it. */
export type Failure = TestResult & { readonly detail: string };
/** The tests of a step. */
export type Outcome = { passed: TestResult[]; failures: Failure[] };

/** Parses a report. A line truncated by a crash is dropped; {@link evaluateReport} notices the missing end. */
export function parseReport(text: string): readonly ReportLine[] {
  return text
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as ReportLine);
}

/**
 * Evaluates a report. Anything that didn't pass is a failure: skipped tests, empty files, files that exited early, an
 * unfinished run, and an exit code that no failed test explains. `files` lists the absolute paths that had to run,
 * unless the program discovers them itself.
 */
export function evaluateReport(
  lines: readonly ReportLine[],
  end: ProcessResult & { readonly files: readonly string[] | undefined; readonly step: string },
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
      printed.set(show(line.file), ((printed.get(show(line.file)) ?? "") + line.text).slice(-MAX_OUTPUT));
    else if (line.type === "pass") outcome.passed.push({ name: line.name, file: show(line.file), ms: line.ms });
    else if (line.type === "skip")
      fail(
        line.name,
        line.file,
        "a test that is skipped, unfinished or expected to fail doesn't count as passed",
        line.ms,
      );
    // Files that share a process also share its output.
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
