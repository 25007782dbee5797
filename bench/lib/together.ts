// One job alone, and many at once, on a local market.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Hex } from "@quorate/core/internal";
import { makePackage, type ReceivedOffer } from "@quorate/sdk/internal/steps";
import { type HonestMarket, withHonestMarket } from "./honest-market.ts";
import { computeExpected, sumPackage } from "./job.ts";
import { isSmoke, pickSize } from "./options.ts";

/** Seconds from opening the first job to receiving the last settled result. All offers are collected beforehand. */
export type TogetherFigures = {
  readonly jobs: readonly number[];
  readonly seconds: readonly number[];
  readonly ratio: number;
  /** Seconds before that, from the first request to the last offer. */
  readonly offerSeconds: readonly number[];
  /** CPU time per concurrent job, from its request on. All parties share this machine, unlike in a real market. */
  readonly cpuMsPerJob: Readonly<Record<string, number>>;
};

const MAX_JOBS = 15;
const CONCURRENT_JOBS = pickSize(MAX_JOBS, 2);

/** Runs a warm-up job, then one job, then fifteen at once. */
export function measureTogether(blockTimeMs: number): Promise<TogetherFigures> {
  return withHonestMarket(
    async (site) => {
      if (!isSmoke) await timeJobs(site, 1);
      const one = await timeJobs(site, 1);
      const before = readCpuMs(site);
      const many = await timeJobs(site, CONCURRENT_JOBS);
      const spent = Object.entries(readCpuMs(site)).map(([who, ms]) => [
        who,
        Math.round((ms - (before[who] ?? 0)) / CONCURRENT_JOBS),
      ]);
      return {
        jobs: [1, CONCURRENT_JOBS],
        seconds: [one.settled, many.settled],
        ratio: Number((many.settled / one.settled).toFixed(2)),
        offerSeconds: [one.offered, many.offered],
        cpuMsPerJob: Object.fromEntries(spent),
      };
    },
    // A stranger gets half of them.
    { policy: { maxLiveOffers: 2 * MAX_JOBS }, blockTimeMs },
  );
}

/** CPU time so far for each kind of party, excluding child processes. */
function readCpuMs({ market }: HonestMarket): Readonly<Record<string, number>> {
  const of = (processes: readonly { readonly pid: number }[]): number =>
    processes
      .flatMap(({ pid }) =>
        readFileSync(`/proc/${pid}/stat`, "utf8")
          .replace(/^.*\) /, "")
          .split(" ")
          .slice(11, 13),
      )
      .reduce((sum, ticks) => sum + 10 * Number(ticks), 0);
  return {
    agents: of(market.providers.map((each) => each.process())),
    relays: of(market.relays.map((each) => each.process())),
    chain: of([market.chain]),
    requester: of([process]),
  };
}

async function timeJobs(
  site: HonestMarket,
  count: number,
): Promise<{ readonly offered: number; readonly settled: number }> {
  const { requester } = site;
  const requestedAt = performance.now();
  const jobs = await Promise.all(Array.from({ length: count }, (_, n) => offered(site, n)));
  const offeredAt = performance.now();
  await Promise.all(
    jobs.map(async ({ jobId, offers }, n) => {
      await requester.openJob(jobId, await requester.selectOffers(jobId, offers));
      for await (const _ of requester.watchJob(jobId));
      const { bytes } = await requester.fetchResult(jobId);
      assert.equal(new TextDecoder().decode(bytes).trim(), computeExpected(n));
    }),
  );
  const seconds = (ms: number): number => Math.round(ms / 100) / 10;
  return { offered: seconds(offeredAt - requestedAt), settled: seconds(performance.now() - offeredAt) };
}

/** Requests a job, and waits until every organization has offered. */
async function offered(
  { market, requester, jobOptions }: HonestMarket,
  argument: number,
): Promise<{ readonly jobId: Hex; readonly offers: readonly ReceivedOffer[] }> {
  const prepared = makePackage({ ...sumPackage, manifest: { ...sumPackage.manifest, args: [String(argument)] } });
  const { jobId } = await requester.requestJob({ prepared, wishes: jobOptions });
  const offers: ReceivedOffer[] = [];
  for await (const offer of requester.collectOffers(jobId, { timeoutMs: 180_000 }))
    if (offers.push(offer) === market.providers.length) break;
  return { jobId, offers };
}
