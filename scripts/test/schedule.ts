// Which steps run, and when: as many at a time as the machine has cores for, each after those it needs.
import type { StepResult } from "./run-step.ts";
import type { Step } from "./steps.ts";

/** Picks steps by names or prefixes of names, with all that they need; nothing chosen means all, or the fast ones. */
export function selectSteps(
  all: readonly Step[],
  choice: { readonly only: readonly string[]; readonly fast: boolean },
): readonly Step[] {
  if (choice.only.length === 0) return choice.fast ? all.filter((step) => step.fast === true) : all;
  const named = (wanted: string): readonly Step[] => {
    const exact = all.filter((step) => step.name === wanted);
    const fitting = exact.length > 0 ? exact : all.filter((step) => step.name.startsWith(wanted));
    if (fitting.length > 0) return fitting;
    throw new Error(`no step is called "${wanted}"; there are: ${all.map((step) => step.name).join(", ")}`);
  };
  const withNeeded = (step: Step): readonly Step[] => [step, ...(step.after ?? []).flatMap(named).flatMap(withNeeded)];
  const chosen = new Set(choice.only.flatMap(named).flatMap(withNeeded));
  return all.filter((step) => chosen.has(step));
}

/** Share of the cores for steps that wait. With more, each is slowed down, and its idle market takes processor time for longer. */
const WAITING_SHARE = 0.7;

/**
 * Runs steps side by side, in their order: those that wait while their loads fit their share of the cores, and beside them one that
 * computes for each core, which gives way. When only those are left, one more runs, since they wait at times too.
 * One that throws, or whose predecessor failed, counts as one failed test.
 */
export async function schedule(
  steps: readonly Step[],
  cores: number,
  run: (step: Step) => Promise<StepResult>,
): Promise<readonly StepResult[]> {
  const done = new Map<string, StepResult>();
  const waiting = new Set(steps);
  const running = new Map<Step, Promise<unknown>>();
  const start = async (step: Step, broken: StepResult | undefined): Promise<void> => {
    let result: StepResult;
    try {
      if (broken !== undefined) throw new Error(`"${broken.step}", which it needs, failed`);
      result = await run(step);
    } catch (error) {
      const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
      const failure = { name: "the step is run", file: step.name, ms: 0, detail };
      result = { step: step.name, ms: 0, passed: [], failures: [failure] };
    }
    done.set(step.name, result);
    running.delete(step);
  };
  while (waiting.size + running.size > 0) {
    let isFull = false;
    for (const step of waiting) {
      const before = (step.after ?? []).map((name) => done.get(name));
      const broken = before.find((result) => (result?.failures.length ?? 0) > 0);
      const loads = [...running.keys()].map(({ load }) => load);
      const busy = loads.filter((load) => load < 1).reduce((sum, load) => sum + load, 0);
      const computing = loads.filter((load) => load >= 1).length;
      if (broken === undefined && before.includes(undefined)) continue;
      // A heavy step would never get its turn if light ones could pass it.
      isFull ||= step.load < 1 && busy > 0 && busy + step.load > cores * WAITING_SHARE + 1e-9;
      if (broken === undefined && (step.load < 1 ? isFull : computing >= cores + (busy > 0 ? 0 : 1))) continue;
      waiting.delete(step);
      running.set(
        step,
        Promise.resolve().then(() => start(step, broken)),
      );
    }
    if (running.size === 0)
      throw new Error(`wait for what is not run: ${[...waiting].map(({ name }) => name).join(", ")}`);
    await Promise.race(running.values());
  }
  return steps.map(({ name }) => done.get(name) as StepResult);
}
