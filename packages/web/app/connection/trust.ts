import { buildHistory, parseTrustPolicy, type TrustedHistory, type TrustPolicy } from "@quorate/sdk/steps";
import { useMemo } from "react";
import { type Address, type Hex, isAddressEqual, zeroAddress } from "viem";
import { exclusively } from "../data/db.ts";
import { readSetting, useSetting, writeSetting } from "../data/settings.ts";
import { useMarket } from "../market/index.ts";
import { addRemovals, type ChosenProvider, isStillChosen, markChosen, type Removals } from "./chosen.ts";
import { trustKey } from "./networks.ts";
import { useSession } from "./session-provider.tsx";

/** The trust policy of this browser for one network, and how it is changed. */
export type Trust = {
  readonly isLoaded: boolean;
  readonly policy: TrustPolicy;
  readonly removals: Removals;
  /** The providers' track records, from the jobs that the policy counts. */
  readonly history: TrustedHistory;
  /** Replaces the policy; refuses one that cannot be used. */
  readonly save: (policy: unknown) => Promise<void>;
  /** Puts a provider on the trust list, and takes it off the deny list. */
  readonly allow: (provider: Address, organization?: string) => Promise<void>;
  /** The same for several providers, in one write. */
  readonly allowAll: (providers: readonly ChosenProvider[]) => Promise<void>;
  /** Takes a provider off both lists. Jobs for which it was picked before `at` lose it too. Default: now. */
  readonly forget: (provider: Address, at?: number) => Promise<void>;
  /** Puts a provider on the deny list, and takes it off the trust list. */
  readonly deny: (provider: Address, reason?: string) => Promise<void>;
};

const strictest: TrustPolicy = parseTrustPolicy({ version: 1 });

const NO_REMOVALS: Removals = {};

/** A policy as JSON: amounts become decimal strings. */
export function trustToJson(policy: TrustPolicy): unknown {
  return JSON.parse(
    JSON.stringify(policy, (_, value: unknown) => (typeof value === "bigint" ? value.toString() : value)),
  );
}

/** The visitor's trust policy, without the history that {@link useTrust} builds. */
export function useTrustPolicy(networkKey: string): Pick<Trust, "isLoaded" | "policy"> {
  const { isLoaded, value } = useSetting<unknown>(trustKey(networkKey));
  return { isLoaded, policy: useMemo(() => readPolicy(value), [value]) };
}

/** Whom the visitor trusts on this network. */
export function useTrust(): Trust {
  const { networkKey, clients, account } = useSession();
  const { members } = clients.network;
  const { model } = useMarket("model");
  const key = trustKey(networkKey);
  const stored = useSetting<unknown>(key);
  const policy = useMemo(() => readPolicy(stored.value), [stored.value]);
  const removalsKey = `removed/${networkKey}`;
  const removals = useSetting<Removals>(removalsKey);
  const requester = account?.address ?? zeroAddress;
  const history = useMemo(
    () =>
      buildHistory(
        [...model.jobs.values()].map(({ facts }) => facts),
        policy,
        requester,
        members,
      ),
    [model.jobs, policy, requester, members],
  );
  // From what is stored now, one change at a time: two presses in a row, or two tabs, must not undo each other.
  const change = (edit: (current: TrustPolicy) => unknown, at = Date.now()): Promise<void> =>
    exclusively(key, async () => {
      const current = readPolicy(await readSetting(key));
      const next = parseTrustPolicy(edit(current));

      // This comes first, since a removal means nothing while its provider is still on the list.
      await writeSetting(removalsKey, addRemovals((await readSetting(removalsKey)) ?? {}, current, next, at));
      await stored.write(trustToJson(next));
    });
  return {
    isLoaded: stored.isLoaded && removals.isLoaded,
    policy,
    removals: removals.value ?? NO_REMOVALS,
    history,
    save: (next) => change(() => next),
    allow: (provider, organization) => change((current) => withAllowed(current, { provider, organization })),
    allowAll: (providers) => change((current) => providers.reduce(withAllowed, current)),
    forget: (provider, at) => change((current) => without(current, provider), at),
    deny: (provider, reason) =>
      change((current) => {
        const next = without(current, provider);
        return { ...next, deny: [...next.deny, { provider, ...(reason === undefined ? {} : { reason }) }] };
      }),
  };
}

const chosenFor = (jobId: Hex): string => `chosen/${jobId.toLowerCase()}`;

/**
 * Saves the providers chosen for one job, which override the trust list.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function chooseFor(jobId: Hex, providers: readonly ChosenProvider[]): Promise<void> {
  await writeSetting(chosenFor(jobId), markChosen(providers));
}

/** Whom the visitor trusts with one job: those chosen for it alone, or else the trust list. */
export function useJobTrust(
  jobId: Hex,
): Trust & { readonly choose: (providers: readonly ChosenProvider[]) => Promise<void> } {
  const trust = useTrust();
  const { isLoaded, value: chosen } = useSetting<readonly ChosenProvider[]>(chosenFor(jobId));
  const policy = useMemo(
    () => (chosen === undefined ? trust.policy : policyFor(trust.policy, chosen, trust.removals)),
    [trust.policy, chosen, trust.removals],
  );
  return {
    ...trust,
    policy,
    isLoaded: trust.isLoaded && isLoaded,
    choose: (providers) => chooseFor(jobId, providers),
  };
}

/** A policy that takes these providers alone. A block still counts, and so does a removal since the choice. */
function policyFor(policy: TrustPolicy, chosen: readonly ChosenProvider[], removals: Removals): TrustPolicy {
  const isChosen = (entry: ChosenProvider): boolean =>
    chosen.some(({ provider }) => isAddressEqual(provider, entry.provider));
  const known = policy.allow.filter(isChosen);
  const others = chosen
    .filter(({ provider }) => !known.some((entry) => isAddressEqual(entry.provider, provider)))
    // A job that is under way keeps a choice that was stored without a time.
    .filter((entry) => isStillChosen({ chosenAt: 0, ...entry }, policy, removals))
    .map(({ chosenAt: _, ...entry }) => entry);
  return {
    ...policy,
    accept: "allow-list",
    allow: [...known, ...others],
  };
}

function readPolicy(stored: unknown): TrustPolicy {
  try {
    return stored === undefined ? strictest : parseTrustPolicy(stored);
  } catch {
    // Written by another version of the app: nobody is trusted rather than somebody by accident.
    return strictest;
  }
}

function withAllowed(policy: TrustPolicy, { provider, organization }: ChosenProvider): TrustPolicy {
  const next = without(policy, provider);
  const before = policy.allow.find((entry) => isAddressEqual(entry.provider, provider));
  const entry = { ...before, provider, ...(organization === undefined ? {} : { organization }) };
  return { ...next, allow: [...next.allow, entry] };
}

function without(policy: TrustPolicy, provider: Address): TrustPolicy {
  return {
    ...policy,
    allow: policy.allow.filter((entry) => !isAddressEqual(entry.provider, provider)),
    deny: policy.deny.filter((entry) => !isAddressEqual(entry.provider, provider)),
  };
}
