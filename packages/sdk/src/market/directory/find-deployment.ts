// Finds the transactions that deployed a network's contracts, also at an endpoint without a transaction index.
import { type Hex, Mutex } from "@quorate/core/internal";
import { BaseError, type PublicClient, type Transaction } from "viem";
import type { NetworkFile } from "../../chain/clients/network.ts";

/** A launch deploys one contract after the other, so they're all within this many blocks of the job market's. */
const LAUNCH_BLOCKS = 300;

type Blocks = Pick<NetworkFile, "fromBlock" | "deploymentBlocks">;

type Position = { readonly blockNumber: bigint; readonly index: number };

type Search = (hash: Hex) => Promise<Position | undefined>;

/** Returns undefined if the endpoint can't show the transaction. */
export type FindDeployment = (node: PublicClient, hash: Hex) => Promise<Transaction | undefined>;

/** Notes a new contract's block, if it's too late for the search from the job market's. */
export function addDeploymentBlock<T extends Blocks>(network: T, block: number): T {
  if (block < network.fromBlock + LAUNCH_BLOCKS) return network;
  return { ...network, deploymentBlocks: [...(network.deploymentBlocks ?? []), block] };
}

/** Endpoints take turns, so that only one has to search. What it finds is only a hint for the others. */
export function createDeploymentFinder(blocks: Blocks): FindDeployment {
  const searches = new Map<PublicClient, Search>();
  const hints = new Map<Hex, Position | undefined>();
  const turns = new Mutex();

  async function findInBlocks(node: PublicClient, hash: Hex): Promise<Transaction | undefined> {
    const hinted = await readAt(node, hints.get(hash), hash);
    if (hinted !== undefined) return hinted;

    const search = searches.get(node) ?? createSearch(node, blocks);
    searches.set(node, search);
    hints.set(hash, await search(hash));
    return await readAt(node, hints.get(hash), hash);
  }

  return async (node, hash) => {
    const indexed = await node.getTransaction({ hash }).catch(ignoreRpcError);
    // An endpoint may still serve a pending transaction that another one has replaced.
    const isMined = indexed !== undefined && indexed.blockNumber !== null;
    return isMined ? indexed : await turns.run(() => findInBlocks(node, hash.toLowerCase() as Hex));
  };
}

/** Reads no block twice. */
function createSearch(node: PublicClient, { fromBlock, deploymentBlocks = [] }: Blocks): Search {
  const launchBlocks = Array.from({ length: LAUNCH_BLOCKS }, (_, offset) => fromBlock + offset);
  const unread = new Set([...deploymentBlocks, ...launchBlocks]);
  const positions = new Map<Hex, Position>();

  return async (hash) => {
    for (const number of unread) {
      if (positions.has(hash)) break;

      const blockNumber = BigInt(number);
      const block = await node.getBlock({ blockNumber }).catch(ignoreRpcError);
      // An endpoint without one of the launch's blocks has pruned them, or hasn't got that far.
      if (block === undefined && !deploymentBlocks.includes(number)) break;

      for (const [index, each] of (block?.transactions ?? []).entries()) positions.set(each, { blockNumber, index });
      unread.delete(number);
    }
    return positions.get(hash);
  };
}

async function readAt(node: PublicClient, position: Position | undefined, hash: Hex): Promise<Transaction | undefined> {
  const found = position && (await node.getTransaction(position).catch(ignoreRpcError));
  return found?.hash === hash ? found : undefined;
}

function ignoreRpcError(error: unknown): undefined {
  if (!(error instanceof BaseError)) throw error;
}
