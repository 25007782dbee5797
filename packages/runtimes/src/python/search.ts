import { findCalls, type PythonScript } from "./script.ts";

/** Whether a script runs into a change. */
export type Test = (script: PythonScript) => boolean;

/** The code matches. */
export const uses =
  (pattern: RegExp): Test =>
  ({ code }) =>
    pattern.test(code);

/** The code or the data matches. */
export const reads =
  (pattern: RegExp): Test =>
  ({ code, getData }) =>
    pattern.test(code) || pattern.test(getData());

/** Every test passes. */
export const all =
  (...tests: readonly Test[]): Test =>
  (script) =>
    tests.every((test) => test(script));

/** At least one test passes. */
export const any =
  (...tests: readonly Test[]): Test =>
  (script) =>
    tests.some((test) => test(script));

/** A call whose arguments match `having` and don't match `unless`, and that `before` follows. */
export function calls(
  name: RegExp,
  { having, unless, before }: Partial<Record<"having" | "unless" | "before", RegExp>>,
): Test {
  return ({ code }) =>
    findCalls(code, name).some(
      ({ args, rest }) => (having?.test(args) ?? true) && !unless?.test(args) && (before?.test(rest) ?? true),
    );
}
