import type { Reward } from "@quorate/programs";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { read } from "../chain/reading/read.ts";
import type { OpenedRewardLink } from "./reward-link.ts";
import { distributorAbi } from "./rewards/distributor.ts";
import { previewRewardClaim, type RewardClaimPreview } from "./rewards/preview-reward-claim.ts";
import { isProposalDue } from "./rewards/read-distributor.ts";

/** An account's entries in those of a link's lists that were found. */
export type LinkedRewards = { readonly active?: Reward | undefined; readonly proposed?: Reward | undefined };

/** The claim that a link offers to an account. */
export type RewardClaimPlan = {
  readonly reward: Reward;
  /** Whether the proposal has to be concluded first. */
  readonly concludes: boolean;
  readonly preview: RewardClaimPreview;
};

/**
 * Chooses the list to claim by: a due proposal if that pays the account more, or else the active one.
 *
 * @returns Undefined if neither has an amount for it now.
 */
export async function planRewardClaim(
  client: MarketClient,
  { announcement: { distributor }, contract }: Pick<OpenedRewardLink, "announcement" | "contract">,
  { active, proposed }: LinkedRewards,
): Promise<RewardClaimPlan | undefined> {
  const { proposal, token, paid } = contract;

  if (proposal && proposed && isProposalDue(contract) && proposed.amount > (active?.amount ?? 0n)) {
    const call = { address: distributor, abi: distributorAbi, functionName: "claimedBy" } as const;
    const claimed = await read(client.public.readContract({ ...call, args: [proposed.account] }));

    const [due, left] = [proposed.amount - claimed, proposal.total - paid];
    const unpaid = due > left ? due - left : 0n;
    const payable = due - unpaid;
    const preview = { status: "payable", token, claimed, payable, unpaid } as const;
    if (payable > 0n) return { reward: proposed, concludes: true, preview };
  }

  if (active === undefined || active.amount === 0n) return undefined;
  const preview = await previewRewardClaim(client, { distributor, reward: active });
  return { reward: active, concludes: false, preview };
}
