// Takes the place of `node:test` in a mutation run, which needs to run a test many times in one process. It has only
// what the guards' tests use, so importing anything else fails.
import { mock } from "node:test";

type Context = { readonly mock: typeof mock; readonly signal: AbortSignal; after(cleanUp: () => unknown): void };
type Body = (context: Context) => unknown;

export type CollectedTest = { readonly name: string; readonly body: Body };

/** The tests that were declared so far. */
export const collected: CollectedTest[] = [];
const suites: string[] = [];

export function test(name: string, ...rest: readonly [Body] | readonly [object, Body]): void {
  collected.push({ name: [...suites, name].join(" > "), body: rest.at(-1) as Body });
}

export function describe(name: string, declare: () => void): void {
  suites.push(name);
  declare();
  suites.pop();
}

export { test as it };

/** Runs a test until it ends or `interrupted` rejects, and cleans up after it. */
export async function runTest({ body }: CollectedTest, interrupted: Promise<never>): Promise<void> {
  const cleanUps: (() => unknown)[] = [];
  const ended = new AbortController();
  try {
    await Promise.race([body({ mock, signal: ended.signal, after: (cleanUp) => cleanUps.push(cleanUp) }), interrupted]);
  } finally {
    ended.abort();
    mock.reset();
    for (const cleanUp of cleanUps) await cleanUp();
  }
}
