// Runs the Solidity tests and writes their results in the form of scripts/test/reporter.ts.
//   node scripts/test/run-solidity.ts <report file> [test file...]
import { writeFileSync } from "node:fs";
import hre from "hardhat";
import type { ReportLine } from "./reporter.ts";

type Counts = Readonly<Record<"failed" | "passed" | "skipped", number>> & { readonly failureOutput?: string };
type Test = { readonly name: string; readonly status: string; readonly durationNs: bigint };
/** The fields that we read from the result of Hardhat's test tasks. */
type TaskValue = {
  readonly summary: Counts;
  readonly suiteResults?: readonly {
    readonly id: { name: string; source: string };
    readonly testResults: readonly Test[];
  }[];
};
type TaskResult = { readonly success: boolean; readonly value?: TaskValue; readonly error?: TaskValue };

const [reportFile, ...testFiles] = process.argv.slice(2);
if (reportFile === undefined) throw new Error("usage: run-solidity.ts <report file> [test file...]");

// Given an index of 1 or more, a Hardhat task returns its counts and leaves the summary to its caller.
const result = (await hre.tasks.getTask(["test", "solidity"]).run({ testFiles, testSummaryIndex: 1 })) as TaskResult;
const value = result.value ?? result.error;
if (value === undefined) throw new Error("hardhat test solidity returned no result");

const lines: ReportLine[] = [];
const kinds: Record<string, "pass" | "fail" | "skip"> = { Success: "pass", Failure: "fail", Skipped: "skip" };
for (const suite of value.suiteResults ?? []) {
  for (const test of suite.testResults) {
    const type = kinds[test.status] ?? "fail";
    lines.push({
      type,
      name: `${suite.id.name} > ${test.name}`,
      file: suite.id.source,
      ms: Number(test.durationNs / 1_000n) / 1_000,
      ...(type === "fail" ? { detail: value.summary.failureOutput ?? "" } : {}),
    });
  }
}
const counted = (type: string): number => lines.filter((line) => line.type === type).length;
const { passed, failed, skipped } = value.summary;
// Cross-check the listed tests against Hardhat's own count.
if (counted("pass") !== passed || counted("fail") !== failed || counted("skip") !== skipped) {
  throw new Error(
    `Hardhat counts ${passed} passed, ${failed} failed, ${skipped} skipped, but lists ${lines.length} tests`,
  );
}
if (result.success !== (failed === 0)) throw new Error("Hardhat reports an error beside its tests; see its output");
lines.push({ type: "end" });
writeFileSync(reportFile, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
process.exitCode = failed === 0 ? 0 : 1;
