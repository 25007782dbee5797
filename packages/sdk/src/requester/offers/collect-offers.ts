import { type Hex, type Request, RetryableError } from "@quorate/core";
import { getAccount } from "../../actions/get-account.ts";
import { getFunds } from "../../actions/get-funds.ts";
import { getBlockHead } from "../../internal/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { getMaxEscrow } from "../request/build-request.ts";
import { describeClockSkew } from "../request/clock-skew.ts";
import { compareTerms, describeChange, type TermsAnswer, type TermsChange } from "../request/compare-terms.ts";
import { assertNotCanceled } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { estimateChainTime, getSharedHead } from "../tracking/shared-reads.ts";
import { judgeReceived, type OpenedOffer, type ReceivedOffer, readOffer } from "./examine-offer.ts";
import { filterTrusted, type KnownProvider, listProviders } from "./list-providers.ts";
import { isRenewed } from "./newest-offers.ts";
import { OfferInbox } from "./offer-inbox.ts";

/** Options of {@link collectOffers}. */
export type CollectOffersOptions = {
  /** Ends the iteration. */
  readonly signal?: AbortSignal;
  /** Ends the iteration after this many milliseconds. Default: when the request expires. */
  readonly timeoutMs?: number;
};

/**
 * Yields a job's offers as they arrive on any relay, decrypted, verified and judged. It ends when the request expires,
 * the timeout passes, or the signal aborts. Expired offers, and those that their sender has already renewed, are left
 * out. Known providers come first.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_CANCELED`; RetryableError `NODE_UNREACHABLE`.
 */
export async function* collectOffers(
  context: RequesterContext,
  jobId: Hex,
  options: CollectOffersOptions = {},
): AsyncGenerator<ReceivedOffer, void, undefined> {
  const record = await requireRecord(context, jobId);
  assertNotCanceled(record);

  const controller = new AbortController();
  const stop = (): void => controller.abort();
  options.signal?.addEventListener("abort", stop, { once: true });
  if (options.signal?.aborted) stop();
  const head = await getSharedHead(context);
  const leftMs = Math.max(0, (record.request.expiry - head.timestamp) * 1000);
  // setTimeout takes at most 2^31 - 1 milliseconds.
  const timer = setTimeout(stop, Math.min(leftMs, options.timeoutMs ?? Number.POSITIVE_INFINITY, 2 ** 31 - 1));

  const inbox = new OfferInbox(context, jobId);
  const valid: Omit<OpenedOffer, "kind">[] = [];
  const isOutdated = (opened: OpenedOffer): boolean =>
    opened.offer.expiry <= estimateChainTime(context) || isRenewed(opened, valid);

  try {
    for await (const envelope of inbox.read(controller.signal)) {
      const opened = await readOffer(context, record, envelope);
      if (opened.kind === "opened" && isOutdated(opened)) continue;

      const received = opened.kind === "unusable" ? opened : await judgeReceived(context, record, opened);
      inbox.record(received);
      if (received.kind === "offer" && received.faults.length === 0) valid.push(received);

      context.logger.info("offers.received", {
        jobId,
        sender: envelope.sender,
        accepted: received.kind === "offer" && received.judgement.accepted,
      });
      yield received;
    }
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", stop);
    controller.abort();
  }
}

/** Why there are no offers, or too few. */
export type OfferDiagnosis = {
  /** A stable, machine-readable code. */
  readonly code:
    | "NO_RELAY_REACHABLE"
    | "CLOCK_WRONG"
    | "NO_PROFILES"
    | "NO_PROVIDER_ONLINE"
    | "NO_ENGINE"
    | "PRICE_TOO_LOW"
    | "TERMS_NOT_TAKEN"
    | "BOND_NOT_COVERED"
    | "REQUESTER_CANNOT_FUND"
    | "REQUEST_EXPIRED"
    | "ALL_OFFERS_REFUSED"
    | "NO_ANSWER_YET";
  /** What is wrong and what to do. */
  readonly message: string;
};

/** Options of `diagnoseOffers`. */
export type DiagnoseOffersOptions = {
  /** Aborts the lookups. */
  readonly signal?: AbortSignal;
  /** Formats an amount. Default: base units. */
  readonly format?: (amount: bigint) => string;
  /** Describes a setting that has to change. Default: {@link describeChange}. */
  readonly describe?: (change: TermsChange) => string;
};

/**
 * Explains why a request gets too few offers. It returns at least one cause, the most certain first.
 */
export async function diagnoseOffers(
  context: RequesterContext,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  {
    signal,
    format = (amount) => `${amount} base units`,
    describe = (change) => describeChange(change, format),
  }: DiagnoseOffersOptions = {},
): Promise<readonly OfferDiagnosis[]> {
  const { request, requirements } = await requireRecord(context, jobId);
  const { free, wallet } = await getFunds(context.client, { token: request.token, account: request.requester });
  const funds = { available: free + wallet, needed: getMaxEscrow(request) };

  const found: OfferDiagnosis[] = [];
  const add = (code: OfferDiagnosis["code"], message: string): void => {
    found.push({ code, message });
  };
  const head = await getBlockHead(context.client);
  if (head.timestamp >= request.expiry) {
    add("REQUEST_EXPIRED", "The request has expired, so providers won't answer it any more. Request again.");
  }
  if (funds.available < funds.needed) {
    add(
      "REQUESTER_CANNOT_FUND",
      `The job can need ${format(funds.needed)} and the account has ${format(funds.available)}. ` +
        "Providers ignore requests that can't be paid for. Deposit more, or ask for less.",
    );
  }
  const offers = received.filter((item) => item.kind === "offer");
  const refused = offers.filter(({ judgement }) => !judgement.accepted);
  if (offers.length > 0 && refused.length === offers.length) {
    const reasons = [...new Set(refused.flatMap(({ judgement }) => judgement.reasons))].join("; ");
    add("ALL_OFFERS_REFUSED", `${offers.length} offers arrived, but your trust policy refused them all: ${reasons}.`);
  }
  let known: readonly KnownProvider[];
  try {
    known = await listProviders(context.relays, { clock: context.clock, ...(signal === undefined ? {} : { signal }) });
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof RetryableError)) throw error;
    add(
      "NO_RELAY_REACHABLE",
      `None of ${context.relays.urls.length} relays can be reached, so no offer can arrive. ` +
        "Check the connection, or add relays.",
    );
    return found;
  }
  const clock = describeClockSkew(context.relays);
  if (clock !== undefined) {
    // With a wrong clock, messages arrive but are dropped for their timestamps.
    add("CLOCK_WRONG", clock);
    return found;
  }
  const online = filterTrusted(known, context.policy).filter(({ isOnline }) => isOnline);
  const { engine } = requirements;
  // The package size is no longer known, but it's the smallest part of a price.
  const comparison = compareTerms(online, { wishes: request, requirements, packageBytes: 0 });
  const { takers, others, needed, changes } = comparison;
  const codes = others.map(({ objections }) => objections.map(({ code }) => code));
  if (known.length === 0) {
    add("NO_PROFILES", "The relays don't know any providers. Use relays that providers listen on.");
  } else if (online.length === 0) {
    add(
      "NO_PROVIDER_ONLINE",
      `The relays know ${known.length} providers, and none of them that you could choose is online now. ` +
        "Wait, or use other relays.",
    );
  } else if (codes.filter((own) => own.includes("ENGINE_NOT_OFFERED")).length === online.length) {
    add(
      "NO_ENGINE",
      `${online.length} providers are online, and none runs ${engine.name} ${engine.version}. ` +
        "Use an engine and version that providers offer.",
    );
  } else if (takers.length < needed) {
    const isPrice = codes.flat().every((code) => code === "PRICE_ABOVE_CEILING" || code === "GAS_NOT_COVERED");
    const todo =
      changes.length === 0
        ? comparison.reasons.join("; ")
        : `Request again with ${changes.map(describe).join(" and ")}`;
    add(
      isPrice ? "PRICE_TOO_LOW" : "TERMS_NOT_TAKEN",
      isPrice
        ? `You pay at most ${format(request.priceCeiling)}, ` +
            `and ${others.length} of ${online.length} providers ask more. ${todo}.`
        : `${others.length} of ${online.length} providers that are online don't take this job. ${todo}.`,
    );
  }
  if (found.length > 0) return found;
  const fitting = takers.length;
  const able = await countFunded(context, request, takers.slice(0, MAX_BALANCE_READS));
  if (able < Math.min(request.seats, fitting)) {
    add(
      "BOND_NOT_COVERED",
      `${fitting} providers that fit are online, ` +
        `and ${able} of them can lock the bond of ${format(request.bond)} now. ` +
        "Wait until their other jobs end, or ask for a lower bond.",
    );
  } else {
    add(
      "NO_ANSWER_YET",
      `${fitting} providers that fit are online and have not answered, or not enough of them. Wait. ` +
        "They answer only some requests of one account at a time: open your other jobs first.",
    );
  }
  return found;
}

/** The maximum number of providers whose balance is read for a diagnosis. */
const MAX_BALANCE_READS = 32;

async function countFunded(
  { client }: RequesterContext,
  { token, bond }: Request,
  takers: readonly TermsAnswer[],
): Promise<number> {
  const accounts = await Promise.all(
    takers.map(({ provider }) => getAccount(client, { token, account: provider.profile.provider })),
  );
  return accounts.filter(({ free }) => free >= bond).length;
}
