import { defaultCarrierFee } from "@quorate/core";
import type { JobWishes, TermsAnswer } from "@quorate/sdk";
import type { Token } from "../token.ts";
import { formatDuration } from "../units.ts";
import { boundOf } from "./request.ts";

/**
 * What many equal jobs will cost and how long they'll compute, in sentences.
 *
 * @param plan - Number of jobs and, if they're known, the seconds that one takes here and what the user has.
 * @param wishes - For each job.
 * @param takers - Providers over which the jobs are spread.
 * @param token - Of the amounts.
 */
export function forecast(
  { jobs, seconds, funds }: { readonly jobs: number; readonly seconds?: number | undefined; readonly funds?: bigint },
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
  const bound = boundOf(wishes);
  // The cheapest come first, and few jobs don't reach the others.
  const prices = takers.flatMap(({ price }) => price ?? []).slice(0, jobs * seats);
  const average = prices.reduce((sum, price) => sum + price, 0n) / BigInt(prices.length || 1);
  const standby = (average * BigInt(spares * standbyBps)) / 10_000n;
  const each = average * BigInt(seats + shadows) + standby + carrierFee;
  const isKnown = prices.length >= seats;
  // The last job is only taken while the most that it can cost is there.
  const needed = isKnown ? each * BigInt(jobs - 1) + bound : bound * BigInt(jobs);
  const rest =
    funds !== undefined && funds < needed
      ? `You have only ${token.format(funds)}, so the run may stop early. You can add money and continue it`
      : "What isn't used returns to you";
  const price = `You pay ${isKnown ? `about ${token.format(each * BigInt(jobs))}, and ` : ""}at most ${token.format(bound * BigInt(jobs))}. ${rest}`;
  if (seconds === undefined) return price;
  const turns = Math.ceil((jobs * seats) / Math.max(seats, takers.length));
  return `Computers like this one need about ${formatDuration(turns * seconds)}, plus the wait for offers and blocks. ${price}`;
}
