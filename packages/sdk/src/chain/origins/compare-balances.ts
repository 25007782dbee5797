import { fromUtf8 } from "@quorate/core/internal";
import { type Address, encodeFunctionData, erc20Abi, type Hex, zeroAddress } from "viem";
import { askEndpoints, NoAnswer, type OriginEndpoints, type Send } from "./endpoints.ts";
import { CALLS_AT_ONCE, callContract } from "./read-table.ts";
import type { ChainOrigin } from "./recipe.ts";

/** What a token reports, and what follows from its transfers. Without an account, it's the supply that earns rewards. */
export type BalanceDifference = {
  readonly block: number;
  readonly account?: Address;
  readonly listed: bigint;
  readonly reported: bigint;
};

/** `unanswered` means that the contract has no working `totalSupply` or `balanceOf`. */
export type BalanceComparison = "equal" | "unanswered" | BalanceDifference;

/** Which balances decide the rewards, besides those at the origin's block. */
export type RewardScope = { readonly earlierBlocks: readonly number[]; readonly excluded: ReadonlySet<Address> };

type Holding = readonly [account: Address, balance: bigint];
type Snapshot = { readonly block: number; readonly supply: bigint; readonly sample: readonly Holding[] };

const SAMPLE_SIZE = 40;
/** Smaller, so that years of monthly rounds fit in a check's time. */
const EARLIER_SAMPLE_SIZE = 8;

/**
 * Compares the balances that follow from a token's transfers with its `totalSupply`, and a sample with its `balanceOf`.
 *
 * @param transfers - What `readTable` returned for the standard `Transfer` event.
 * @throws NoAnswer; the signal's reason.
 */
export async function compareBalances(
  origin: ChainOrigin,
  transfers: Uint8Array,
  scope: RewardScope,
  endpoints: OriginEndpoints,
): Promise<BalanceComparison> {
  const snapshots = [...replayTransfers(transfers, origin.block, scope)];

  const [first, second = first] = await askEndpoints(
    endpoints,
    origin.chainId,
    async (send): Promise<BalanceComparison> => {
      // Newest first, because a pruned endpoint may still have that state.
      for (const snapshot of snapshots.toReversed()) {
        const comparison = await compareSnapshot(send, origin.contract, snapshot, scope);
        if (comparison !== "equal") return comparison;
      }
      return "equal";
    },
  );

  const toKey = (answer: BalanceComparison): string =>
    typeof answer === "string" ? answer : Object.values(answer).join();
  if (toKey(first) !== toKey(second)) throw new NoAnswer("disagree");
  return first;
}

function* replayTransfers(transfers: Uint8Array, lastBlock: number, scope: RewardScope): Generator<Snapshot> {
  const lines = fromUtf8(transfers).split("\n").slice(1, -1);
  const blocks = [...new Set([...scope.earlierBlocks, lastBlock])].sort((a, b) => a - b);
  const balances = new Map<Address, bigint>();

  let next = 0;
  for (const block of blocks) {
    for (; next < lines.length; next += 1) {
      const [at, , from, to, value] = (lines[next] as string).split(",") as [string, Hex, Address, Address, string];
      if (Number(at) > block) break;
      balances.set(from, (balances.get(from) ?? 0n) - BigInt(value));
      balances.set(to, (balances.get(to) ?? 0n) + BigInt(value));
    }

    const holdings = [...balances].filter(([account]) => account !== zeroAddress && !scope.excluded.has(account));
    const supply = holdings.reduce((sum, [, balance]) => sum + balance, 0n);
    yield { block, supply, sample: drawSample(holdings, block === lastBlock ? SAMPLE_SIZE : EARLIER_SAMPLE_SIZE) };
  }
}

/**
 * A quarter are the largest holders. Of the rest, half are drawn by balance, so that dust accounts can't crowd out
 * those who get paid, and half evenly. The randomness is the caller's own: a sponsor could grind a seed in the job.
 */
function drawSample(holdings: readonly Holding[], size: number): readonly Holding[] {
  const sample = new Set<Holding>();
  const fill = (upTo: number, getScore: (balance: number) => number): void => {
    const scored = holdings.map((holding) => ({ holding, score: getScore(Math.abs(Number(holding[1]))) }));
    for (const { holding } of scored.sort((a, b) => b.score - a.score)) {
      if (sample.size >= upTo) return;
      sample.add(holding);
    }
  };

  fill(size / 4, (balance) => balance);
  fill((5 * size) / 8, (balance) => balance / -Math.log(drawFraction()));
  fill(size, drawFraction);
  return [...sample];
}

/** Above 0 and below 1. */
function drawFraction(): number {
  const [word = 0] = crypto.getRandomValues(new Uint32Array(1));
  return (word + 0.5) / 2 ** 32;
}

async function compareSnapshot(
  send: Send,
  contract: Address,
  { block, supply, sample }: Snapshot,
  { excluded }: RewardScope,
): Promise<BalanceComparison> {
  const read = async (data: Hex): Promise<bigint | undefined> => {
    const answer = await callContract(send, { contract, block }, data);
    return answer === undefined || answer.length < 66 ? undefined : BigInt(answer.slice(0, 66));
  };
  const readBalance = (account: Address) =>
    read(encodeFunctionData({ abi: erc20Abi, functionName: "balanceOf", args: [account] }));

  const accounts = [...sample.map(([account]) => account), ...excluded];
  const balances: (bigint | undefined)[] = [];
  for (let at = 0; at < accounts.length; at += CALLS_AT_ONCE)
    balances.push(...(await Promise.all(accounts.slice(at, at + CALLS_AT_ONCE).map(readBalance))));

  for (const [index, [account, listed]] of sample.entries()) {
    const reported = balances[index];
    if (reported !== undefined && reported !== listed) return { block, account, listed, reported };
  }

  const total = await read(encodeFunctionData({ abi: erc20Abi, functionName: "totalSupply" }));
  if (total === undefined || !balances.every((balance) => balance !== undefined)) return "unanswered";
  const reported = balances.slice(sample.length).reduce((rest, balance) => rest - balance, total);

  // Some tokens still count what was sent to the zero address.
  const isEqual = reported === supply || reported - supply === (await readBalance(zeroAddress));
  return isEqual ? "equal" : { block, listed: supply, reported };
}
