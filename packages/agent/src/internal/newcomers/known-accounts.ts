import type { Address } from "@quorate/core/internal";
import { getKnownAccounts, type KnownAccounts } from "@quorate/sdk/internal";
import type { Policy } from "../config/policy.ts";

/** What decides whom a provider knows. */
export type RecordSettings = {
  readonly provider: Address;
  readonly policy: Policy;
  /** The market's admitted accounts. */
  readonly members?: readonly Address[] | undefined;
};

/** Whom a provider knows when it judges others' track records, or estimates how they judge its own. */
export function listKnownAccounts(
  { provider, policy, members = [] }: RecordSettings,
  judged: "others" | "itself",
): KnownAccounts {
  const own = provider.toLowerCase() as Address;
  const listed = policy.panel.known.flatMap(({ organization, providers }) =>
    providers.map((account) => ({ provider: account, organization })),
  );

  // Its own customers mean nothing to the others.
  const peers = listed.filter((entry) => entry.provider !== own);
  if (judged === "itself") return getKnownAccounts(peers, members);

  const { allow, deny } = policy.requesters;
  const { organizations, requesters } = getKnownAccounts([{ provider: own }, ...listed], [...members, ...allow]);
  return { organizations, requesters: new Set([...requesters].filter((each) => !deny.includes(each as Address))) };
}
