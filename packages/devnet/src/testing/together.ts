// One job alone, and many at once, on the same three organizations of a local market.
import assert from "node:assert/strict";
import type { Hex } from "@quorate/core";
import { makePackage, type ReceivedOffer } from "@quorate/sdk";
import { type HonestMarket, withHonestMarket } from "./honest-market.ts";
import { expectedOf, sumPackage } from "./job.ts";

/** Seconds from when the requester begins to open the jobs until it has the last settled result. */
export type TogetherFigures = {
  readonly jobs: readonly number[];
  readonly seconds: readonly number[];
  readonly ratio: number;
};

const MANY = 15;

/** Has one job computed to warm everything up, then one, then fifteen. */
export function measureTogether(): Promise<TogetherFigures> {
  return withHonestMarket(async (site) => {
    await timeOf(site, 1);
    const [one, many] = [await timeOf(site, 1), await timeOf(site, MANY)];
    return { jobs: [1, MANY], seconds: [one, many], ratio: Number((many / one).toFixed(2)) };
  });
}

async function timeOf(site: HonestMarket, count: number): Promise<number> {
  const { requester } = site;
  const jobs = await Promise.all(Array.from({ length: count }, (_, n) => offered(site, n)));
  const began = performance.now();
  await Promise.all(
    jobs.map(async ({ jobId, offers }, n) => {
      await requester.openJob(jobId, await requester.selectOffers(jobId, offers));
      for await (const _ of requester.watchJob(jobId));
      const { bytes } = await requester.fetchResult(jobId);
      assert.equal(new TextDecoder().decode(bytes).trim(), expectedOf(n));
    }),
  );
  return Math.round((performance.now() - began) / 100) / 10;
}

/** Requests a job, and waits until every organization has offered. */
async function offered(
  { market, requester, wishes }: HonestMarket,
  argument: number,
): Promise<{ readonly jobId: Hex; readonly offers: readonly ReceivedOffer[] }> {
  const prepared = makePackage({ ...sumPackage, manifest: { ...sumPackage.manifest, args: [String(argument)] } });
  const { jobId } = await requester.requestJob({ prepared, wishes });
  const offers: ReceivedOffer[] = [];
  for await (const offer of requester.collectOffers(jobId, { timeoutMs: 60_000 }))
    if (offers.push(offer) === market.providers.length) break;
  return { jobId, offers };
}
