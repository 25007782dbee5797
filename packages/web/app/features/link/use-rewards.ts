import {
  findReward,
  type LinkedList,
  type LinkedRewards,
  type OpenedRewardLink,
  openRewardLink,
  parseLink,
  planRewardClaim,
  type RewardClaimPlan,
  type RewardToken,
  readRewardToken,
} from "@quorate/sdk/internal/links";
import { keepPreviousData, type UseQueryResult, useQuery, useQueryClient } from "@tanstack/react-query";
import { useRef } from "react";
import type { Address } from "viem";
import { useSession } from "../../connection/index.ts";
import { blocksFromFiles } from "../../data/links.ts";

/** What a rewards link shows to one address. */
export type Rewards = LinkedRewards & {
  readonly opened: OpenedRewardLink;
  readonly token: RewardToken;
  readonly address: Address | undefined;
  readonly plan: RewardClaimPlan | undefined;
};

/** How often an open page reads the contract. */
const REFRESH_MS = 15_000;

/** Follows a rewards link. While another address loads, it keeps the data of the previous one. */
export function useRewards(part: string, block: Uint8Array, address: Address | undefined): UseQueryResult<Rewards> {
  const { jobs: client, relays, network, networkKey } = useSession();
  const queries = useQueryClient();
  const earlier = useRef<OpenedRewardLink>(undefined);

  // Hashing a long list takes seconds.
  const lookUp = (linked: LinkedList | undefined) =>
    linked?.state === "found" && address !== undefined
      ? queries.fetchQuery({
          queryKey: ["reward", linked.root, address],
          staleTime: Number.POSITIVE_INFINITY,
          queryFn: () => findReward(linked.list, address),
        })
      : undefined;

  return useQuery({
    queryKey: ["rewards link", networkKey, part, address],
    retry: false,
    gcTime: 0,
    refetchInterval: REFRESH_MS,
    structuralSharing: false,
    placeholderData: keepPreviousData,
    queryFn: async ({ signal }): Promise<Rewards> => {
      const link = parseLink(part);
      const source = { ...link, blocks: [block, ...(blocksFromFiles.get(link.hash) ?? [])] };
      const opened = await openRewardLink({ client, relays }, source, { signal, earlier: earlier.current });
      earlier.current = opened;

      const [token, active, proposed] = await Promise.all([
        readRewardToken(client, opened.contract.token, network.tokens),
        lookUp(opened.active),
        lookUp(opened.proposed),
      ]);
      const plan = await planRewardClaim(client, opened, { active, proposed });
      return { opened, token, address, active, proposed, plan };
    },
  });
}
