// The only two transactions that a member sends to a distributor.
import { FatalError } from "@quorate/core";
import type { Reward } from "@quorate/programs";
import {
  type Address,
  encodeFunctionData,
  erc20Abi,
  type Hex,
  isAddressEqual,
  type Log,
  parseEventLogs,
  type TransactionReceipt,
} from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { sendCall } from "../../chain/sending/send-call.ts";
import { isDeclinedByUser } from "../../chain/wallets/classify-wallet-error.ts";
import { distributorAbi, isRefusal } from "./distributor.ts";
import { isProposalDue, readDistributor } from "./read-distributor.ts";

/** Parameters of {@link claimReward}. */
export type ClaimRewardParameters = {
  readonly distributor: Address;
  /** The token that the member was shown. */
  readonly token: Address;
  readonly reward: Reward;
  /** Whether the reward's root is a due proposal, which has to be concluded first. */
  readonly concludes?: boolean | undefined;
};

/**
 * Claims a reward. Anyone can, and it goes to the account that earned it.
 *
 * @returns What the token says that it paid, in base units. Zero if the contract took the claim and sent nothing.
 * @throws FatalError `TRANSACTION_REVERTED`, `REWARD_DISTRIBUTOR_MISSING`; the errors of a write action.
 */
export async function claimReward(client: MarketClient, parameters: ClaimRewardParameters): Promise<bigint> {
  const { distributor, reward, concludes } = parameters;
  if (concludes) await conclude(client, distributor, reward.root);

  const args = [reward.account, reward.amount, reward.proof] as const;
  const data = encodeFunctionData({ abi: distributorAbi, functionName: "claim", args });
  const { logs } = await send(client, distributor, data);
  return sumPayments(logs, parameters);
}

/** Adds up the token's own transfers from the distributor to the account. A contract's events could say anything. */
export function sumPayments(logs: readonly Log[], { distributor, token, reward }: ClaimRewardParameters): bigint {
  return parseEventLogs({ abi: erc20Abi, eventName: "Transfer", logs: [...logs] })
    .filter(({ address }) => isAddressEqual(address, token))
    .filter(({ args }) => isAddressEqual(args.from, distributor) && isAddressEqual(args.to, reward.account))
    .reduce((sum, { args }) => sum + args.value, 0n);
}

/** `conclude` takes no root, so this first checks that it would still activate the one that the member saw. */
async function conclude(client: MarketClient, distributor: Address, root: Hex): Promise<void> {
  const before = await readDistributor(client, distributor);
  if (before.root === root) return;
  if (before.proposal?.root !== root || !isProposalDue(before))
    throw new FatalError("REWARD_JOB_REFUSED", "The proposed list has changed, so nothing was sent.");

  try {
    await send(client, distributor, encodeFunctionData({ abi: distributorAbi, functionName: "conclude" }));
  } catch (error) {
    if (isDeclinedByUser(error)) throw error;

    // Another member may have been faster, or only the reply was lost.
    const after = await readDistributor(client, distributor).catch(() => undefined);
    if (after?.root !== root) throw error;
  }
}

async function send(client: MarketClient, to: Address, data: Hex): Promise<TransactionReceipt> {
  try {
    return (await sendCall(client, { to, data, value: 0n })).receipt;
  } catch (cause) {
    // A stranger's contract chooses its reason, which mustn't pass for our advice.
    throw isRefusal(cause)
      ? new FatalError("TRANSACTION_REVERTED", "The contract refused the call.", { cause })
      : cause;
  }
}
