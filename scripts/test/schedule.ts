// When steps run: a few at a time, each after those it needs.
import type { StepResult } from "./run-step.ts";
import type { Step } from "./step.ts";

const avoids = ({ conflicts = [] }: Step, other: Step): boolean =>
  conflicts.some((prefix) => other.name.startsWith(prefix));

/** `min` steps run at a time. Up to `max`, one more starts each time that `waitForRoom` resolves. */
export type Concurrency = {
  readonly min: number;
  readonly max: number;
  readonly waitForRoom: (signal: AbortSignal) => Promise<void>;
};

/** Runs steps in their order. One that throws, or whose prerequisite failed, counts as a failed test. */
export async function schedule(
  steps: readonly Step[],
  { min, max, waitForRoom }: Concurrency,
  run: (step: Step) => Promise<StepResult>,
): Promise<readonly StepResult[]> {
  const done = new Map<string, StepResult>();
  const waiting = new Set(steps);
  const running = new Map<Step, Promise<unknown>>();
  const finish = async (step: Step): Promise<void> => {
    try {
      const broken = step.after?.find((name) => done.get(name)?.failures.length !== 0);
      if (broken !== undefined) throw new Error(`"${broken}", which it needs, failed`);
      done.set(step.name, await run(step));
    } catch (error) {
      const failure = { name: "the step runs", file: step.name, ms: 0, detail: String(error) };
      done.set(step.name, { step: step.name, ms: 0, cpuMs: 0, passed: [], failures: [failure] });
    }
  };

  const isReady = (step: Step): boolean => {
    const hasConflict = [...running.keys()].some((other) => avoids(step, other) || avoids(other, step));
    return !hasConflict && (step.after ?? []).every((name) => done.has(name));
  };

  let hasRoom = false;
  while (waiting.size + running.size > 0) {
    const limit = Math.max(min, running.size + (hasRoom ? 1 : 0));
    for (const step of waiting) {
      if (running.size >= limit || !isReady(step)) continue;
      waiting.delete(step);
      const task = finish(step).then(() => running.delete(step));
      running.set(step, task);
    }
    if (running.size === 0) throw new Error(`Steps wait for each other: ${[...waiting].map(({ name }) => name)}`);

    const round = new AbortController();
    const events = [Promise.race(running.values()).then(() => false)];
    if (running.size < max && [...waiting].some(isReady)) events.push(waitForRoom(round.signal).then(() => true));
    hasRoom = await Promise.race(events);
    round.abort();
  }
  return steps.flatMap(({ name }) => done.get(name) ?? []);
}
