// Which steps run, and when: a few at a time, each after those it needs.
import type { StepResult } from "./run-step.ts";
import type { Step } from "./steps.ts";

/** The steps with these names and their parts (`browser/1`), or else those whose names begin with them. */
export function findSteps(all: readonly Step[], names: readonly string[]): readonly Step[] {
  return names.flatMap((wanted) => {
    const exact = all.filter(({ name }) => name === wanted || name.startsWith(`${wanted}/`));
    const found = exact.length > 0 ? exact : all.filter(({ name }) => name.startsWith(wanted));
    if (found.length > 0) return found;
    throw new Error(`There is no step "${wanted}". Choose from: ${all.map(({ name }) => name).join(", ")}`);
  });
}

/** The part of the steps that a shard such as `2/3` names. */
export function takeShard(steps: readonly Step[], shard: string): readonly Step[] {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new Error(`--shard takes a part and a total, such as 2/3, not "${shard}"`);
  return steps.filter((_, at) => at % count === index - 1);
}

/** The chosen steps and all that they need, in the table's order. */
export function addPrerequisites(all: readonly Step[], chosen: readonly Step[]): readonly Step[] {
  const expand = (step: Step): readonly Step[] => [step, ...findSteps(all, step.after ?? []).flatMap(expand)];
  const needed = new Set(chosen.flatMap(expand));
  return all.filter((step) => needed.has(step));
}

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
  const running = new Set<Promise<unknown>>();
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

  let hasRoom = false;
  while (waiting.size + running.size > 0) {
    const ready = [...waiting].filter(({ after = [] }) => after.every((name) => done.has(name)));
    const freeSlots: number = Math.max(min - running.size, hasRoom ? 1 : 0);
    for (const step of ready.slice(0, freeSlots)) {
      waiting.delete(step);
      const task: Promise<unknown> = finish(step).then(() => running.delete(task));
      running.add(task);
    }
    if (running.size === 0) throw new Error(`Steps wait for each other: ${[...waiting].map(({ name }) => name)}`);

    const round = new AbortController();
    const events = [Promise.race(running).then(() => false)];
    if (running.size < max && ready.length > freeSlots) events.push(waitForRoom(round.signal).then(() => true));
    hasRoom = await Promise.race(events);
    round.abort();
  }
  return steps.flatMap(({ name }) => done.get(name) ?? []);
}
