// One program over a thousand tasks, spread over the five organizations of a local market.
import type { Hex } from "@quorate/core";
import { endedWithoutResult } from "@quorate/sdk/tasks";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { withHonestMarket } from "./honest-market.ts";
import { computeExpected, sumPackage } from "./job.ts";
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
/** Maximum calls to `map`. Each retries the tasks that the previous one missed. */
const MAX_CALLS = pickSize(3, 1);

/**
 * Runs all tasks.
 *
 * @param kill - Whether to kill an organization halfway through.
 */
export async function measureMap(kill: boolean): Promise<MapFigures> {
  return withHonestMarket(async (site) => {
    const { market, requester } = site;
    const { manifest, files } = sumPackage;
    const limits = { ...manifest.limits, fuel: 10_000_000_000, outputBytes: 1_048_576 };
    // The default panel of `quorate job map`. A job that seats the killed provider waits for part of the window.
    const jobOptions = { ...site.jobOptions, spares: 1, calloutBps: 1_000, standbyBps: 500, commitWindow: 240 };
    const tasks = Array.from({ length: TASKS }, (_, index) => ({ args: [String(index)] }));
    const jobs = new Map<number, Hex>();
    const done = new Set<number>();
    const count = TASKS / PER_JOB;
    let victim = kill ? market.providers[0] : undefined;
    let right = 0;
    const began = performance.now();
    for (let call = 1; call <= MAX_CALLS && done.size < count; call += 1) {
      const parameters = {
        manifest: { ...manifest, limits },
        files,
        tasks,
        perJob: PER_JOB,
        wishes: jobOptions,
        jobs,
        done,
      };
      const onJob = (number: number, jobId: Hex): void => void jobs.set(number, jobId);
      for await (const { number, first, results, error } of requester.map(parameters, { onJob })) {
        if (results === undefined) {
          console.log(`job ${number + 1}: ${String(error)}`);
          // Only jobs that settled without a result; the others continue.
          if (endedWithoutResult(error)) jobs.delete(number);
          continue;
        }
        done.add(number);
        right += results.filter((result, index) => {
          return (
            result.kind === "ok" && Buffer.from(result.output).toString().trim() === computeExpected(first + index)
          );
        }).length;
        console.log(`${done.size} of ${count} jobs are done`);
        if (victim === undefined || done.size < count / 2) continue;
        console.log(`${victim.name} is killed`);
        await victim.kill();
        victim = undefined;
      }
    }
    const seconds = Math.round((performance.now() - began) / 1_000);
    const { client, deployment } = market;
    const seen = await observeJobs(client, deployment.market, deployment.fromBlock);
    // One transaction may open several jobs.
    const gas = new Map(seen.flatMap((job) => job.transactions.map(({ hash, gasUsed }) => [hash, Number(gasUsed)])));
    return {
      tasks: TASKS,
      done: right,
      jobs: seen.length,
      transactions: gas.size,
      gasPerTask: Math.round([...gas.values()].reduce((sum, used) => sum + used, 0) / TASKS),
      seconds,
    };
  });
}
