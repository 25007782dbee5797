import { getJobCost } from "@quorate/sdk/jobs";
import { type Address, type Hex, toHex } from "viem";
import type { MarketModel } from "../market/model.ts";

/** What a job or a question cost. */
export type Expense = {
  readonly kind: "job" | "question";
  /** As its page knows it. For a question that isn't the id on chain, which is its quote's. */
  readonly id: Hex;
  /** Unix s. */
  readonly at: number;
  readonly token: Address;
  /** Base units. */
  readonly amount: bigint;
};

/**
 * What an account paid for jobs that are done and questions that were answered, newest first.
 *
 * @param model - The market.
 * @param account - Who paid.
 * @param purses - Accounts that paid for its batches, with its money.
 */
export function expensesOf(
  { jobs, questions }: Pick<MarketModel, "jobs" | "questions">,
  account: Address,
  purses: readonly Address[] = [],
): readonly Expense[] {
  const own = account.toLowerCase();
  const payers = new Set([account, ...purses].map((address) => address.toLowerCase()));
  const forJobs = [...jobs.values()].flatMap(({ facts }): Expense[] =>
    facts.settled === undefined || !payers.has(facts.request.requester.toLowerCase())
      ? []
      : [
          {
            kind: "job",
            id: facts.jobId,
            at: facts.settled.settledAt,
            token: facts.terms.token,
            amount: getJobCost(facts),
          },
        ],
  );
  const forQuestions = [...questions.values()].flatMap(({ asker, quote, end }): Expense[] =>
    end?.kind !== "answered" || asker.toLowerCase() !== own
      ? []
      : [
          {
            kind: "question",
            id: toHex(quote.query, { size: 32 }),
            at: end.at,
            token: quote.token,
            amount: quote.price,
          },
        ],
  );
  return [...forJobs, ...forQuestions].sort((a, b) => b.at - a.at);
}
