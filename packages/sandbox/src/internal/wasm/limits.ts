import { ModuleRejected } from "./bytes.ts";

/**
 * Limits of the accepted subset. Each is at or below what every engine that follows the "Implementation-defined
 * Limits" of the WebAssembly JavaScript interface accepts, so that no host refuses what another runs.
 */
export const moduleLimits = {
  moduleBytes: 134_217_728,
  types: 100_000,
  functions: 500_000,
  imports: 10_000,
  /** Two less than engines accept: the instrumentation adds its own. */
  exports: 99_998,
  globals: 100_000,
  tables: 100,
  /** Of all tables together. */
  tableEntries: 1_000_000,
  elementSegments: 100_000,
  dataSegments: 100_000,
  parameters: 1_000,
  results: 1_000,
  locals: 50_000,
  /** Of a function: compilers keep its locals for each place where its paths part. Large programs have a million. */
  localsByBranches: 33_554_432,
  /** Of a function after instrumentation. */
  bodyBytes: 7_654_321,
  branchTargets: 65_000,
} as const;

export function limit(value: number, most: number, what: string): number {
  if (value > most) throw new ModuleRejected(`${what}: ${value} is above the limit of ${most}`);
  return value;
}
