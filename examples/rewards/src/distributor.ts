// Reads and calls the distributor.
import { rewardDistributorAbi as abi, drawRegistryAbi } from "quorate/abi";
import { RESULT_REGISTRY } from "quorate/sdk";
import { sendCall } from "quorate/sdk/actions";
import {
  type Abi,
  type Address,
  type ContractFunctionArgs,
  type ContractFunctionName,
  encodeFunctionData,
  encodePacked,
  erc20Abi,
  getAddress,
  type Hex,
  keccak256,
  slice,
  zeroAddress,
  zeroHash,
} from "viem";
import type { Payout, Project } from "./project.ts";

/** A batch that the Safe has executed. */
export type ExecutedBatch = {
  /** Its list's ID. Undefined if it took funds back. */
  readonly list: Hex | undefined;
  readonly executedAt: number;
};

export type Proposal = {
  readonly jobId: Hex;
  readonly root: Hex;
  readonly total: bigint;
  /** The end of the objection period. */
  readonly countsFrom: number;
  /** Set once someone has objected. It's open until a second job answers it. */
  readonly objection: { readonly isOpen: boolean; readonly decideBy: number } | undefined;
};

/** The distributor in one block. Times are Unix seconds, and amounts base units. */
export type State = {
  readonly now: number;
  readonly batches: readonly ExecutedBatch[];
  /** Set from the Safe's batch until its root is active. */
  readonly agreedContent: Hex | undefined;
  readonly proposal: Proposal | undefined;
  /** The active root. */
  readonly root: Hex | undefined;
  readonly total: bigint;
  readonly paid: bigint;
  /** The balance, without objection bonds. */
  readonly funds: bigint;
  /** When a root last became active. */
  readonly concludedAt: number | undefined;
  readonly claimableUntil: number;
};

export async function readState(payout: Payout): Promise<State> {
  const { client, distributor, token } = payout;
  const { number: blockNumber, timestamp } = await client.public.getBlock();
  const contract = { address: distributor, abi, blockNumber } as const;

  const [agreedContent, pending, root, total, paid, bonds, claimableUntil, claimTime, balance] = await Promise.all([
    client.public.readContract({ ...contract, functionName: "agreedContent" }),
    client.public.readContract({ ...contract, functionName: "proposal" }),
    client.public.readContract({ ...contract, functionName: "root" }),
    client.public.readContract({ ...contract, functionName: "total" }),
    client.public.readContract({ ...contract, functionName: "paid" }),
    client.public.readContract({ ...contract, functionName: "bonds" }),
    client.public.readContract({ ...contract, functionName: "claimableUntil" }),
    client.public.readContract({ ...contract, functionName: "claimTime" }),
    readBalance(payout, token.address, distributor, blockNumber),
  ]);

  const [jobId, proposedRoot, proposedTotal, countsFrom, objector, decideBy] = pending;
  const objection = decideBy === 0 ? undefined : { isOpen: objector !== zeroAddress, decideBy };
  return {
    now: Number(timestamp),
    batches: await readBatches(payout, blockNumber),
    agreedContent: unlessZero(agreedContent),
    proposal: unlessZero(proposedRoot) && { jobId, root: proposedRoot, total: proposedTotal, countsFrom, objection },
    root: unlessZero(root),
    total,
    paid,
    funds: balance > bonds ? balance - bonds : 0n,
    concludedAt: claimableUntil === 0n ? undefined : Number(claimableUntil) - claimTime,
    claimableUntil: Number(claimableUntil),
  };
}

export function readBalance({ client }: Payout, token: Address, owner: Address, blockNumber?: bigint): Promise<bigint> {
  const call = { address: token, abi: erc20Abi, functionName: "balanceOf", args: [owner], blockNumber } as const;
  return client.public.readContract(call);
}

/**
 * Each batch begins by recording its number in a registry that takes every key only once. So the Safe can't execute a
 * batch twice, nor two that were written for the same state, whatever nonce its owners sign.
 */
export function getBatchKey(distributor: Address, number: number): Hex {
  return keccak256(encodePacked(["string", "address", "uint32"], ["rewards batch", distributor, number]));
}

/** The first batch also records its distributor under the project's name, so that a lost file can't fund a second. */
export function getNameKey(name: string): Hex {
  return keccak256(encodePacked(["string", "string"], ["rewards name", name]));
}

/** The distributor that the Safe has recorded under this project's name. */
export async function readNamedDistributor({ client, settings }: Project): Promise<Address | undefined> {
  const call = { address: RESULT_REGISTRY, abi: drawRegistryAbi, functionName: "commitments" } as const;
  const [digest] = await client.public.readContract({ ...call, args: [settings.safe, getNameKey(settings.name)] });
  return unlessZero(digest) && getAddress(slice(digest, 12));
}

/** What the distributor lacks for a list, or if it's negative, its surplus. Claims don't change it. */
export function getShortfall({ paid, funds }: State, list: { readonly total: bigint }): bigint {
  return list.total - paid - funds;
}

type WriteName = ContractFunctionName<typeof abi, "nonpayable">;

/** Sends a call to the distributor, and waits until it's mined. */
export async function send<Name extends WriteName>(
  { client, quorate, distributor }: Payout,
  functionName: Name,
  args: ContractFunctionArgs<typeof abi, "nonpayable", Name>,
): Promise<void> {
  const call: { abi: Abi; functionName: string; args: readonly unknown[] } = { abi, functionName, args: args as [] };

  // With the ABI, a refusal has the name of the contract's error.
  await client.public.simulateContract({ ...call, address: distributor, account: quorate.address });

  const data = encodeFunctionData(call);
  await sendCall(client, { to: distributor, data, value: 0n });
}

async function readBatches(payout: Payout, blockNumber: bigint): Promise<readonly ExecutedBatch[]> {
  const { client, distributor, settings } = payout;
  const registry = { address: RESULT_REGISTRY, abi: drawRegistryAbi, blockNumber } as const;

  const batches: ExecutedBatch[] = [];
  for (;;) {
    const args = [settings.safe, getBatchKey(distributor, batches.length + 1)] as const;
    const [digest, committedAt] = await client.public.readContract({ ...registry, functionName: "commitments", args });
    if (committedAt === 0n) return batches;
    batches.push({ list: unlessZero(digest), executedAt: Number(committedAt) });
  }
}

function unlessZero(hash: Hex): Hex | undefined {
  return hash === zeroHash ? undefined : hash;
}
