import { checkOptions } from "@quorate/core/internal";
import { type Address, decodeErrorResult, type Hex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getRevertData, toContractError } from "../../chain/errors/errors.ts";
import { read } from "../../chain/reading/read.ts";
import { distributorAbi, distributorMissing, isRefusal, readDistributorToken } from "./distributor.ts";

/** Parameters of {@link previewRewardClaim}. */
export type PreviewRewardClaimParameters = {
  /** Address of the `RewardDistributor`. */
  readonly distributor: Address;
  /** The account's entry in the reward list. */
  readonly reward: {
    readonly account: Address;
    readonly amount: bigint;
    readonly proof: readonly Hex[];
    readonly root: Hex;
  };
};

/** What a claim would do right now. Amounts are in base units of `token`. */
export type RewardClaimPreview = {
  /**
   * - `payable`: a claim pays `payable`.
   * - `proposed`: the list doesn't count yet.
   * - `other-list`: the distributor pays by another list, by another kind of tree, or by none.
   * - `claimed`: the account has received all that this list gives it.
   * - `total-exceeded`: others claimed more than this list gives them, so a later list has to pay `unpaid`.
   * - `transfer-fails`: the token refuses the transfer, or charges a fee that the distributor has no surplus for.
   */
  readonly status: "payable" | "proposed" | "other-list" | "claimed" | "total-exceeded" | "transfer-fails";
  readonly token: Address;
  /** What the account received earlier. */
  readonly claimed: bigint;
  /** What the distributor would send. Zero unless the status is `payable`. */
  readonly payable: bigint;
  /** What the list would still owe the account afterward. */
  readonly unpaid: bigint;
};

/**
 * Simulates a claim to find what a `RewardDistributor` would pay, which can be less than the list says. Earlier
 * deployments pay a claim in full or not at all.
 *
 * @param client A client of any market on the distributor's chain.
 * @throws FatalError `REWARD_DISTRIBUTOR_MISSING`; chain read errors.
 */
export async function previewRewardClaim(
  client: MarketClient,
  parameters: PreviewRewardClaimParameters,
): Promise<RewardClaimPreview> {
  checkOptions("previewRewardClaim", parameters, { distributor: true, reward: true });
  const { distributor, reward } = parameters;
  const token = await readDistributorToken(client, distributor);

  // One block for everything, or another claim in between would make the figures disagree.
  const blockNumber = await read(client.public.getBlockNumber({ cacheTime: 0 }));
  const contract = { address: distributor, abi: distributorAbi, blockNumber } as const;
  const [root, [, proposedRoot], total, paid, claimed] = await read(
    Promise.all([
      client.public.readContract({ ...contract, functionName: "root" }),
      client.public.readContract({ ...contract, functionName: "proposal" }),
      client.public.readContract({ ...contract, functionName: "total" }),
      client.public.readContract({ ...contract, functionName: "paid" }),
      client.public.readContract({ ...contract, functionName: "claimedBy", args: [reward.account] }),
    ]),
  ).catch((error: unknown) => {
    throw isRefusal(error) ? distributorMissing(distributor, error) : error;
  });

  const due = reward.amount > claimed ? reward.amount - claimed : 0n;
  const preview = (status: RewardClaimPreview["status"], payable = 0n): RewardClaimPreview => {
    return { status, token, claimed, payable, unpaid: due - payable };
  };

  const listRoot = reward.root.toLowerCase();
  if (listRoot !== root) return preview(listRoot === proposedRoot ? "proposed" : "other-list");
  if (due === 0n) return preview("claimed");

  try {
    const args = [reward.account, reward.amount, reward.proof] as const;
    await client.public.simulateContract({ ...contract, functionName: "claim", args });
  } catch (error) {
    const refusal = toContractError(error);
    if (!isRefusal(refusal)) throw refusal;

    const name = decodeErrorName(getRevertData(error));
    if (name === "NotInTheList") return preview("other-list");
    return preview(name === "TotalExceeded" ? "total-exceeded" : "transfer-fails");
  }

  return preview("payable", due < total - paid ? due : total - paid);
}

function decodeErrorName(data: Hex | undefined): string | undefined {
  try {
    return data && decodeErrorResult({ abi: distributorAbi, data }).errorName;
  } catch {
    // The token's own error.
    return undefined;
  }
}
