import { type Hex, isQuorateError, type TaskResult } from "@quorate/core";
import type { MapParameters, MappedJob } from "@quorate/sdk";
import { isOver } from "@quorate/sdk/tasks";
import type { Context } from "../context.ts";
import type { Token } from "../token.ts";
import type { MapState } from "./map-folder.ts";
import { boundOf } from "./request.ts";

/** What the jobs of `job map` are run with. */
export type RoundPorts = {
  /** Runs jobs, and tells of each before anything is paid for it. */
  run(work: MapParameters, onJob: (number: number, jobId: Hex) => void): AsyncIterable<MappedJob>;
  /** Tasks of the job that begins with `first` which end all of it, each with the reason. */
  findStoppers(work: MapParameters, first: number): Promise<ReadonlyMap<number, string>>;
  /** Why a job gave no results, and what to do. */
  explain(error: unknown, jobId: Hex | undefined): Promise<string>;
  /** Stores what the next run needs to go on. */
  save(state: MapState): void;
  onResult(index: number, result: TaskResult): void;
  readonly output: Pick<Context["output"], "progress" | "step" | "warn">;
  readonly next: Context["next"];
  readonly token: Pick<Token, "format">;
};

/** How the jobs came out. */
export type RoundsOutcome = {
  readonly problems: ReadonlySet<string>;
  /** Of all jobs, also of those that gave no results. */
  readonly cost: bigint;
  readonly leftOut: Readonly<Record<string, string>>;
};

/** After so long without a result, people wonder whether the command hangs. */
const REMINDER_MS = 120_000;

/**
 * Runs the jobs that are left. A job that one task ended is requested again without that task, in another round, as long as the total stays
 * within what the user agreed to.
 */
export class MapRounds {
  readonly #parameters: MapParameters;
  readonly #ports: RoundPorts;
  readonly #count: number;
  #state: MapState;
  /** Jobs with results, and those that gave none for another reason than one task. */
  readonly #ended = new Set<number>();
  readonly #problems = new Set<string>();
  #done = 0;
  /** Of the settled jobs that the next run finds again. */
  #cost = 0n;
  #isCollected = true;

  constructor(parameters: MapParameters, state: MapState, ports: RoundPorts) {
    this.#parameters = { ...parameters, perJob: state.perJob };
    this.#state = { ...state, isCollected: undefined };
    this.#ports = ports;
    this.#count = Math.ceil(parameters.tasks.length / state.perJob);
  }

  async run(): Promise<RoundsOutcome> {
    const bound = boundOf(this.#parameters.wishes);
    this.#tellProgress();
    const reminder = this.#remind();
    try {
      while (this.#ended.size < this.#count) {
        const paysAgain = await this.#round();
        // Each job without results may still take its most.
        if (paysAgain && this.#paid() > bound * BigInt(this.#done)) break;
      }
    } finally {
      clearInterval(reminder);
    }
    const left = this.#count - this.#ended.size;
    if (left > 0)
      this.#problems.add(
        `A task that can't be finished ended its whole job. Going on without it costs up to ${this.#ports.token.format(bound * BigInt(left))}, so the total could be more than you agreed to.`,
      );
    this.#save({ isCollected: this.#isCollected });
    return { problems: this.#problems, cost: this.#paid(), leftOut: this.#state.leftOut ?? {} };
  }

  /** Runs every job that hasn't ended. Tells whether one of them has to be paid for again. */
  async #round(): Promise<boolean> {
    const { jobs, leftOut = {} } = this.#state;
    const leaveOut = new Set(Object.keys(leftOut).map(Number));
    const work = { ...this.#parameters, leaveOut, jobs, done: new Set(this.#ended) };
    const onJob = (number: number, jobId: Hex): void =>
      this.#save({ jobs: new Map(this.#state.jobs).set(number, jobId) });
    let paysAgain = false;
    for await (const job of this.#ports.run(work, onJob)) {
      if (job.results !== undefined) this.#take(job, job.results, job.cost);
      else if (await this.#lose(job, work)) paysAgain = true;
    }
    return paysAgain;
  }

  #take({ number, first }: MappedJob, results: readonly TaskResult[], cost: bigint): void {
    for (const [index, result] of results.entries()) this.#ports.onResult(first + index, result);
    this.#ended.add(number);
    this.#cost += cost;
    this.#done += 1;
    this.#tellProgress();
  }

  /** Notes a job without results. Tells whether it has tasks left that another job can run. */
  async #lose({ number, first, error, cost = 0n }: MappedJob, work: MapParameters): Promise<boolean> {
    const { output, explain, findStoppers } = this.#ports;
    const isReported = isQuorateError(error, "JOB_REPORTED");
    if (isReported) output.progress(`providers couldn't finish job ${number + 1}. Running it here to see why`);
    const stoppers = isReported ? await findStoppers(work, first) : new Map<number, string>();
    for (const [index, why] of stoppers)
      output.warn(`Task ${(this.#state.only?.[index] ?? index) + 1} can't be finished, so it's left out. ${why}`);
    if (stoppers.size === 0) {
      const message = await explain(error, this.#state.jobs.get(number));
      this.#ended.add(number);
      this.#problems.add(message);
      output.warn(`job ${number + 1}: ${message}`);
    }
    const { jobs, lost = 0, perJob } = this.#state;
    const leftOut =
      stoppers.size === 0 ? this.#state.leftOut : { ...this.#state.leftOut, ...Object.fromEntries(stoppers) };
    if (isOver(error)) {
      const others = new Map([...jobs].filter(([each]) => each !== number));
      this.#save({ leftOut, jobs: others, lost: String(BigInt(lost) + cost) });
    } else if (!isQuorateError(error, "SELECTION_INCOMPLETE")) {
      this.#isCollected = false;
      this.#cost += cost;
    }
    const own = work.tasks.slice(first, first + perJob);
    return stoppers.size > 0 && own.some((_, at) => leftOut?.[first + at] === undefined);
  }

  /** Names a job that holds everything up, once. */
  #remind(): NodeJS.Timeout {
    const { output, next } = this.#ports;
    let [doneBefore, told] = [0, ""];
    return setInterval(() => {
      const [number, jobId] = [...this.#state.jobs].find(([each]) => !this.#ended.has(each)) ?? [];
      if (this.#done === doneBefore && number !== undefined && jobId !== undefined && jobId !== told) {
        told = jobId;
        output.step(
          `still waiting for job ${number + 1}. If one of its providers has stopped, it waits until that provider's time is up. See how long: ${next(`job watch ${jobId.slice(0, 10)}`)}`,
        );
      }
      doneBefore = this.#done;
    }, REMINDER_MS);
  }

  #save(change: Partial<MapState>): void {
    this.#state = { ...this.#state, ...change };
    this.#ports.save(this.#state);
  }

  #paid(): bigint {
    return this.#cost + BigInt(this.#state.lost ?? 0);
  }

  #tellProgress(): void {
    this.#ports.output.progress(`${this.#done} of ${this.#count} jobs done`);
  }
}
