// One program over a thousand tasks, spread over the five organizations of a local market.
import type { BatchProgress } from "@quorate/sdk/internal/jobs";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { connectToMarket, repeatIfRetryable } from "./connect.ts";
import { withHonestMarket } from "./honest-market.ts";
import { computeExpected, sumProgram } from "./job.ts";
import { pickSize } from "./options.ts";

export type MapFigures = {
  readonly tasks: number;
  /** Tasks whose result matches an independent computation. */
  readonly done: number;
  readonly jobs: number;
  readonly transactions: number;
  readonly gasPerTask: number;
  readonly seconds: number;
};

const TASKS = pickSize(1_000, 4);
const PER_JOB = pickSize(100, 2);
/** A job that seats the killed provider waits for part of its commit window. */
const TIMEOUT_MS = 60 * 60_000;

/**
 * Runs all tasks.
 *
 * @param kill - Whether to kill an organization halfway through.
 */
export async function measureMap(kill: boolean): Promise<MapFigures> {
  return withHonestMarket(async ({ market }) => {
    const quorate = await connectToMarket(market);
    const tasks = Array.from({ length: TASKS }, (_, index) => ({ args: [String(index)] }));
    const request = { ...sumProgram, tasks, perJob: PER_JOB, maxPrice: "1" };

    let victim = kill ? market.providers[0] : undefined;
    const onProgress = async ({ costs, jobCount }: BatchProgress): Promise<void> => {
      if (victim === undefined || Object.keys(costs).length < jobCount / 2) return;

      console.log(`${victim.name} is killed`);
      const killing = victim.kill();
      victim = undefined;
      await killing;
    };

    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const began = performance.now();
    const call = () => quorate.runBatch(request, { signal, onProgress });
    const { results, problems } = await repeatIfRetryable(call, signal, console.log);
    const seconds = Math.round((performance.now() - began) / 1_000);
    for (const { number, error } of problems) console.log(`job ${number + 1}: ${String(error)}`);

    const { client, deployment } = market;
    const seen = await observeJobs(client, deployment.market, deployment.fromBlock);
    // One transaction may open several jobs.
    const gas = new Map(seen.flatMap((job) => job.transactions.map(({ hash, gasUsed }) => [hash, Number(gasUsed)])));
    return {
      tasks: TASKS,
      done: results.filter((result, index) => result?.text?.trim() === computeExpected(index)).length,
      jobs: seen.length,
      transactions: gas.size,
      gasPerTask: Math.round([...gas.values()].reduce((sum, used) => sum + used, 0) / TASKS),
      seconds,
    };
  });
}
