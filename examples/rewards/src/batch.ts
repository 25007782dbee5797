// The one transaction that the Safe signs for each list, and for taking back the rest.
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { rewardDistributorAbi as abi, drawRegistryAbi } from "quorate/abi";
import { RESULT_REGISTRY } from "quorate/sdk";
import {
  createSafeBatch,
  type EncodedCall,
  encodeApproveToken,
  encodeDeposit,
  getAccount,
  type SafeBatch,
} from "quorate/sdk/actions";
import { type Address, encodeFunctionData, erc20Abi, type Hex, pad, parseAbi, zeroHash } from "viem";
import * as z from "zod";
import { getBatchKey, getNameKey, getShortfall, type State } from "./distributor.ts";
import { readJson, writeJsonAtomic } from "./files.ts";
import type { List } from "./lists.ts";
import { formatAmount, type Payout, parseAmount } from "./project.ts";
import { STAND_IN_SAFE } from "./settings.ts";

/** What is fixed when a batch is written. The rest follows from the list. */
type Terms = {
  readonly nonce: bigint;
  /** What the distributor gets. */
  readonly funding: bigint;
  /** What a correction takes back from it. */
  readonly refund: bigint;
  /** What the operator's market account gets. */
  readonly deposit: bigint;
  readonly createdAt: number;
};

export type Batch = Terms & { readonly path: string; readonly description: string; readonly isNew: boolean };

const batchSchema = z.looseObject({
  createdAt: z.number(),
  meta: z.looseObject({ name: z.string() }),
  transactions: z.array(
    z.looseObject({
      contractMethod: z.looseObject({ name: z.string() }).nullable(),
      contractInputsValues: z.record(z.string(), z.string()).nullable(),
    }),
  ),
});

/** The file of the Safe's next batch. */
export function getBatchPath({ folder }: Payout, { batches }: State): string {
  return `${folder}/batch-${batches.length + 1}.safe.json`;
}

export function isBatchWaiting(payout: Payout, state: State): boolean {
  return existsSync(getBatchPath(payout, state));
}

/**
 * Writes the next batch, or recomputes the one that is waiting and compares it with its file.
 *
 * @param list Undefined to take back what isn't owed.
 * @param mayReplace Whether the user asked for a correction.
 */
export async function ensureBatch(
  payout: Payout,
  state: State,
  list: List | undefined,
  mayReplace: boolean,
): Promise<Batch> {
  const path = getBatchPath(payout, state);
  const saved = readJson(path, batchSchema);

  if (saved !== undefined) {
    const terms = readTerms(saved);
    const batch = buildBatch(payout, state, list, terms);
    const isSame = isDeepStrictEqual(saved, batch) && isWithinLimits(payout, state, list, terms);
    if (isSame) return { ...terms, path, description: batch.meta.description, isNew: false };
  }

  if (saved !== undefined && !mayReplace) {
    throw new Error(
      `Don't sign ${path}: it isn't the batch that ${list?.path ?? "taking back the rest"} gives now. Undo the change to ` +
        "the lists, the settings or that file. Or the operator replaces the batch: npm start -- --correct",
    );
  }
  if (payout.isReview)
    throw new Error(`There's no ${path} yet. Get it from the operator, who writes it with: npm start`);

  const terms = await chooseTerms(payout, state, list);
  const batch = buildBatch(payout, state, list, terms);
  writeJsonAtomic(path, batch);
  if (saved !== undefined)
    console.log("This replaces the earlier batch. Reject that in the Safe: only one can execute.");
  return { ...terms, path, description: batch.meta.description, isNew: true };
}

export async function readSafeNonce({ client, settings: { safe } }: Payout): Promise<bigint> {
  if (safe === STAND_IN_SAFE) return BigInt(await client.public.getTransactionCount({ address: safe }));

  const safeAbi = parseAbi(["function nonce() view returns (uint256)"]);
  return await client.public.readContract({ address: safe, abi: safeAbi, functionName: "nonce" });
}

/** Tops up both accounts, so that what is left from earlier lists is used first. */
async function chooseTerms(payout: Payout, state: State, list: List | undefined): Promise<Terms> {
  const { client, operator, feeToken, settings } = payout;
  const common = { nonce: await readSafeNonce(payout), createdAt: state.now * 1_000 };
  if (list === undefined) return { ...common, funding: 0n, refund: 0n, deposit: 0n };

  const { free } = await getAccount(client, { token: feeToken.address, account: operator });
  const deposit = max(parseAmount(settings.deposit, feeToken) - free, 0n);

  const shortfall = getShortfall(state, list);
  const refund = state.agreedContent === undefined ? 0n : max(-shortfall, 0n);
  return { ...common, funding: max(shortfall, 0n), refund, deposit };
}

/** Anyone can raise the two balances by sending tokens, so a file's amounts are only held to their limits. */
export function isWithinLimits(payout: Payout, state: State, list: List | undefined, terms: Terms): boolean {
  if (list === undefined) return true;

  const shortfall = getShortfall(state, list);
  return (
    terms.deposit <= parseAmount(payout.settings.deposit, payout.feeToken) &&
    terms.funding <= max(list.total - state.total, shortfall) &&
    terms.refund <= max(-shortfall, 0n)
  );
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

function readTerms({ createdAt, meta, transactions }: z.infer<typeof batchSchema>): Terms {
  const toNumber = (text = ""): bigint => (/^\d{1,77}$/.test(text) ? BigInt(text) : 0n);
  const read = (method: string, input: string): bigint =>
    toNumber(transactions.find(({ contractMethod }) => contractMethod?.name === method)?.contractInputsValues?.[input]);

  return {
    nonce: toNumber(/Safe nonce (\d+)$/.exec(meta.name)?.[1]),
    funding: read("transfer", "amount"),
    refund: read("takeBackUpTo", "limit"),
    deposit: read("deposit", "amount"),
    createdAt,
  };
}

function buildBatch(payout: Payout, state: State, list: List | undefined, terms: Terms): SafeBatch {
  const { client, distributor, token, settings } = payout;
  const number = state.batches.length + 1;
  const subject = list ? `${countAccounts(list)}, ${formatAmount(list.total, token)} in total` : "take back the rest";
  const name = `Rewards batch ${number} (${subject}), for Safe nonce ${terms.nonce}`;

  const records = [
    record(getBatchKey(distributor, number), name, list?.id ?? zeroHash),
    ...(number === 1 ? [record(getNameKey(settings.name), "Rewards distributor", pad(distributor))] : []),
  ];
  const { calls, description } = list === undefined ? takeBack(payout, state) : agree(payout, list, terms);

  const batch = { chainId: client.chainId, safe: settings.safe, name, description, createdAt: terms.createdAt };
  return createSafeBatch({ ...batch, calls: [...records, ...calls] });
}

function record(key: Hex, label: string, value: Hex): EncodedCall {
  const data = encodeFunctionData({ abi: drawRegistryAbi, functionName: "commit", args: [key, label, value, 0] });
  return toCall(RESULT_REGISTRY, data);
}

type Action = { readonly calls: readonly EncodedCall[]; readonly description: string };

function agree(payout: Payout, list: List, { funding, refund, deposit }: Terms): Action {
  const { client, distributor, operator, token, feeToken } = payout;
  const transfer = encodeFunctionData({ abi: erc20Abi, functionName: "transfer", args: [distributor, funding] });
  const takeBackSurplus = encodeFunctionData({ abi, functionName: "takeBackUpTo", args: [refund] });
  const fee = { market: client.market, token: feeToken.address, amount: deposit };

  const calls = [
    ...(funding > 0n ? [toCall(token.address, transfer)] : []),
    agreeOn(distributor, list.prepared.contentHash),
    ...(refund > 0n ? [toCall(distributor, takeBackSurplus)] : []),
    ...(deposit > 0n ? [encodeApproveToken(fee), encodeDeposit({ ...fee, account: operator })] : []),
  ];
  const description =
    `Agrees on a list of ${countAccounts(list)} and ${formatAmount(list.total, token)} in total, with the Merkle root ${list.root}. ` +
    `Sends ${formatAmount(funding, token)} to the distributor ${distributor}. ` +
    (refund > 0n
      ? `Takes back ${formatAmount(refund, token)} that this list doesn't need, which ends a claim period that is over. `
      : "") +
    `Deposits ${formatAmount(deposit, feeToken)} for job fees, which the operator ${operator} can spend or withdraw.`;
  return { calls, description };
}

function takeBack({ distributor }: Payout, { agreedContent }: State): Action {
  const call = toCall(distributor, encodeFunctionData({ abi, functionName: "takeBack" }));
  const description = `Takes back what the distributor ${distributor} doesn't owe. After the claim period, that includes unclaimed rewards.`;
  if (agreedContent === undefined) return { calls: [call], description };

  return { calls: [agreeOn(distributor, zeroHash), call], description: `Withdraws the agreed list. ${description}` };
}

function countAccounts({ accounts }: List): string {
  return accounts === 1 ? "1 account" : `${accounts} accounts`;
}

function agreeOn(distributor: Address, contentHash: Hex): EncodedCall {
  return toCall(distributor, encodeFunctionData({ abi, functionName: "agreeOn", args: [contentHash] }));
}

function toCall(to: Address, data: Hex): EncodedCall {
  return { to, data, value: 0n };
}
