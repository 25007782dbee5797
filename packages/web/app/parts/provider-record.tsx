import { type GetStandingReturnType, getStanding } from "@quorate/sdk/internal/actions";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { useSession } from "../connection/index.ts";
import { useMarket, useMarketIs } from "../market/index.ts";
import { routes } from "../routes.ts";
import { describeRecord } from "./record-words.ts";

/** The contract's counters for a provider. They're read again whenever a job settles. */
export function useStanding(provider: Address): UseQueryResult<GetStandingReturnType> {
  const { jobs, networkKey } = useSession();
  const { model } = useMarket("model");
  const settled = [...model.jobs.values()].filter(({ facts }) => facts.settled !== undefined).length;
  const key = `${networkKey}/${provider.toLowerCase()}`;
  return useQuery({
    queryKey: ["standing", key, settled],
    enabled: useMarketIs(({ cursor }) => cursor >= 0),
    queryFn: () => getStanding(jobs, { provider }),
    placeholderData: (previous, query) => (query?.queryKey[1] === key ? previous : undefined),
  });
}

/** A provider's track record, linked to its page. Every page shows it this way. */
export function ProviderRecord({ provider }: { readonly provider: Address }): ReactNode {
  const standing = useStanding(provider);
  if (standing.data === undefined)
    return <span className="soft small">{standing.error ? "Track record unavailable" : "…"}</span>;
  const { text, problems } = describeRecord(standing.data);
  return (
    <a className="soft small" href={routes.provider(provider)}>
      {text}
      {problems === "" ? undefined : <strong> ({problems})</strong>}
    </a>
  );
}
