// What is checked before a payment.
import { FatalError, RetryableError } from "@quorate/core";
import type { Hex } from "viem";
import { getFunds } from "../../chain/actions/get-funds.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { getMaxJobCost } from "../pricing/budget.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import type { RunOptions } from "../types.ts";
import type { Session } from "./session.ts";
import { getCost, type RunCost } from "./state.ts";

/** The part of a session that says who pays, and in what. */
type Payer = Pick<Session, "client" | "options" | "call"> & { readonly state: Pick<Session["state"], "parts"> };

/** Writes an amount for a message. */
export function formatAmount(amount: bigint, { diagnose }: Pick<RunOptions, "diagnose">): string {
  return diagnose?.format?.(amount) ?? `${amount} base units`;
}

/** Says where the money is when a job is refused. `spent` is what the earlier jobs of its run have cost. */
export function describeUnpaid(spent: RunCost | undefined, call: Pick<RunOptions, "diagnose">): string {
  if (spent === undefined || spent.cost === 0n) return "You haven't paid for it.";

  const cost = `${spent.pruned ? "at most " : ""}${formatAmount(spent.cost, call)}`;
  return `You haven't paid for it. Earlier jobs of this run cost ${cost}.`;
}

type Shortfall = {
  readonly needed: bigint;
  readonly maxTotal: bigint;
  readonly jobs: number;
  readonly spent?: RunCost;
};

/** The error for a total that doesn't cover a run's next jobs. */
export function budgetTooLow(
  { needed, maxTotal, jobs, spent }: Shortfall,
  call: Pick<RunOptions, "diagnose">,
): FatalError {
  const single = (spent?.cost ?? 0n) === 0n ? "The job alone" : "With the next job, the run";
  return new FatalError(
    "BUDGET_TOO_LOW",
    `${jobs === 1 ? single : "The jobs of this batch"} can cost ${formatAmount(needed, call)}, ` +
      `which is more than the maximum total of ${formatAmount(maxTotal, call)}. ` +
      `${describeUnpaid(spent, call)} Raise the total, or lower the price or the number of providers.`,
    { details: { needed: String(needed), maxTotal: String(maxTotal) } },
  );
}

/** What the requester has in the market and in the wallet. */
export async function getAvailableFunds({ client, state, options }: Payer): Promise<bigint> {
  // A run can be followed without a wallet.
  const [attempt] = state.parts.flat();
  const record = attempt && (await client.keyStore.get(attempt.jobId));
  const account =
    client.client.wallet?.account?.address ?? record?.request.requester ?? requireAccount(client.client).address;

  const { free, wallet } = await getFunds(client.client, {
    token: options.token,
    account: client.contract?.address ?? account,
  });
  return free + wallet;
}

/**
 * Providers don't answer a requester who can't pay, so there's no point in waiting for offers.
 *
 * @param jobId The job that the run can be resumed by.
 * @throws RetryableError `FUNDS_MISSING`
 */
export async function requireFunds(session: Payer, options: JobOptions, jobId: Hex | undefined): Promise<void> {
  const { call, state } = session;
  const needed = getMaxJobCost(options);
  const available = await getAvailableFunds(session);
  if (available >= needed) return;

  throw new RetryableError(
    "FUNDS_MISSING",
    `The job can need ${formatAmount(needed, call)}, and you have ${formatAmount(available, call)}, ` +
      `so no provider will answer. ${describeUnpaid(getCost(state), call)} Add funds and try again, or ask for less.`,
    { details: { ...(jobId && { jobId }), needed: String(needed), available: String(available) } },
  );
}
