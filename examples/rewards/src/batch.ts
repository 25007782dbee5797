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
import { type Address, encodeFunctionData, erc20Abi, type Hex, parseAbi, zeroHash } from "viem";
import * as z from "zod";
import { getBatchKey, type State } from "./distributor.ts";
import { readJson, writeJsonAtomic } from "./files.ts";
import type { List } from "./lists.ts";
import { formatAmount, type Payout, parseAmount } from "./project.ts";
import { STAND_IN_SAFE } from "./settings.ts";

/** What is fixed when a batch is written. The rest follows from the list. */
type Terms = {
  readonly nonce: bigint;
  /** What the distributor gets. */
  readonly funding: bigint;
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
    const isSame = isDeepStrictEqual(saved, batch) && isWithinLimits(payout, list, terms);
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
  if (list === undefined) return { ...common, funding: 0n, deposit: 0n };

  const { free } = await getAccount(client, { token: feeToken.address, account: operator });
  const deposit = parseAmount(settings.deposit, feeToken) - free;
  const funding = list.total - state.paid - state.funds;
  return { ...common, funding: funding > 0n ? funding : 0n, deposit: deposit > 0n ? deposit : 0n };
}

/** Anyone can change the two balances by sending tokens, so a file's amounts are only held to their limits. */
function isWithinLimits({ settings, feeToken }: Payout, list: List | undefined, terms: Terms): boolean {
  return terms.deposit <= parseAmount(settings.deposit, feeToken) && terms.funding <= (list?.total ?? 0n);
}

function readTerms({ createdAt, meta, transactions }: z.infer<typeof batchSchema>): Terms {
  const toNumber = (text = ""): bigint => (/^\d{1,77}$/.test(text) ? BigInt(text) : 0n);
  const readAmount = (method: string): bigint =>
    toNumber(transactions.find(({ contractMethod }) => contractMethod?.name === method)?.contractInputsValues?.amount);

  const nonce = toNumber(/Safe nonce (\d+)$/.exec(meta.name)?.[1]);
  return { nonce, funding: readAmount("transfer"), deposit: readAmount("deposit"), createdAt };
}

function buildBatch(payout: Payout, state: State, list: List | undefined, terms: Terms): SafeBatch {
  const { client, distributor, token, settings } = payout;
  const number = state.batches.length + 1;
  const subject = list
    ? `${list.accounts} accounts, ${formatAmount(list.total, token)} in total`
    : "take back the rest";
  const name = `Rewards batch ${number} (${subject}), for Safe nonce ${terms.nonce}`;

  const args = [getBatchKey(distributor, number), name, list?.id ?? zeroHash, 0] as const;
  const record = toCall(RESULT_REGISTRY, encodeFunctionData({ abi: drawRegistryAbi, functionName: "commit", args }));
  const { calls, description } = list === undefined ? takeBack(payout, state) : agree(payout, list, terms);

  const { chainId } = client;
  const { createdAt } = terms;
  return createSafeBatch({ chainId, safe: settings.safe, name, description, calls: [record, ...calls], createdAt });
}

type Action = { readonly calls: readonly EncodedCall[]; readonly description: string };

function agree(payout: Payout, list: List, { funding, deposit }: Terms): Action {
  const { client, distributor, operator, token, feeToken } = payout;
  const transfer = encodeFunctionData({ abi: erc20Abi, functionName: "transfer", args: [distributor, funding] });
  const fee = { market: client.market, token: feeToken.address, amount: deposit };

  const calls = [
    ...(funding > 0n ? [toCall(token.address, transfer)] : []),
    agreeOn(distributor, list.prepared.contentHash),
    ...(deposit > 0n ? [encodeApproveToken(fee), encodeDeposit({ ...fee, account: operator })] : []),
  ];
  const description =
    `Agrees on a list of ${list.accounts} accounts and ${formatAmount(list.total, token)} in total, with the Merkle root ${list.root}. ` +
    `Sends ${formatAmount(funding, token)} to the distributor ${distributor}. ` +
    `Deposits ${formatAmount(deposit, feeToken)} for job fees, which the operator ${operator} can spend or withdraw.`;
  return { calls, description };
}

function takeBack({ distributor }: Payout, { agreedContent }: State): Action {
  const call = toCall(distributor, encodeFunctionData({ abi, functionName: "takeBack" }));
  const description = `Takes back what the distributor ${distributor} doesn't owe. After the claim period, that includes unclaimed rewards.`;
  if (agreedContent === undefined) return { calls: [call], description };

  return { calls: [agreeOn(distributor, zeroHash), call], description: `Withdraws the agreed list. ${description}` };
}

function agreeOn(distributor: Address, contentHash: Hex): EncodedCall {
  return toCall(distributor, encodeFunctionData({ abi, functionName: "agreeOn", args: [contentHash] }));
}

function toCall(to: Address, data: Hex): EncodedCall {
  return { to, data, value: 0n };
}
