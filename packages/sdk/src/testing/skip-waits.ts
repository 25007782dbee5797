import type { TestContext } from "node:test";

/**
 * Lets time pass without waiting: timers, `Date` and `performance` advance a step whenever the event loop turns.
 * `performance.now()` starts at 0.
 */
export function skipWaits(t: TestContext, stepMs = 500): void {
  const start = Date.now();
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"], now: start });
  t.mock.method(performance, "now", () => Date.now() - start);

  const step = (): void => {
    next = setImmediate(step);
    t.mock.timers.tick(stepMs);
  };
  let next = setImmediate(step);
  t.after(() => clearImmediate(next));
}
