// How the runner prints its results.
import type { StepResult } from "./run-step.ts";

const SLOW_MS = 1_000;

export function formatDuration(ms: number): string {
  return ms < 60_000
    ? `${(ms / 1000).toFixed(1)} s`
    : `${Math.floor(ms / 60_000)} min ${Math.floor((ms % 60_000) / 1000)} s`;
}

/** The counts and CPU time of some steps. Cached checks are among the passed tests. */
export function sumResults(results: readonly StepResult[]): Record<"passed" | "cached" | "failed" | "cpuMs", number> {
  const passed = results.flatMap((result) => result.passed);
  return {
    passed: passed.length,
    cached: passed.filter(({ isCached }) => isCached).length,
    failed: results.flatMap(({ failures }) => failures).length,
    cpuMs: Math.round(results.reduce((ms, { cpuMs }) => ms + cpuMs, 0)),
  };
}

export function formatStep(result: StepResult): string {
  const { cpuMs, ...counts } = sumResults([result]);
  const summary = Object.entries(counts).flatMap(([word, count]) => (count > 0 ? `${count} ${word}` : []));
  const times = `${formatDuration(result.ms).padStart(11)} ${formatDuration(cpuMs).padStart(12)} CPU`;
  return `${counts.failed === 0 ? "✔" : "✘"} ${result.step.padEnd(31)} ${summary.join(", ").padEnd(22)} ${times}`;
}

export function formatFailures(results: readonly StepResult[]): readonly string[] {
  const failed = results.filter(({ failures }) => failures.length > 0);
  return failed.flatMap(({ step, failures }) => [
    ...failures.map(({ name, file, detail }) => `\n✘ ${step}: ${name}\n  ${file}\n${detail}`),
    `\nTo run this step again: npm test -- --only "${step}"`,
  ]);
}

export function formatSlowest(results: readonly StepResult[], count: number): readonly string[] {
  const lines = results
    .flatMap((result) => [...result.passed, ...result.failures])
    .filter(({ ms }) => ms >= SLOW_MS)
    .sort((a, b) => b.ms - a.ms)
    .slice(0, count)
    .map(({ ms, name, file }) => `  ${formatDuration(ms).padStart(10)}  ${name}  (${file})`);
  return lines.length > 0 ? ["\nSlowest", ...lines] : [];
}
