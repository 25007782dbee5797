// The one rule by which a newcomer earns a track record, for requesters and providers alike.
import { type Address, type Hex, nameKey, Outcome, Verdict } from "@quorate/core/internal";

/** How many credited jobs prove a newcomer, unless a trust policy asks for another number. */
export const PROVING_JOBS: number = 3;

/** Whom the judge of a track record already knows, by lowercase address. */
export type KnownAccounts = {
  /** Each known provider's organization. */
  readonly organizations: ReadonlyMap<string, string>;
  readonly requesters: ReadonlySet<string>;
};

/** The part of a job's facts that track records are made from. */
export type RecordedJob = {
  readonly jobId: Hex;
  readonly request: { readonly requester: Address };
  readonly terms: {
    readonly seats: number;
    readonly spares: number;
    readonly quorum: number;
    readonly places: readonly { readonly provider: Address }[];
  };
  readonly settled?:
    | { readonly outcome: number | undefined; readonly results: readonly { readonly verdict: Verdict }[] }
    | undefined;
};

/** A known provider is also a known requester. */
export function getKnownAccounts(
  providers: readonly { readonly provider: Address; readonly organization?: string | undefined }[],
  requesters: readonly Address[],
): KnownAccounts {
  const organizations = new Map(
    providers.map(({ provider, organization }) => [provider.toLowerCase(), nameKey(organization ?? provider)]),
  );
  const accounts = requesters.map((account) => account.toLowerCase());
  return { organizations, requesters: new Set([...organizations.keys(), ...accounts]) };
}

/**
 * Finds the newcomer that a job credits. A known requester must have paid, and known organizations must have formed the
 * quorum by themselves, so a stranger earns nothing by hiring its own accounts. One run could feed several accounts, so
 * only the last matching newcomer is credited. That's where a welcomed one sits.
 *
 * @returns Its lowercase address.
 */
export function findCreditedNewcomer(
  { request, terms, settled }: RecordedJob,
  known: KnownAccounts,
): Address | undefined {
  // A failure can be guessed without running the program.
  if (settled?.outcome !== Outcome.Ok || !known.requesters.has(request.requester.toLowerCase())) return undefined;

  const aligned = terms.places
    .map(({ provider }, place) => ({ provider: provider.toLowerCase() as Address, place }))
    .filter(({ place }) => settled.results[place]?.verdict === Verdict.Aligned);

  const voters = aligned.filter(({ place }) => place < terms.seats + terms.spares);
  const organizations = new Set(voters.flatMap(({ provider }) => known.organizations.get(provider) ?? []));
  if (organizations.size < terms.quorum) return undefined;

  return aligned.findLast(({ provider }) => !known.organizations.has(provider))?.provider;
}
