import {
  escrowOf,
  FatalError,
  isQuorateError,
  type PlaceRole,
  type QuorateError,
  RetryableError,
  readPackageRoot,
  termsOf,
} from "@quorate/core/internal";
import type { Hex } from "viem";
import { getJob } from "../../../chain/actions/get-job.ts";
import { encodeOpenJob } from "../../../chain/actions/open-job.ts";
import { type Funding, type Payment, payAndSend } from "../../../chain/actions/paying/pay-and-send.ts";
import { findReceipt } from "../../../chain/sending/find-receipt.ts";
import { resolvePending } from "../../../chain/sending/resolve-pending.ts";
import { findRevertReason } from "../../../chain/sending/revert-reason.ts";
import { type JournaledSender, withProgress } from "../../../chain/sending/send-journal.ts";
import { replacedInWallet } from "../../../chain/wallets/await-wallet.ts";
import { listObjections } from "../../../market/trust/search-panel.ts";
import type { Selection } from "../../../market/trust/select-offers.ts";
import type { RequesterContext } from "../context.ts";
import { checkPanel, type Panel } from "../offers/check-panel.ts";
import type { JobRecord, SentTransaction, StoredSelection } from "../storage/record.ts";
import { assertNotCanceled, updateRecord, updateRecords } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { sealKeyWraps } from "./seal-key-wraps.ts";

/** Options of {@link openSelectedJob}. */
export type OpenSelectedJobOptions = {
  /** Stops between steps. It doesn't cancel what was sent, and the next call resumes from there. */
  readonly signal?: AbortSignal;
  /**
   * How a shortfall is deposited: by `permit` in the same transaction, by a `deposit` before it, or not at all
   * (`none`). The default, `auto`, uses a call batch (EIP-5792) if the wallet supports it, or else a permit if the
   * token and wallet support that.
   */
  readonly funding?: Funding;
  /** How long to wait for each receipt, in milliseconds. Default: at least 180,000. */
  readonly timeoutMs?: number;
  /**
   * If the wallet never reported whether it sent a transaction, check its history, and set this to confirm that nothing
   * is pending. Default false.
   */
  readonly nothingIsPending?: boolean;
  /**
   * Only waits for earlier transactions, and sends nothing new. If one was canceled or replaced, it throws
   * `TRANSACTION_REPLACED`, and a call without this option then opens the job. Default false.
   */
  readonly onlyLook?: boolean;
  /**
   * Asks the wallet to resend a pending transaction with the same nonce and a higher fee. Local accounts do this
   * automatically. Default false.
   */
  readonly raiseFee?: boolean;
};

/** A job that is open. */
export type OpenedJob = {
  readonly jobId: Hex;
  /** The transaction that opened it, if it was sent from this store. */
  readonly hash?: Hex;
  /** In base units. */
  readonly escrow: bigint;
  /** Whether it was already open, or an earlier transaction was found. */
  readonly resumed: boolean;
};

/**
 * Opens a job with the selected panel. It checks the chain before sending, journals every transaction before its
 * broadcast, and resumes an earlier call, so a job is paid for only once, even after a crash.
 *
 * @param selection Default: the stored panel.
 * @throws FatalError `JOB_CANCELED`, `SELECTION_INCOMPLETE`, `SELECTION_MISSING`,
 *   `OFFERS_REFUSED` (select again), `OFFER_DOUBTFUL` (a
 *   signer isn't proven, so select again without that offer), and the errors of `openJob` and `deposit`; RetryableError
 *   `TRANSACTION_UNKNOWN`, `PACKAGE_NOT_ON_RELAYS`, `FUNDS_MISSING`.
 */
export async function openSelectedJob(
  context: RequesterContext,
  jobId: Hex,
  selection?: Selection,
  options: OpenSelectedJobOptions = {},
): Promise<OpenedJob> {
  const record = await requireRecord(context, jobId);
  options.signal?.throwIfAborted();

  const earlier = await resumeEarlierOpen(context, record, options);
  if (earlier !== undefined) return earlier;
  if (options.onlyLook === true) throw await explainNoEffect(context, await requireRecord(context, jobId));

  try {
    return await sendOpenTransaction(context, await requireRecord(context, jobId), selection, options);
  } catch (error) {
    // Another user of this key store, or this process before a crash, already opened and paid for the job. Or the
    // wallet sped up the transaction while nobody was watching.
    const mayBeOpen = isQuorateError(error, "JOB_ALREADY_OPENED") || isQuorateError(error, "TRANSACTION_REPLACED");
    if (!mayBeOpen || (await getJob(context.client, { jobId })).phase === "none") throw error;
    return { jobId, escrow: storedEscrow(await requireRecord(context, jobId)), resumed: true };
  }
}

/** Opens a job that has no pending or successful transaction. */
async function sendOpenTransaction(
  context: RequesterContext,
  before: JobRecord,
  selection: Selection | undefined,
  options: OpenSelectedJobOptions,
): Promise<OpenedJob> {
  const { jobId } = before;
  const payment = await prepareOpening(context, before, selection, options.signal);

  const { contract } = context;
  if (contract !== undefined) {
    const record = await requireRecord(context, jobId);
    const { hash } = await contract.open(before.request, record.selection as StoredSelection, options.signal);
    return { jobId, hash, escrow: payment.needed, resumed: false };
  }

  const sender = createSender(context, [jobId], options);
  const { hash } = await payAndSend(sender, "open", { ...payment, funding: options.funding });
  return { jobId, hash, escrow: payment.needed, resumed: false };
}

/**
 * Checks and stores a job's panel, and encodes the call that opens it.
 *
 * @param selection Default: the stored panel.
 */
export async function prepareOpening(
  context: RequesterContext,
  before: JobRecord,
  selection: Selection | undefined,
  signal: AbortSignal | undefined,
): Promise<Payment> {
  assertNotCanceled(before);

  await checkPanel(context, before, getPanel(before, selection));
  const record = await storeSelection(context, before, selection);
  const panel = record.selection as StoredSelection;
  await requirePackage(context, record, signal);
  assertNotCanceled(await requireRecord(context, record.jobId));
  signal?.throwIfAborted();

  const { request } = record;
  return {
    token: request.token,
    needed: storedEscrow(record),
    call: encodeOpenJob({ market: context.client.market, request, spares: panel.spares, offers: panel.offers }),
  };
}

/** The error for an earlier transaction that didn't open the job. */
async function explainNoEffect(
  { client }: RequesterContext,
  { jobId, transactions }: JobRecord,
): Promise<QuorateError> {
  const last = transactions.at(-1);
  if (last === undefined) {
    return new FatalError("JOB_NOT_OPEN", `Job ${jobId} hasn't started yet. Open it with its providers.`);
  }

  const receipt = await findReceipt(client, last.hash);
  if (receipt === undefined) return replacedInWallet(last.hash);
  return await findRevertReason(client, receipt, undefined, undefined);
}

/** Whether the job is open already, or an earlier transaction may still open it. */
async function resumeEarlierOpen(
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
  assertNotCanceled(record);

  const found = await resolvePending(createSender(context, [jobId], options), "open");
  return found === undefined ? undefined : opened(found.hash);
}

/** A sender that journals to each job's record. Several records must already list the same transactions. */
export function createSender(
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
      for (const id of jobIds) {
        const record = await requireRecord(context, id);
        if (record.tagged === undefined) continue;

        const { requireNoRival } = await import("./require-no-rival.ts");
        await requireNoRival(context, record, progress, options.signal);
      }

      await updateRecords(context, jobIds, (record) => {
        // A transaction is journaled before its broadcast, so this is the last chance to stop it.
        assertNotCanceled(record);
        return withProgress(record, progress);
      });
    },
  };
}

/** What a selected panel puts in escrow. */
export function getPanelEscrow(request: JobRecord["request"], { chosen, spares }: Selection): bigint {
  const offers = chosen.map(({ offer }) => offer);
  return escrowOf(termsOf(request, spares, offers));
}

/** What the stored panel puts in escrow. */
export function storedEscrow({ request, selection }: JobRecord): bigint {
  return selection === undefined ? 0n : escrowOf(termsOf(request, selection.spares, selection.offers));
}

function getPanel(record: JobRecord, selection: Selection | undefined): Panel {
  if (selection === undefined) {
    if (record.selection !== undefined) return record.selection;
    throw new FatalError(
      "SELECTION_MISSING",
      `You haven't selected providers for job ${record.jobId} yet. ` +
        "Collect offers, select, and open with the selection.",
    );
  }
  if (!selection.complete) {
    throw new FatalError("SELECTION_INCOMPLETE", `The job cannot be opened yet: ${selection.missing.join("; ")}.`);
  }

  const places = selection.chosen.map(({ offer, panelRule }) => ({ provider: offer.provider, panelRule }));
  const [objection] = listObjections(places, { ...record.request, spares: selection.spares });
  if (objection !== undefined)
    throw new FatalError("OFFERS_REFUSED", `${objection.message}. You haven't paid. Select another panel.`);

  return { spares: selection.spares, offers: selection.chosen.map(({ offer }) => offer) };
}

/**
 * Stores the panel with its key wraps before anything is sent. Encryption is randomized, and a retry should send the
 * same call.
 */
async function storeSelection(
  context: RequesterContext,
  record: JobRecord,
  selection: Selection | undefined,
): Promise<JobRecord> {
  if (selection === undefined) return record;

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

  return updateRecord(context, record.jobId, (current) => ({
    ...current,
    selection: {
      spares: selection.spares,
      offers,
      reasons: selection.chosen.map(({ role, reasons }): { role: PlaceRole; reasons: readonly string[] } => ({
        role,
        reasons,
      })),
    },
  }));
}

/** How many blocks to look up on the relays concurrently. */
const CHECK_CONCURRENCY = 6;

/** If nobody can fetch the package, providers report that, and the requester still pays the no-result fee. */
async function requirePackage({ relays }: RequesterContext, record: JobRecord, signal?: AbortSignal): Promise<void> {
  const options = signal === undefined ? {} : { signal };
  const check = (cid: string) => relays.checkBlock?.(cid, options) ?? relays.getBlock(cid, options);

  try {
    const { leaves } = readPackageRoot(record.request.packageHash, await relays.getBlock(record.packageCid, options));
    for (let at = 0; at < leaves.length; at += CHECK_CONCURRENCY) {
      await Promise.all(leaves.slice(at, at + CHECK_CONCURRENCY).map(check));
    }
  } catch (cause) {
    signal?.throwIfAborted();
    const remedy = isQuorateError(cause, "BLOCK_NOT_FOUND")
      ? "Request the job again, which uploads them again"
      : "Try again when your relays are back, or request a new job";
    throw new RetryableError(
      "PACKAGE_NOT_ON_RELAYS",
      `Your relays don't have all of the program and data of job ${record.jobId}, so no provider could run it. ` +
        `You haven't paid. ${remedy}.`,
      { cause, details: { cid: record.packageCid } },
    );
  }
}
