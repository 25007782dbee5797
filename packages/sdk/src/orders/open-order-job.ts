import { isQuorateError, longestLock, RetryableError } from "@quorate/core/internal";
import { type Address, hexToBytes } from "viem";
import { describeAmount } from "../chain/describe-amount.ts";
import { getBlockHead } from "../chain/reading/head.ts";
import { createJobClient, type JobClient, type JobClientOptions } from "../jobs/client.ts";
import { openJobOfRun } from "../jobs/open-requested-job.ts";
import { startRun } from "../jobs/run-job.ts";
import type { RequesterContract } from "../jobs/steps/context.ts";
import { type GatheredOffers, hasAddress } from "../jobs/steps/offers/gather-offers.ts";
import { memoryKeyStore } from "../jobs/steps/storage/key-store.ts";
import type { RunAttempt } from "../jobs/types.ts";
import { parseTrustPolicy } from "../market/trust/policy.ts";
import type { ChosenOffer } from "../market/trust/select-offers.ts";
import { makePackage } from "../programs/make-package.ts";
import { memoryRunStore } from "../store/run-store.ts";
import { isVersion1 } from "./contract-version.ts";
import { type KeeperContext, sendKeeperCall } from "./keeper.ts";
import { getNoncePrefix, getOrderJobOptions, getOrderStake } from "./order.ts";
import { encodeOrderCall } from "./order-actions.ts";
import { listFailedProviders } from "./order-jobs.ts";
import type { PanelPlan, PanelPlanner } from "./panel-planner.ts";
import { loadSharedBlocks, type PreparedOrder } from "./prepare-order.ts";
import { type OrderProgram, withOrderInput } from "./program.ts";
import { getOrderBalance, type OrderState } from "./read-orders.ts";

/** The gas with which the market tells `JobOrders` of a settlement. */
const SETTLEMENT_GAS = 200_000;

/** Enough to announce, collect offers and open. Providers renew their offers until the request expires. */
const OFFER_WINDOW_S = 300;

/** Providers answer this many requests of one keeper for an order within the offer window. */
const MAX_REQUESTS = 3;

/**
 * Opens an order's job through the steps of `runJob`, as a public job that `JobOrders` requests. If some providers
 * don't offer, or their offers don't hold, it requests the job again without them.
 *
 * @throws RetryableError `ORDER_FUNDS_MISSING`; the errors of `startRun` and `openRequestedJob`.
 */
export async function openOrderJob(
  context: KeeperContext,
  { program, result }: PreparedOrder,
  state: OrderState,
  planner: PanelPlanner,
): Promise<void> {
  const { seats, quorum } = context.order.terms;
  await requireStake(context);
  const minSeats = (await isVersion1(context)) ? seats : quorum;
  const failed = state.keeper === undefined ? [] : await listFailedProviders(context, result);

  for (let requests = 1; ; requests++) {
    let chosen: readonly ChosenOffer[] = [];
    const onOffers = async ({ selection }: GatheredOffers): Promise<void> => {
      chosen = selection.chosen;
    };

    try {
      return await requestAndOpen(context, program, state, { ...planner.plan(minSeats), minSeats, failed, onOffers });
    } catch (error) {
      const seated = chosen.filter(({ role }) => role === "seat");
      if (isQuorateError(error, "TOO_FEW_OFFERS")) planner.noteShortage(listProviders(seated));
      else if (isUnexplainedRevert(error)) planner.noteRevert(listProviders(chosen), failed);
      else throw error;

      if (requests === MAX_REQUESTS || !planner.hasFallback(minSeats)) throw error;
    }
  }
}

function listProviders(chosen: readonly ChosenOffer[]): readonly Address[] {
  return chosen.map(({ offer }) => offer.provider);
}

/** A provider can cause one, for example by withdrawing its bond money for a part of one block. */
function isUnexplainedRevert(error: unknown): boolean {
  return isQuorateError(error, "TRANSACTION_REVERTED");
}

type Attempt = PanelPlan & {
  readonly minSeats: number;
  readonly failed: readonly Address[];
  readonly onOffers: (offers: GatheredOffers) => Promise<void>;
};

async function requestAndOpen(
  context: KeeperContext,
  program: OrderProgram,
  state: OrderState,
  { seats, minSeats, candidates, failed, onOffers }: Attempt,
): Promise<void> {
  const { client, jobOrders, order, signal } = context;
  const { terms } = order;
  const reliable = terms.providers.filter((provider) => !hasAddress(failed, provider));

  const sharedBlocks = await loadSharedBlocks(context, program);
  const latest = state.orderedAt + terms.timeout - longestLock(terms);
  const jobs = createOrderJobClient(context, {
    contract: createContract(context, program, latest),
    // The package leaves its shared files out, so that they aren't hashed again for every order.
    makePackage: (parameters) => ({ ...makePackage(parameters), sharedBlocks }),
  });

  // The request has to expire by the order's deadline, even if it's built a few blocks from now.
  const timeLeft = latest - (await getBlockHead(client)).timestamp + terms.revealWindow;
  const offerWindow = Math.min(OFFER_WINDOW_S, timeLeft);
  const run = await startRun(
    jobs,
    {
      package: withOrderInput(program, hexToBytes(context.input)),
      options: { ...getOrderJobOptions(terms), seats, callback: jobOrders, callbackGas: SETTLEMENT_GAS, offerWindow },
      public: true,
      via: "chain",
      // The program has run, and an agreed failure is an answer too. After a bad panel, it's the next keeper's turn.
      localRun: false,
      secondPanel: false,
      preferred: (context.preferred ?? reliable).filter((provider) => hasAddress(reliable, provider)),
      excluded: terms.providers.filter((provider) => !hasAddress(candidates, provider)),
    },
    { signal },
  );

  // A small panel may be why this keeper's last job failed, so slow providers then get all the time for offers.
  const isRetry = state.keeper?.toLowerCase() === context.account.toLowerCase();
  const fallback = seats > minSeats ? { minSeats: isRetry ? seats : minSeats } : undefined;
  await openJobOfRun(jobs, (run.attempts[0] as RunAttempt).jobId, run, {
    signal,
    fallback,
    onOffers,
    waitForSpares: false,
    confirm: async (proposal) => {
      await context.confirm?.(proposal);
      return true;
    },
  });
}

/**
 * Creates the job client for one attempt. It stores nothing: the keys are public, and the contract allows one job at a
 * time, so the chain has all that a keeper needs after a crash.
 */
export function createOrderJobClient(
  { client, relays, logger, order, blockNumber }: KeeperContext,
  options: Pick<JobClientOptions, "contract" | "makePackage"> = {},
): JobClient {
  return createJobClient({
    // A public job has no secret that a lying endpoint could give away, and the contract checks the rest.
    client: { ...client, agreement: 1 },
    relays,
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy: parseTrustPolicy({ version: 1, allow: order.terms.providers.map((provider) => ({ provider })) }),
    fromBlock: blockNumber,
    ...(logger && { logger }),
    ...options,
  });
}

function createContract(context: KeeperContext, { parts }: OrderProgram, latest: number): RequesterContract {
  const { jobOrders, orderId, order, account, provider } = context;
  return {
    address: jobOrders,
    noncePrefix: getNoncePrefix(orderId, account),
    announce(request) {
      const call = encodeOrderCall(jobOrders, { functionName: "announce", args: [order, provider, request] });
      return sendKeeperCall(context, { ...call, step: "announce", validUntil: Math.min(latest, request.expiry) });
    },
    open(request, { spares, offers }) {
      const args = [order, provider, parts, request, spares, offers] as const;
      const call = encodeOrderCall(jobOrders, { functionName: "open", args });
      return sendKeeperCall(context, { ...call, step: "open", validUntil: Math.min(latest, request.expiry) });
    },
  };
}

/** Checks that the keeper's balance covers the order's stake, or throws `ORDER_FUNDS_MISSING`. */
export async function requireStake({ client, jobOrders, account, order }: KeeperContext): Promise<void> {
  const { token } = order.terms;
  const balance = await getOrderBalance(client, { jobOrders, token, account });
  const required = getOrderStake(order.terms);
  if (balance >= required) return;

  throw new RetryableError(
    "ORDER_FUNDS_MISSING",
    `Opening this order's job takes a stake of ${describeAmount(client, required, token)}, ` +
      `and the keeper has ${describeAmount(client, balance, token)}. ` +
      `Nothing was paid. To add to it: quorate order deposit AMOUNT --for ${account} --token ${token}`,
    { details: { token, account, balance: String(balance), required: String(required) } },
  );
}
