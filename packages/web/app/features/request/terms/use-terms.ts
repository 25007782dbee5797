import { jobMarketAbi } from "@quorate/abi";
import { defaultWindowLimits, type WindowLimits } from "@quorate/core/internal";
import { fitWindows, sortByLikelyPanel } from "@quorate/sdk/internal";
import { JOB_DEFAULTS, JOB_LIMITS } from "@quorate/sdk/internal/jobs";
import { listProviders, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useState } from "react";
import type { Address } from "viem";
import { useRequester, useSession, useToken, useTrust } from "../../../connection/index.ts";
import { wholeNumber } from "../../../lib/format.ts";
import {
  type Candidate,
  filterSelected,
  getPriceLimit,
  getSupply,
  listCandidates,
  listPrices,
  listSelected,
  markOverLimit,
  type ProviderSelection,
  selectProviders,
} from "../../../parts/supply.ts";
import type { Parts } from "../draft.ts";
import type { StoredDraft } from "../use-draft.ts";
import { type ReadTerms, readTerms, switchToken, type TermsContext } from "./read-terms.ts";

/** The form's terms, and the providers that could accept them. */
export type Terms = ReadTerms & {
  readonly context: TermsContext;
  readonly selection: ProviderSelection;
  readonly candidates: readonly Candidate[];
  /** Whether no relay answered the last time that they were asked for providers. */
  readonly isUnreachable: boolean;
};

const REFRESH_MS = 15_000;

const DEFAULT_RULE = parseTrustPolicy({ version: 1 }).replication;

/** Reads the form's terms against the market. Undefined until there's a package to price and the market answers. */
export function useTerms({ draft, change }: StoredDraft, current: Parts | undefined): Terms | undefined {
  const { networkKey, network, relays, publicClient } = useSession();
  const typed = draft.terms;
  const configured = network.tokens.find(({ address }) => address.toLowerCase() === typed.token?.toLowerCase());
  const token = (configured ?? network.tokens[0])?.address as Address;
  const { symbol, decimals } = useToken(token);
  const { policy, removals, isLoaded } = useTrust();
  const requester = useRequester();
  const windows = useWindowLimits();
  const {
    data: known,
    isFetched,
    isError,
  } = useQuery({
    queryKey: ["providers", networkKey],
    queryFn: ({ signal }) => listProviders(relays, { signal, node: publicClient }),
    refetchInterval: REFRESH_MS,
  });
  // The card keeps its last price while the form is being edited, but can't be paid.
  const [parts, setParts] = useState(current);
  if (current !== undefined && current !== parts) setParts(current);

  // A form may come from another network, whose amounts mean nothing here.
  const isForeign = configured === undefined && typed.token !== undefined;
  useEffect(() => {
    if (isForeign) change({ terms: switchToken(typed, undefined) });
  }, [isForeign, typed, change]);

  // A batch goes by the trust list, never by a choice for one job.
  const isBatch = draft.each !== undefined;
  const chosen = isBatch ? undefined : draft.companies;
  return useMemo(() => {
    if (windows === undefined || !isFetched || !isLoaded || isForeign || parts === undefined) return undefined;
    const planned = requester.plan();
    const hasOwnRule = JSON.stringify(policy.replication) !== JSON.stringify(DEFAULT_RULE);
    // Only a rule that the user set may cost more than the SDK's default. Without a history, the plan says nothing.
    const plan = hasOwnRule && !planned.belowTarget ? planned : JOB_DEFAULTS;
    const seats = wholeNumber(typed.seats ?? "") || Math.max(plan.seats, JOB_DEFAULTS.seats);
    const supply = getSupply(known ?? [], policy, parts);
    const selection = selectProviders(supply, { policy, removals, founders: network.foundingProviders, chosen, seats });
    const all = listCandidates(supply, { token, seats: Math.min(seats, JOB_LIMITS.seats.max) });
    const likely = sortByLikelyPanel(filterSelected(all, selection), { seats: Math.min(seats, JOB_LIMITS.seats.max) });
    const [asking, trustedAsking] = [listPrices(all), listPrices(likely)];
    const { wallTimeMs } = parts.manifest.limits;
    const selected = { ...supply, providers: listSelected(supply, selection) };
    const factors = { ...selected, chainId: network.chainId, wallTimeMs, limits: windows };
    const fitted = isBatch ? undefined : fitWindows(factors);
    const priceLimit = getPriceLimit(policy, token);
    const context = {
      token,
      symbol,
      decimals,
      windows,
      plan,
      priceLimit,
      asking,
      trustedAsking,
      selected,
      wallTimeMs,
      fitted,
    };
    const terms = readTerms(typed, context);
    const candidates = markOverLimit(terms.options ? listCandidates(supply, terms.options) : all, priceLimit);
    return {
      ...terms,
      context: { ...context, quoted: listPrices(candidates) },
      selection,
      candidates,
      isUnreachable: isError,
    };
  }, [
    windows,
    isFetched,
    isLoaded,
    isForeign,
    parts,
    requester,
    policy,
    removals,
    isError,
    typed,
    known,
    network,
    chosen,
    isBatch,
    token,
    symbol,
    decimals,
  ]);
}

function useWindowLimits(): WindowLimits | undefined {
  const { networkKey, publicClient, network } = useSession();
  const { data, isError } = useQuery({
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
  return data ?? (isError ? defaultWindowLimits : undefined);
}
