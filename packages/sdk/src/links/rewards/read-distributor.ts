import { FatalError, ZERO_ADDRESS, ZERO_HASH } from "@quorate/core/internal";
import { type Address, type Hex, isAddressEqual } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { read } from "../../chain/reading/read.ts";
import { distributorAbi, distributorMissing, isRefusal, readDistributorToken } from "./distributor.ts";

/** A root that doesn't count yet. */
export type RewardProposal = {
  readonly root: Hex;
  readonly total: bigint;
  /** The end of the objection period, in Unix seconds. */
  readonly countsFrom: number;
  /** When an open objection succeeds unless it's answered, in Unix seconds. Undefined if none is open. */
  readonly decideBy: number | undefined;
};

/** What a contract states about itself, in one block. Nothing proves that it runs `RewardDistributor`'s code. */
export type DistributorState = {
  readonly sponsor: Address;
  readonly token: Address;
  /** Undefined before the first list counts, and after the sponsor has taken the rest back. */
  readonly root: Hex | undefined;
  readonly total: bigint;
  readonly paid: bigint;
  /** From when the sponsor can take the rest back, in Unix seconds. Zero before the first list counts. */
  readonly claimableUntil: number;
  readonly proposal: RewardProposal | undefined;
  /** The block's time, in Unix seconds. */
  readonly time: number;
};

/**
 * Reads a distributor of the client's market.
 *
 * @throws FatalError `REWARD_DISTRIBUTOR_MISSING`, also for one of another market; the errors of a chain read.
 */
export async function readDistributor(client: MarketClient, address: Address): Promise<DistributorState> {
  const token = await readDistributorToken(client, address);

  const block = await read(client.public.getBlock());
  const contract = { address, abi: distributorAbi, blockNumber: block.number } as const;
  const [market, sponsor, root, total, paid, claimableUntil, proposal] = await read(
    Promise.all([
      client.public.readContract({ ...contract, functionName: "market" }),
      client.public.readContract({ ...contract, functionName: "sponsor" }),
      client.public.readContract({ ...contract, functionName: "root" }),
      client.public.readContract({ ...contract, functionName: "total" }),
      client.public.readContract({ ...contract, functionName: "paid" }),
      client.public.readContract({ ...contract, functionName: "claimableUntil" }),
      client.public.readContract({ ...contract, functionName: "proposal" }),
    ]),
  ).catch((error: unknown) => {
    throw isRefusal(error) ? distributorMissing(address, error) : error;
  });

  if (!isAddressEqual(market, client.market)) {
    throw new FatalError(
      "REWARD_DISTRIBUTOR_MISSING",
      `The contract ${address} takes its lists from another market, ${market}. If you trust it, choose its network.`,
    );
  }

  const [, proposedRoot, proposedTotal, countsFrom, objector, decideBy] = proposal;
  const proposed = { root: proposedRoot, total: proposedTotal, countsFrom: toTime(countsFrom) };
  return {
    sponsor,
    token,
    root: root === ZERO_HASH ? undefined : root,
    total,
    paid,
    claimableUntil: toTime(claimableUntil),
    proposal:
      proposedRoot === ZERO_HASH
        ? undefined
        : { ...proposed, decideBy: objector === ZERO_ADDRESS ? undefined : toTime(decideBy) },
    time: Number(block.timestamp),
  };
}

/** Whether `conclude` would make the proposal count. With an open objection, it would drop it. */
export function isProposalDue({ proposal, time }: DistributorState): boolean {
  return proposal !== undefined && proposal.decideBy === undefined && time >= proposal.countsFrom;
}

/** Another contract could state a time that no `Date` can hold. */
function toTime(seconds: bigint | number): number {
  return Math.min(Number(seconds), 2 ** 40);
}
