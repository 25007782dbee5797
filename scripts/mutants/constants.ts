// Finds the conditions that a test only ever sees true, or only false. Forcing them to that value can't fail the test,
// so it needn't run. That spares most of the work on a surviving mutant.
import { registerHooks } from "node:module";

/** Stryker writes an unchanged expression as `(stryCov_9fa48(mutantIds), expression)`. */
const COVERED = /\((stryCov_9fa48\(([^)]*)\),)/g;

/** By mutant ID: `true`, `false`, or undefined for any other values. */
export type Constants = Record<string, string | undefined>;

let constants: Constants = {};

function observeCondition(mutantIds: readonly string[], _covered: unknown, value: unknown): unknown {
  const text = typeof value === "boolean" ? String(value) : undefined;
  for (const id of mutantIds) constants[id] = id in constants && constants[id] !== text ? undefined : text;
  return value;
}

/** Watches the modules that are imported from now on. */
export function watchConditions(): void {
  Object.assign(globalThis, { observeCondition });
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (!url.endsWith(".ts")) return loaded;
      return { ...loaded, source: String(loaded.source).replaceAll(COVERED, "observeCondition([$2], $1") };
    },
  });
}

/** What was seen since the last call. */
export function takeConstants(): Constants {
  const taken = constants;
  constants = {};
  return taken;
}
