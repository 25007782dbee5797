import { estimateCost, type JobOptions } from "@quorate/sdk/internal/jobs";
import type { TermsAnswer } from "@quorate/sdk/internal/steps";
import type { Token } from "../../chain/token.ts";
import { formatDuration } from "../../input/units.ts";

/**
 * Describes the expected cost and duration of a batch of equal jobs.
 *
 * @param plan - The number of jobs and, if known, one job's local run time and the user's funds.
 * @param takers - The providers that share the jobs, cheapest first.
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
  const price =
    `You pay ${likelyCost === undefined ? "" : `about ${token.format(likelyCost)}, and `}at most ` +
    `${token.format(maxCost)}. ${rest}`;
  if (seconds === undefined) return price;
  const turns = Math.ceil((jobs * options.seats) / Math.max(options.seats, takers.length));
  return (
    `Computers like this one need about ${formatDuration(turns * seconds)}, plus the wait for offers and blocks. ` +
    `${price}`
  );
}
