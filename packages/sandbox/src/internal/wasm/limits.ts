import { ModuleRejected } from "./bytes.ts";

/**
 * Limits of the accepted subset. None exceeds the "Implementation-defined Limits" of the WebAssembly JavaScript
 * interface, so no host rejects a module that another runs.
 */
export const moduleLimits = {
  moduleBytes: 134_217_728,
  types: 100_000,
  functions: 500_000,
  imports: 10_000,
  /** Two fewer than engines allow, since instrumentation adds its own. */
  exports: 99_998,
  globals: 100_000,
  tables: 100,
  /** Across all tables. */
  tableEntries: 1_000_000,
  elementSegments: 100_000,
  dataSegments: 100_000,
  parameters: 1_000,
  results: 1_000,
  locals: 50_000,
  /** Per function. Compilers track every local at each branch. Large programs reach a million. */
  localsByBranches: 33_554_432,
  /** Per function, after instrumentation. */
  bodyBytes: 7_654_321,
  branchTargets: 65_000,
} as const;

export function limit(value: number, most: number, what: string): number {
  if (value > most) throw new ModuleRejected(`${what}: ${value} is above the limit of ${most}`);
  return value;
}
