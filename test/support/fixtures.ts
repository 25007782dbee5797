// Two ways to share expensive work between tests without depending on their order.
import type { TestContext } from "node:test";

/** A fixture that the first test to ask for it creates. Tests must leave it as they found it. */
export function lazy<T>(create: () => Promise<T>): () => Promise<T> {
  let created: Promise<T> | undefined;
  return () => (created ??= create());
}

/**
 * Runs one step of a scenario as a subtest and returns its result. Steps keep their order under `--test-randomize`.
 *
 * @throws Error if the step failed, so that later steps don't fail for lack of its data.
 */
export async function step<T>(t: TestContext, name: string, body: () => T | Promise<T>): Promise<T> {
  let passed: { readonly result: T } | undefined;
  await t.test(name, async () => {
    passed = { result: await body() };
  });
  if (passed === undefined) throw new Error(`The scenario stopped at the step "${name}".`);
  return passed.result;
}
