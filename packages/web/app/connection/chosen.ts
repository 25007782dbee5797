// Providers that were picked by hand for one job, and how later changes of the trust list affect them.
import type { TrustPolicy } from "@quorate/sdk/steps";
import { type Address, isAddressEqual } from "viem";

/** A provider that may compute one job. */
export type ChosenProvider = {
  readonly provider: Address;
  readonly organization?: string | undefined;
  /** When the user picked it, in Unix ms. A stored choice may lack it. */
  readonly chosenAt?: number | undefined;
};

/** When the user last took each provider off the trust list: Unix ms, by lowercase address. */
export type Removals = Readonly<Record<string, number>>;

type Lists = Pick<TrustPolicy, "allow">;

/** Notes that the user picks these providers now, whatever they removed before. */
export function markChosen(providers: readonly ChosenProvider[], chosenAt: number = Date.now()): ChosenProvider[] {
  return providers.map(({ provider, organization }) => ({ provider, organization, chosenAt }));
}

/** Adds the providers that a change takes off the trust list. */
export function addRemovals(removals: Removals, before: Lists, after: Lists, at: number): Removals {
  const gone = before.allow.filter(({ provider }) => !isTrusted(after, provider));
  return { ...removals, ...Object.fromEntries(gone.map(({ provider }) => [provider.toLowerCase(), at])) };
}

/** Whether a choice still holds. One without a time may be older than a removal that was never noted. */
export function isStillChosen({ provider, chosenAt }: ChosenProvider, policy: Lists, removals: Removals): boolean {
  if (isTrusted(policy, provider)) return true;
  return chosenAt !== undefined && chosenAt >= (removals[provider.toLowerCase()] ?? 0);
}

function isTrusted({ allow }: Lists, provider: Address): boolean {
  return allow.some((entry) => isAddressEqual(entry.provider, provider));
}
