import { type Address, type Hex, type Request, type Requirements, RetryableError } from "@quorate/core/internal";
import { getAccount } from "../../../chain/actions/get-account.ts";
import { getFunds } from "../../../chain/actions/get-funds.ts";
import { getBlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { getMaxEscrow } from "../request/build-request.ts";
import { describeClockSkew } from "../request/clock-skew.ts";
import {
  compareTerms,
  describeChange,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "../request/compare-terms.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { describeRefusals } from "./describe-shortage.ts";
import { describeUnready } from "./describe-unready.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import { getCandidates, hasAddress } from "./gather-offers.ts";
import { filterTrusted, type KnownProvider, listProviders } from "./list-providers.ts";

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
  const found = [...(await diagnoseRequest(context, request, format)), ...diagnoseRefusals(received)];

  let known: readonly KnownProvider[];
  try {
    known = await listProviders(context.relays, { clock: context.clock, ...(signal && { signal }) });
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof RetryableError)) throw error;

    const message =
      `None of ${context.relays.urls.length} relays can be reached, so no offer can arrive. ` +
      "Check the connection, or add relays.";
    return [...found, { code: "NO_RELAY_REACHABLE", message }];
  }

  // With a wrong clock, messages arrive but are dropped for their timestamps.
  const skew = describeClockSkew(context.relays);
  if (skew !== undefined) return [...found, { code: "CLOCK_WRONG", message: skew }];

  const trusted = filterTrusted(known, context.trustPolicy);
  const online = trusted.filter(({ isOnline }) => isOnline);
  // The package size is no longer known, but it's the smallest part of a price.
  const job = { wishes: request, requirements, packageBytes: 0, isOrdered: context.contract !== undefined };
  const comparison = compareTerms(online, job);
  const mismatch =
    diagnoseProviders(known.length, comparison, requirements) ?? diagnoseTerms(comparison, request, format, describe);
  const absence = diagnoseAbsence(trusted, comparison, request);
  // The absence says the same, with the causes.
  if (mismatch !== undefined && mismatch.code !== absence?.code) found.push(mismatch);
  if (absence !== undefined) found.push(absence);

  const offered = getCandidates(received);
  const distrusted = listRefusedRecords(context, received, offered);
  const answered = [...offered, ...distrusted.keys()];
  const silent = comparison.takers.filter(({ provider }) => !hasAddress(answered, provider.profile.provider));
  const refusals = describeRefusals(
    silent.map(({ provider }) => provider),
    jobId,
  );
  const records = [...distrusted.values()].slice(0, MAX_NAMED_RECORDS);
  if (refusals !== undefined || (records.length > 0 && (found.length > 0 || silent.length === 0)))
    found.push({
      code: "NO_ANSWER_YET",
      message: [...records, ...(refusals === undefined ? [] : [refusals])].join(" "),
    });
  if (found.length > 0) return found;

  const silence = await diagnoseSilence(context, request, comparison.takers, silent, format);
  const cause = { ...silence, message: [...records, silence.message].join(" ") };

  // On other terms, somebody else could stand in.
  const wishes = { ...request, seats: Math.max(1, request.seats - offered.length) };
  const declining = comparison.others.map(({ provider }) => provider);
  const { changes } = compareTerms(declining, { wishes, requirements, packageBytes: 0 });
  if (changes.length === 0) return [cause];

  return [{ ...cause, message: `${cause.message} Others would take it with ${changes.map(describe).join(" and ")}.` }];
}

/** Names the trusted providers that are offline or not ready, if the job lacks them. */
function diagnoseAbsence(
  trusted: readonly KnownProvider[],
  { takers, others }: TermsComparison,
  { seats }: Request,
): OfferDiagnosis | undefined {
  const causes = describeUnready(trusted);
  if (causes === undefined || takers.length >= seats) return undefined;

  const message =
    `${takers.length + others.length} providers that you could choose are online, and the job needs ${seats}. ` +
    `${causes} Tell their operators, or trust more providers.`;
  return { code: "NO_PROVIDER_ONLINE", message };
}

type FormatAmount = (amount: bigint) => string;

/** Why providers would ignore the request, whatever their terms. */
async function diagnoseRequest(
  { client }: RequesterContext,
  request: Request,
  format: FormatAmount,
): Promise<OfferDiagnosis[]> {
  const { free, wallet } = await getFunds(client, { token: request.token, account: request.requester });
  const head = await getBlockHead(client);

  const found: OfferDiagnosis[] = [];
  if (head.timestamp >= request.expiry) {
    found.push({
      code: "REQUEST_EXPIRED",
      message: "The request has expired, so providers won't answer it any more. Request again.",
    });
  }

  const available = free + wallet;
  const needed = getMaxEscrow(request);
  if (available < needed) {
    found.push({
      code: "REQUESTER_CANNOT_FUND",
      message:
        `The job can need ${format(needed)} and the account has ${format(available)}. ` +
        "Providers ignore requests that can't be paid for. Deposit more, or ask for less.",
    });
  }
  return found;
}

function diagnoseRefusals(received: readonly ReceivedOffer[]): OfferDiagnosis[] {
  const offers = received.filter((item) => item.kind === "offer");
  if (offers.length === 0 || offers.some(({ judgement }) => judgement.accepted)) return [];

  const reasons = [...new Set(offers.flatMap(({ judgement }) => judgement.reasons))].join("; ");
  const message = `${offers.length} offers arrived, but your trust policy refused them all: ${reasons}.`;
  return [{ code: "ALL_OFFERS_REFUSED", message }];
}

const MAX_NAMED_RECORDS = 3;

/** Says for each provider why its track record wasn't enough, unless {@link diagnoseRefusals} has. */
function listRefusedRecords(
  { trustPolicy: policy }: RequesterContext,
  received: readonly ReceivedOffer[],
  accepted: readonly Address[],
): ReadonlyMap<Address, string> {
  const offers = received.filter((item) => item.kind === "offer");
  if (!offers.some(({ judgement }) => judgement.accepted)) return new Map();

  const refused = offers
    .filter(({ newcomerDoubt }) => policy.accept === "history" || newcomerDoubt !== undefined)
    .filter(({ faults, judgement }) => faults.length === 0 && !judgement.accepted && !judgement.onAllowList)
    .filter(({ offer }) => !hasAddress(accepted, offer.provider));
  return new Map(
    refused.map(({ offer: { provider }, judgement }) => [
      provider,
      `Your trust policy refused the offer of ${provider}: ${judgement.reasons.join("; ")}.`,
    ]),
  );
}

/** Why no provider could run the job, at any price. */
function diagnoseProviders(
  known: number,
  { takers, others }: TermsComparison,
  { engine }: Requirements,
): OfferDiagnosis | undefined {
  if (known === 0) {
    return {
      code: "NO_PROFILES",
      message: "The relays don't know any providers. Use relays that providers listen on.",
    };
  }

  const online = takers.length + others.length;
  if (online === 0) {
    const message =
      `The relays know ${known} providers, and none of them that you could choose is online now. ` +
      "Wait, or use other relays.";
    return { code: "NO_PROVIDER_ONLINE", message };
  }

  const withoutEngine = others.filter(({ objections }) => objections.some(({ code }) => code === "ENGINE_NOT_OFFERED"));
  if (withoutEngine.length < online) return undefined;

  const message =
    `${online} providers are online, and none runs ${engine.name} ${engine.version}. ` +
    "Use an engine and version that providers offer.";
  return { code: "NO_ENGINE", message };
}

/** Why too few providers accept the job's terms. */
function diagnoseTerms(
  { takers, others, needed, changes, reasons }: TermsComparison,
  { priceCeiling }: Request,
  format: FormatAmount,
  describe: (change: TermsChange) => string,
): OfferDiagnosis | undefined {
  if (takers.length >= needed) return undefined;

  const share = `${others.length} of ${takers.length + others.length} providers`;
  const remedy =
    changes.length === 0 ? reasons.join("; ") : `Request again with ${changes.map(describe).join(" and ")}`;
  const isAboutPrice = others
    .flatMap(({ objections }) => objections)
    .every(({ code }) => code === "PRICE_ABOVE_CEILING" || code === "GAS_NOT_COVERED");

  if (isAboutPrice) {
    return {
      code: "PRICE_TOO_LOW",
      message: `You pay at most ${format(priceCeiling)}, and ${share} ask more. ${remedy}.`,
    };
  }
  return { code: "TERMS_NOT_TAKEN", message: `${share} that are online don't take this job. ${remedy}.` };
}

/** Why providers whose terms fit haven't offered. */
async function diagnoseSilence(
  context: RequesterContext,
  request: Request,
  takers: readonly TermsAnswer[],
  silent: readonly TermsAnswer[],
  format: FormatAmount,
): Promise<OfferDiagnosis> {
  const funded = await countFunded(context, request, takers.slice(0, MAX_BALANCE_READS));
  if (funded < Math.min(request.seats, takers.length)) {
    const message =
      `${takers.length} providers that fit are online, ` +
      `and ${funded} of them can lock the bond of ${format(request.bond)} now. ` +
      "Wait until their other jobs end, or ask for a lower bond.";
    return { code: "BOND_NOT_COVERED", message };
  }

  if (silent.length === 0) {
    const message = `All ${takers.length} providers that fit have offered. Trust more providers, or ask for fewer seats.`;
    return { code: "NO_ANSWER_YET", message };
  }

  const names = silent.slice(0, request.seats).map(({ provider }) => provider.profile.provider);
  const message =
    `${silent.length} providers that fit were online in the last half hour and have not answered, ` +
    `such as ${names.join(", ")}. They may have stopped since, or be busy. ` +
    "If you have unpaid requests, open or cancel those first.";
  return { code: "NO_ANSWER_YET", message };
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
