import { encryptedBytes, type Manifest, requirementsOf } from "@quorate/core/internal";
import {
  compareTerms,
  type KnownProvider,
  type PlannedJob,
  type TermsChange,
  type TrustPolicy,
} from "@quorate/sdk/internal/steps";
import { type Address, isAddressEqual } from "viem";
import { type ChosenProvider, isStillChosen, type Removals } from "../connection/chosen.ts";

/** The providers that are online and not blocked, and the work they'd be asked to do. */
export type Supply = Omit<PlannedJob, "wishes"> & { readonly providers: readonly KnownProvider[] };

/** A provider that can run a job. */
export type Candidate = {
  readonly provider: Address;
  readonly name: string;
  readonly panelRule?: KnownProvider["panelRule"];
  /** Its price for this job in base units, if it publishes one. */
  readonly price: bigint | undefined;
  /** What has to change before it takes the job. Absent if nothing does. */
  readonly needs?: readonly TermsChange[];
  /** Set if it asks more than the trust policy allows. */
  readonly isOverLimit?: true;
};

/** Who may get a job. */
export type ProviderSelection = {
  /** The providers that the user trusts or chose for this job. They may be offline. */
  readonly agreed: readonly ChosenProvider[];
  /** Founding providers that the user is asked to trust, because too few are agreed. They get nothing until then. */
  readonly proposed: readonly ChosenProvider[];
  /** Those that were chosen for this job, but have been removed or blocked since. */
  readonly dropped: readonly ChosenProvider[];
};

type Listed = { readonly provider: Address };
type Package = { readonly manifest: Manifest; readonly files: ReadonlyMap<string, Uint8Array> };

/** Whether a list names a provider, in any letter case. */
export function hasProvider(list: readonly Listed[], { provider }: Listed): boolean {
  return list.some((entry) => isAddressEqual(entry.provider, provider));
}

/** Describes a package to the providers that could be asked to run it. */
export function getSupply(known: readonly KnownProvider[], { deny }: TrustPolicy, parts: Package): Supply {
  const providers = known.filter(({ isOnline, profile }) => isOnline && !hasProvider(deny, profile));
  return { providers, requirements: requirementsOf(parts.manifest), packageBytes: measurePackage(parts) };
}

function measurePackage(parts: Package): number {
  try {
    return encryptedBytes(parts);
  } catch {
    // It can't be packed. Sending it says why.
    return [...parts.files.values()].reduce((sum, { length }) => sum + length, 0);
  }
}

/** The providers that run the program and accept the token, cheapest first. Those without a price come last. */
export function listCandidates({ providers, ...work }: Supply, options: PlannedJob["wishes"]): readonly Candidate[] {
  return providers
    .flatMap((known): Candidate[] => {
      const { takers, others, changes } = compareTerms([known], { ...work, wishes: options });
      const { price, objections = [] } = takers[0] ?? others[0] ?? {};
      const { provider, body } = known.profile;
      const { panelRule } = known;
      const takesOtherTokens = price === undefined && (body.prices ?? []).length > 0;
      if (takesOtherTokens || objections.some(({ figure }) => figure === undefined)) return [];
      return [
        {
          provider,
          name: body.name,
          price,
          ...(panelRule && { panelRule }),
          ...(objections.length > 0 && { needs: changes }),
        },
      ];
    })
    .sort(({ price: a }, { price: b }) => {
      if (a === undefined) return 1;
      if (b === undefined) return -1;
      return Number(a - b);
    });
}

/**
 * The providers chosen for this job, or else the trusted ones. The founding providers fill a list that is too short,
 * except those that the user has removed.
 */
export function selectProviders(
  { providers }: Pick<Supply, "providers">,
  input: {
    readonly policy: TrustPolicy;
    readonly removals: Removals;
    readonly founders: readonly (Listed & { readonly name: string })[] | undefined;
    readonly chosen: readonly ChosenProvider[] | undefined;
    readonly seats: number;
  },
): ProviderSelection {
  const { policy, removals, founders = [], chosen, seats } = input;
  const strangers = (policy.accept === "anyone" ? providers : [])
    .filter(({ profile }) => !hasProvider(policy.allow, profile))
    .map(({ profile }) => ({ provider: profile.provider, organization: profile.body.name }));
  const kept = chosen?.filter((entry) => isStillChosen(entry, policy, removals));
  const agreed = (kept ?? [...policy.allow, ...strangers]).filter((entry) => !hasProvider(policy.deny, entry));
  const dropped = (chosen ?? []).filter((entry) => !hasProvider(agreed, entry));
  const isShort = chosen === undefined && policy.accept === "allow-list" && agreed.length < seats;
  const proposed = (isShort ? founders : [])
    .filter((founder) => !hasProvider([...agreed, ...policy.deny], founder))
    .filter(({ provider }) => !(provider.toLowerCase() in removals))
    .map(({ provider, name }) => ({ provider, organization: name }));
  return { agreed, proposed, dropped };
}

/** The most that the trust policy lets one provider ask in a token, in base units. */
export function getPriceLimit(policy: TrustPolicy, token: Address): bigint | undefined {
  return (policy.tokens?.[token.toLowerCase()] ?? policy).highestPrice;
}

/** Marks the candidates whose offers would be refused for their price. */
export function markOverLimit(candidates: readonly Candidate[], limit: bigint | undefined): readonly Candidate[] {
  if (limit === undefined) return candidates;
  return candidates.map((each) => ((each.price ?? 0n) > limit ? { ...each, isOverLimit: true } : each));
}

/** Tells a founding provider from one that only uses such a name: anyone can sign any name. */
export function compareWithFounders(
  candidate: Pick<Candidate, "provider" | "name">,
  founders: readonly Pick<Candidate, "provider" | "name">[] = [],
): "founder" | "namesake" | "other" {
  if (hasProvider(founders, candidate)) return "founder";
  const simplify = (name: string): string =>
    name
      .normalize("NFKD")
      .toLowerCase()
      .replace(/[^\p{L}\p{N}]/gu, "");
  return founders.some(({ name }) => simplify(name) === simplify(candidate.name)) ? "namesake" : "other";
}

/** Keeps the candidates that are agreed or proposed. */
export function filterSelected(candidates: readonly Candidate[], selection: ProviderSelection): readonly Candidate[] {
  return candidates.filter((candidate) => hasProvider([...selection.agreed, ...selection.proposed], candidate));
}

/** The online providers that are agreed or proposed. */
export function listSelected({ providers }: Supply, { agreed, proposed }: ProviderSelection): readonly KnownProvider[] {
  return providers.filter(({ profile }) => hasProvider([...agreed, ...proposed], profile));
}

/** The prices of the candidates that publish one. */
export function listPrices(candidates: readonly Candidate[]): readonly bigint[] {
  return candidates.flatMap(({ price }) => price ?? []);
}
