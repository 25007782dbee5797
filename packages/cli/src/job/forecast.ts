import type { TermsAnswer } from "@quorate/sdk";
import { estimateCost, type JobOptions } from "@quorate/sdk/jobs";
import type { Token } from "../token.ts";
import { formatDuration } from "../units.ts";

/**
 * What many equal jobs will cost and how long they'll compute, in sentences.
 *
 * @param plan - Number of jobs and, if they're known, the seconds that one takes here and what the user has.
 * @param takers - Providers over which the jobs are spread, the cheapest first.
 */
export function forecast(
  { jobs, seconds, funds }: { readonly jobs: number; readonly seconds?: number | undefined; readonly funds?: bigint },
  jobOptions: JobOptions,
  takers: readonly Pick<TermsAnswer, "price">[],
  token: Pick<Token, "format">,
): string {
  const prices = takers.flatMap(({ price }) => price ?? []);
  const { likelyCost, maxCost, requiredFunds, options } = estimateCost(prices, { options: jobOptions, jobs });
  const rest =
    funds !== undefined && funds < requiredFunds
      ? `You have only ${token.format(funds)}, so the run may stop early. You can add money and continue it`
      : "What isn't used returns to you";
  const price = `You pay ${likelyCost === undefined ? "" : `about ${token.format(likelyCost)}, and `}at most ${token.format(maxCost)}. ${rest}`;
  if (seconds === undefined) return price;
  const turns = Math.ceil((jobs * options.seats) / Math.max(options.seats, takers.length));
  return `Computers like this one need about ${formatDuration(turns * seconds)}, plus the wait for offers and blocks. ${price}`;
}
