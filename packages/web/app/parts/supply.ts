import { encryptedBytes, type Manifest, requirementsOf } from "@quorate/core/internal";
import {
  compareTerms,
  type KnownProvider,
  type PlannedJob,
  type TermsChange,
  type TrustPolicy,
} from "@quorate/sdk/internal/steps";
import { type Address, isAddressEqual } from "viem";
import type { ChosenProvider } from "../connection/index.ts";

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
};

/** Who may get a job. */
export type ProviderSelection = {
  /** The providers that the user trusts or chose for this job. They may be offline. */
  readonly agreed: readonly ChosenProvider[];
  /** Founding providers that the user is asked to trust, because too few are agreed. They get nothing until then. */
  readonly proposed: readonly ChosenProvider[];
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
 * The providers chosen for this job, or else the trusted ones. The founding providers fill a list that is too short.
 */
export function selectProviders(
  { providers }: Pick<Supply, "providers">,
  input: {
    readonly policy: TrustPolicy;
    readonly founders: readonly (Listed & { readonly name: string })[] | undefined;
    readonly chosen: readonly ChosenProvider[] | undefined;
    readonly seats: number;
  },
): ProviderSelection {
  const { policy, founders = [], chosen, seats } = input;
  const strangers = (policy.accept === "anyone" ? providers : [])
    .filter(({ profile }) => !hasProvider(policy.allow, profile))
    .map(({ profile }) => ({ provider: profile.provider, organization: profile.body.name }));
  const agreed = (chosen ?? [...policy.allow, ...strangers]).filter((entry) => !hasProvider(policy.deny, entry));
  const isShort = chosen === undefined && policy.accept === "allow-list" && agreed.length < seats;
  const proposed = (isShort ? founders : [])
    .filter((founder) => !hasProvider([...agreed, ...policy.deny], founder))
    .map(({ provider, name }) => ({ provider, organization: name }));
  return { agreed, proposed };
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
