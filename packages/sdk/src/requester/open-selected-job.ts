import {
  escrowOf,
  FatalError,
  isQuorateError,
  type PlaceRole,
  type QuorateError,
  RetryableError,
  readPackageRoot,
  type SignedOffer,
  termsOf,
} from "@quorate/core";
import type { Hex } from "viem";
import { checkOffers } from "../actions/check-offers.ts";
import { getJob } from "../actions/get-job.ts";
import { encodeOpenJob } from "../actions/open-job.ts";
import { replacedInWallet } from "../internal/await-wallet.ts";
import { findReceipt } from "../internal/find-receipt.ts";
import { finishSent } from "../internal/finish-sent.ts";
import { type Funding, type PayIn, payAndSend } from "../internal/pay-and-send.ts";
import { revertOf } from "../internal/revert-of.ts";
import { type JournaledSender, withProgress } from "../internal/send-journal.ts";
import { doubtAbout, offerFaultReason } from "../trust/judge-offer.ts";
import type { Selection } from "../trust/select-offers.ts";
import type { RequesterContext } from "./context.ts";
import { backingOf, readFaults } from "./examine-offer.ts";
import { requireRecord } from "./find-again.ts";
import type { JobRecord, SentTransaction, StoredSelection } from "./record.ts";
import { sealKeyWraps } from "./seal-key-wraps.ts";

/** Options of {@link openSelectedJob}. */
export type OpenSelectedJobOptions = {
  /** Stops between steps; what was sent stays sent, and the next call goes on from there. */
  readonly signal?: AbortSignal;
  /**
   * How a missing balance is paid in: `permit` in the transaction that opens, `deposit` before it, `none` not at all. `auto`,
   * the default: with the opening in one batch where the wallet can (EIP-5792), else by permit where token and wallet can.
   */
  readonly funding?: Funding;
  /** For each receipt, milliseconds. Default 180,000. */
  readonly timeoutMs?: number;
  /**
   * Set after looking at the wallet's history, when a wallet never answered whether it sent: says that nothing is pending.
   * Default false.
   */
  readonly nothingIsPending?: boolean;
  /**
   * Waits for what was sent before and sends nothing new. Default false. When an earlier transaction was cancelled or replaced, that is
   * said with `TRANSACTION_REPLACED`; a call without this option then opens the job.
   */
  readonly onlyLook?: boolean;
  /**
   * Asks the wallet to send what still waits for a block again, with a higher fee and the same number. Default false. A local account
   * does so by itself.
   */
  readonly raiseFee?: boolean;
};

/** A job that is open. */
export type OpenedJob = {
  readonly jobId: Hex;
  /** Transaction that opened it, when this store sent it. */
  readonly hash?: Hex;
  /** Base units. */
  readonly escrow: bigint;
  /** True when it was open already, or an earlier transaction was found again. */
  readonly resumed: boolean;
};

/**
 * Opens a job with the selected panel. Looks at the chain before it sends anything, stores every transaction before its
 * broadcast, and goes on from whatever an earlier call left: a job is paid once, wherever a process dies.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @param selection The panel; the stored one when absent.
 * @param options Signal, funding, time limit.
 * @throws FatalError `SELECTION_INCOMPLETE`, `SELECTION_MISSING`, `OFFERS_REFUSED` (select again), `OFFER_DOUBTFUL` (who
 * signed may not see the package; select again without them), and everything that
 * `openJob` and `deposit` throw; RetryableError `TRANSACTION_UNKNOWN`, `PACKAGE_NOT_ON_RELAYS`, `FUNDS_MISSING`
 */
export async function openSelectedJob(
  context: RequesterContext,
  jobId: Hex,
  selection?: Selection,
  options: OpenSelectedJobOptions = {},
): Promise<OpenedJob> {
  const record = await requireRecord(context, jobId);
  options.signal?.throwIfAborted();
  const earlier = await finishEarlier(context, record, options);
  if (earlier !== undefined) return earlier;
  if (options.onlyLook === true) throw await withoutEffect(context, await requireRecord(context, jobId));
  try {
    return await openAnew(context, await requireRecord(context, jobId), selection, options);
  } catch (error) {
    // Somebody with the same key store, or this process before it died, was faster: the job is open, and paid once. Or a wallet
    // sent it again with a higher fee while nobody looked.
    const mayBeOpen = isQuorateError(error, "JOB_ALREADY_OPENED") || isQuorateError(error, "TRANSACTION_REPLACED");
    if (!mayBeOpen || (await getJob(context.client, { jobId })).phase === "none") throw error;
    return { jobId, escrow: storedEscrow(await requireRecord(context, jobId)), resumed: true };
  }
}

/** Opens a job that nothing was sent for yet, or nothing that has an effect. */
async function openAnew(
  context: RequesterContext,
  before: JobRecord,
  selection: Selection | undefined,
  options: OpenSelectedJobOptions,
): Promise<OpenedJob> {
  const { jobId } = before;
  const payment = await prepareOpening(context, before, selection, options.signal);
  const { hash } = await payAndSend(senderOf(context, [jobId], options), "open", {
    ...payment,
    funding: options.funding,
  });
  return { jobId, hash, escrow: payment.needed, resumed: false };
}

/**
 * Checks and stores the panel of a job, and makes the call that opens it.
 *
 * @param context The requester's context.
 * @param before Record of the job.
 * @param selection The panel; the stored one when absent.
 * @param signal Stops between steps.
 */
export async function prepareOpening(
  context: RequesterContext,
  before: JobRecord,
  selection: Selection | undefined,
  signal: AbortSignal | undefined,
): Promise<PayIn> {
  const offers = selection?.chosen.map(({ offer }) => offer) ?? before.selection?.offers ?? [];
  await requireBacking(context, before, offers);
  const record = await storeSelection(context, before, selection);
  const panel = record.selection as StoredSelection;
  await requirePackage(context, record, signal);
  await requireGoodOffers(context, record, panel);
  signal?.throwIfAborted();

  const { request } = record;
  return {
    token: request.token,
    needed: storedEscrow(record),
    call: encodeOpenJob({ market: context.client.market, request, spares: panel.spares, offers: panel.offers }),
  };
}

/** Why what was sent for a job did not open it. */
async function withoutEffect({ client }: RequesterContext, { jobId, transactions }: JobRecord): Promise<QuorateError> {
  const last = transactions.at(-1);
  if (last === undefined) {
    return new FatalError("JOB_NOT_OPEN", `Job ${jobId} hasn't started yet. Open it with its providers.`);
  }
  const receipt = await findReceipt(client, last.hash);
  return receipt === undefined ? replacedInWallet(last.hash) : await revertOf(client, receipt, undefined, undefined);
}

/** Whether the job is open already, or an earlier transaction may still open it. */
async function finishEarlier(
  context: RequesterContext,
  record: JobRecord,
  options: OpenSelectedJobOptions,
): Promise<OpenedJob | undefined> {
  const { client } = context;
  const { jobId } = record;
  const opened = async (hash: Hex | undefined): Promise<OpenedJob> => ({
    jobId,
    ...(hash === undefined ? {} : { hash }),
    escrow: storedEscrow(record),
    resumed: true,
  });
  const sent = record.transactions.findLast(({ purpose }) => purpose === "open");
  if ((await getJob(client, { jobId })).phase !== "none") return opened(sent?.hash);

  const found = await finishSent(senderOf(context, [jobId], options), "open");
  return found === undefined ? undefined : opened(found.hash);
}

/**
 * Sends for jobs: the record of each keeps what was sent.
 *
 * @param context The requester's context.
 * @param jobIds Jobs. If there are several, their records know of the same transactions.
 * @param options Signal, time limit.
 */
export function senderOf(
  context: RequesterContext,
  jobIds: readonly [Hex, ...Hex[]],
  options: OpenSelectedJobOptions,
): JournaledSender<SentTransaction["purpose"]> {
  const [jobId] = jobIds;
  return {
    ...context,
    ...options,
    about: { jobId },
    load: () => requireRecord(context, jobId),
    save: async (progress) => {
      for (const each of jobIds) await context.keyStore.put(withProgress(await requireRecord(context, each), progress));
    },
  };
}

function storedEscrow({ request, selection }: JobRecord): bigint {
  return selection === undefined ? 0n : escrowOf(termsOf(request, selection.spares, selection.offers));
}

/** Fixes the panel with its key wraps, before anything is sent: sealing is random, and a repeated `open` should be the same call. */
async function storeSelection(
  context: RequesterContext,
  record: JobRecord,
  selection: Selection | undefined,
): Promise<JobRecord> {
  if (selection === undefined) {
    if (record.selection !== undefined) return record;
    throw new FatalError(
      "SELECTION_MISSING",
      `You haven't selected providers for job ${record.jobId} yet. Collect offers, select, and open with the selection.`,
    );
  }
  if (!selection.complete) {
    throw new FatalError("SELECTION_INCOMPLETE", `The job cannot be opened yet: ${selection.missing.join("; ")}.`);
  }
  const stored = record.selection;
  const chosen = selection.chosen.map(({ offer }) => offer);
  const isSame =
    stored !== undefined &&
    stored.spares === selection.spares &&
    stored.offers.length === chosen.length &&
    stored.offers.every((offer, place) => offer.signature === chosen[place]?.signature);
  if (isSame) return record;
  const offers = await sealKeyWraps({
    jobId: record.jobId,
    packageKey: record.packageKey,
    offers: chosen,
    domain: context.domain,
  });
  const next: JobRecord = {
    ...record,
    selection: {
      spares: selection.spares,
      offers,
      reasons: selection.chosen.map(({ role, reasons }): { role: PlaceRole; reasons: readonly string[] } => ({
        role,
        reasons,
      })),
    },
  };
  await context.keyStore.put(next);
  return next;
}

/** Who signed an offer can read the package as soon as its key wrap leaves, which a simulation is enough for. */
async function requireBacking(
  context: RequesterContext,
  record: JobRecord,
  offers: readonly SignedOffer[],
): Promise<void> {
  const { policy } = context;
  const judged = await Promise.all(
    offers.map(async (offer) => ({
      offer,
      doubt: doubtAbout(
        policy,
        offer,
        await backingOf(context, record, offer, await readFaults(context, record, offer)),
      ),
    })),
  );
  const bad = judged.filter(({ doubt }) => doubt !== undefined);
  if (bad.length === 0) return;
  throw new FatalError(
    "OFFER_DOUBTFUL",
    `${bad.length} of ${offers.length} offers can't be relied on. ${bad.map(({ offer, doubt }) => `${offer.provider}: ${doubt}`).join("; ")}. Nobody got the package, and you haven't paid. Select again without them.`,
    { details: { providers: bad.map(({ offer }) => offer.provider).join(",") } },
  );
}

/** Blocks that relays are asked about at a time. */
const CHECKS_AT_ONCE = 6;

/** A package that nobody can fetch ends in reports, for call-out fees. */
async function requirePackage({ relays }: RequesterContext, record: JobRecord, signal?: AbortSignal): Promise<void> {
  const options = signal === undefined ? {} : { signal };
  const check = (cid: string) => relays.checkBlock?.(cid, options) ?? relays.getBlock(cid, options);
  try {
    const { leaves } = readPackageRoot(record.request.packageHash, await relays.getBlock(record.packageCid, options));
    for (let at = 0; at < leaves.length; at += CHECKS_AT_ONCE)
      await Promise.all(leaves.slice(at, at + CHECKS_AT_ONCE).map(check));
  } catch (cause) {
    signal?.throwIfAborted();
    const todo = isQuorateError(cause, "BLOCK_NOT_FOUND")
      ? "Request the job again, which uploads them again"
      : "Try again when your relays are back, or request a new job";
    throw new RetryableError(
      "PACKAGE_NOT_ON_RELAYS",
      `Your relays don't have all of the program and data of job ${record.jobId}, so no provider could run it. You haven't paid. ${todo}.`,
      { cause, details: { cid: record.packageCid } },
    );
  }
}

async function requireGoodOffers(
  context: RequesterContext,
  { request }: JobRecord,
  { spares, offers }: StoredSelection,
): Promise<void> {
  const bad = await checkOffers(context.client, { request, spares, offers });
  if (bad.length === 0) return;
  const words = bad.map(
    ({ place, fault }) => `${offers[place]?.provider} (place ${place}): ${offerFaultReason(fault)}`,
  );
  throw new FatalError(
    "OFFERS_REFUSED",
    `The market would refuse ${bad.length} of ${offers.length} offers now. ${words.join("; ")}. You haven't paid. Select again without them.`,
    {
      details: {
        providers: bad.map(({ place }) => offers[place]?.provider ?? "").join(","),
        faults: bad.map(({ fault }) => fault).join(","),
      },
    },
  );
}
