import { defaultCarrierFee } from "@quorate/core";
import type { JobWishes, TermsAnswer } from "@quorate/sdk";
import type { Token } from "../token.ts";
import { formatDuration } from "../units.ts";
import { boundOf } from "./request.ts";

/**
 * What many equal jobs will cost and how long they'll compute, in sentences.
 *
 * @param plan - Number of jobs, and the seconds that one takes here, if that's known.
 * @param wishes - For each job.
 * @param takers - Providers over which the jobs are spread.
 * @param token - Of the amounts.
 */
export function forecast(
  { jobs, seconds }: { readonly jobs: number; readonly seconds?: number | undefined },
  wishes: JobWishes,
  takers: readonly Pick<TermsAnswer, "price">[],
  token: Pick<Token, "format">,
): string {
  const {
    seats = 1,
    shadows = 0,
    spares = 0,
    standbyBps = 0,
    priceCeiling,
    carrierFee = defaultCarrierFee(priceCeiling),
  } = wishes;
  const most = token.format(boundOf(wishes) * BigInt(jobs));
  // The cheapest come first, and few jobs don't reach the others.
  const prices = takers.flatMap(({ price }) => price ?? []).slice(0, jobs * seats);
  const average = prices.reduce((sum, price) => sum + price, 0n) / BigInt(prices.length || 1);
  const standby = (average * BigInt(spares * standbyBps)) / 10_000n;
  const likely = token.format((average * BigInt(seats + shadows) + standby + carrierFee) * BigInt(jobs));
  const price = `You pay ${prices.length < seats ? "" : `about ${likely}, and `}at most ${most}. What isn't used returns to you`;
  if (seconds === undefined) return price;
  const turns = Math.ceil((jobs * seats) / Math.max(seats, takers.length));
  return `Computers like this one need about ${formatDuration(turns * seconds)}, plus the wait for offers and blocks. ${price}`;
}
