// Reads the summary of Node's `spec` test reporter.
import { stripVTControlCharacters } from "node:util";

/** Whether tests ran and all of them passed. Node also exits with 0 if none matched, or if some were skipped. */
export function hasPassedAll(report: string): boolean {
  const summary = /^ℹ tests (\d+)\nℹ suites \d+\nℹ pass (\d+)$/m.exec(stripVTControlCharacters(report));
  const [, tests, passed] = summary ?? [];
  return Number(tests) > 0 && passed === tests;
}
