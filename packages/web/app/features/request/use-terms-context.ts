import { jobMarketAbi } from "@quorate/abi";
import { defaultWindowLimits, encryptedBytes, requirementsOf, type WindowLimits } from "@quorate/core";
import { type KnownProvider, listProviders, parseTrustPolicy, trustedAmong } from "@quorate/sdk";
import { JOB_DEFAULTS } from "@quorate/sdk/jobs";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { type Address, isAddressEqual } from "viem";
import { type ChosenCompany, useRequester, useSession, useToken, useTrust } from "../../connection/index.ts";
import { companiesFor } from "./companies/supply.ts";
import type { Parts } from "./draft.ts";
import type { TermsContext } from "./terms.ts";

const REFRESH_MS = 15_000;

const DEFAULT_RULE = parseTrustPolicy({ version: 1 }).replication;

/**
 * Everything that the terms follow.
 *
 * @param chosen - For this job. Without it, the trust list counts.
 */
export function useTermsContext(
  token: Address,
  parts: Parts | undefined,
  chosen: readonly ChosenCompany[] | undefined,
): TermsContext | undefined {
  const { networkKey, publicClient, network, relays } = useSession();
  const { symbol, decimals } = useToken(token);
  const { policy } = useTrust();
  const { data: known, isFetched } = useQuery({
    queryKey: ["providers", networkKey],
    queryFn: ({ signal }) => listProviders(relays, { signal }),
    refetchInterval: REFRESH_MS,
  });
  const packageBytes = useMemo(() => (parts === undefined ? 0 : sizeOf(parts)), [parts]);
  const requester = useRequester();

  const windows = useQuery({
    queryKey: ["windows", networkKey],
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async (): Promise<WindowLimits> => {
      const contract = { address: network.market, abi: jobMarketAbi } as const;
      const [minWindow, maxWindow] = await Promise.all([
        publicClient.readContract({ ...contract, functionName: "minWindow" }),
        publicClient.readContract({ ...contract, functionName: "maxWindow" }),
      ]);
      return { minWindow, maxWindow };
    },
  });

  const limits = windows.data ?? (windows.isError ? defaultWindowLimits : undefined);
  return useMemo(() => {
    if (limits === undefined || !isFetched || parts === undefined) return undefined;
    const plan = requester.plan();
    const hasOwnRule = JSON.stringify(policy.replication) !== JSON.stringify(DEFAULT_RULE);
    const trust = chosen === undefined ? policy : ({ ...policy, accept: "allow-list", allow: chosen } as const);
    const providers = (known ?? []).filter(
      ({ isOnline, profile }) =>
        isOnline && !policy.deny.some(({ provider }) => isAddressEqual(provider, profile.provider)),
    );
    const supply = { providers, requirements: requirementsOf(parts.manifest), packageBytes };
    const listPrices = (among: readonly KnownProvider[]): readonly bigint[] =>
      companiesFor({ ...supply, providers: among }, { token }).flatMap(({ price }) => price ?? []);
    return {
      token,
      symbol,
      decimals,
      windows: limits,
      // Only a rule that the user set may cost more than the SDK's default. Without a history, the plan says nothing.
      plan: hasOwnRule && !plan.belowTarget ? plan : JOB_DEFAULTS,
      supply,
      asking: listPrices(providers),
      trustedAsking: listPrices(trustedAmong(providers, trust)),
      wallTimeMs: parts.manifest.limits.wallTimeMs,
    };
  }, [limits, isFetched, parts, requester, token, symbol, decimals, known, policy, chosen, packageBytes]);
}

function sizeOf(parts: Parts): number {
  try {
    return encryptedBytes(parts);
  } catch {
    // It can't be packed. Sending it says why.
    return [...parts.files.values()].reduce((sum, { length }) => sum + length, 0);
  }
}
