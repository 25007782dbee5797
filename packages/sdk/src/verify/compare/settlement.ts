import { type PlaceRole, Verdict } from "@quorate/core/internal";
import type { Address } from "viem";
import { type Caveat, type Failure, refused, unknown } from "../findings.ts";
import type { Certificate } from "../parse/certificate.ts";
import type { SettlementReading } from "../read/read-settlement.ts";
import type { JobEvents } from "../read/search-events.ts";

/** A provider that took part in a job. */
export type CertificateProvider = {
  readonly provider: Address;
  readonly role: PlaceRole;
  readonly verdict: Verdict;
  /** Whether the reader named it in `knownProviders` or `accepts.providers`. */
  readonly isKnown?: boolean;
};

/** A job's on-chain settlement. */
export type Settlement = {
  /** How many of the `seats` returned this result. */
  readonly agreeing: number;
  readonly seats: number;
  /** Unix seconds. Like `providers`, it's undefined if the RPC endpoints can't tell. */
  readonly settledAt?: number | undefined;
  readonly providers?: readonly CertificateProvider[] | undefined;
  /** Set if `providers` is undefined because the RPC endpoints have dropped that part of the chain's history. */
  readonly isPruned?: true;
  /** False while a reorg could undo it. Undefined if the RPC endpoint can't tell. */
  readonly isFinal?: boolean | undefined;
  /** Whether more than one RPC endpoint confirms it. */
  readonly confirmed: boolean;
};

/** @param known The providers that the reader trusts. */
export function compareSettlement(
  { chainId, request }: Certificate,
  reading: SettlementReading,
  known: readonly Address[],
): Settlement | Failure {
  if (reading.state === "otherChain") return unknown({ code: "otherChain", served: reading.served, chainId });
  if (reading.state !== "settled") return refused({ code: reading.state });

  const { state: _, events, ...settled } = reading;
  if (events === "falseEvidence" || events === "evidenceContradicted") return refused({ code: events });
  if (events === "pruned") return { ...settled, isPruned: true };
  return { ...settled, ...(events && toPanel(events, request.seats, known)) };
}

/** Undefined if enough of the required providers agreed. */
export function findUnmetProviders(
  required: readonly Address[],
  { providers }: Settlement,
  quorum: number,
): Failure | undefined {
  if (providers === undefined) return unknown({ code: "providersUnread" });

  const agreeing = listAgreeing(providers).filter(({ provider }) => isListed(required, provider)).length;
  return agreeing >= quorum ? undefined : refused({ code: "tooFewProviders", agreeing, quorum });
}

/** @param isRequired The reader requires providers, and enough of them agreed. */
export function* listProviderCaveats({ providers, agreeing }: Settlement, isRequired: boolean): Generator<Caveat> {
  if (providers === undefined) return yield { code: "panelUnknown" };

  const known = listAgreeing(providers).filter(({ isKnown }) => isKnown).length;
  if (!isRequired && known < agreeing) yield { code: "providersUnknown", known };
  if (providers.some(({ isKnown, verdict }) => isKnown && (verdict === Verdict.Fault || verdict === Verdict.Dissent)))
    yield { code: "knownDissent" };
}

function toPanel(
  { opened, settled, settledAt }: JobEvents,
  seats: number,
  known: readonly Address[],
): Pick<Settlement, "settledAt" | "providers"> {
  const { places, spares } = opened.args;
  const getRole = (place: number): PlaceRole => {
    if (place < seats) return "seat";
    return place < seats + spares ? "spare" : "shadow";
  };

  return {
    settledAt,
    providers: places.map(({ provider }, place) => ({
      provider,
      role: getRole(place),
      verdict: (settled.args.results[place]?.verdict ?? Verdict.None) as Verdict,
      isKnown: isListed(known, provider),
    })),
  };
}

/** The providers whose answers made the quorum. */
function listAgreeing(providers: readonly CertificateProvider[]): readonly CertificateProvider[] {
  return providers.filter(({ role, verdict }) => role !== "shadow" && verdict === Verdict.Aligned);
}

function isListed(accounts: readonly Address[], account: Address): boolean {
  return accounts.some((each) => each.toLowerCase() === account.toLowerCase());
}
