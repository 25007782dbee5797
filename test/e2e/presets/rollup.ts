// Makes anvil act like an OP Stack chain: a receipt comes before its block, and a transaction pays for its L1 data.
import { deflateRawSync } from "node:zlib";
import {
  type Address,
  concat,
  type Hex,
  hexToBytes,
  keccak256,
  numberToHex,
  parseTransaction,
  recoverTransactionAddress,
  type TransactionSerialized,
  toFunctionSelector,
} from "viem";
import type { Anvil } from "../../integration/chain/anvil.ts";

/** Answers a JSON-RPC call, or throws its error object. */
export type Forward = (method: string, params: readonly unknown[]) => Promise<unknown>;

export type Rollup = {
  /** One user's access to the chain. */
  addView(): Forward;
  /** Mines a block. Those who sent its transactions get their receipts, but read the earlier state until `seal`. */
  mine(): Promise<void>;
  seal(): void;
};

/** Wei per compressed byte: about OP Sepolia's, with L1 gas at 1 gwei. */
const FEE_PER_BYTE = 170_000_000n;
const MIN_BYTES = 100;

const ORACLE: Address = "0x420000000000000000000000000000000000000F";

/** `getL1FeeUpperBound(size)` returns the fee of `size` bytes and a signature. Other functions return 0. */
const ORACLE_CODE = concat([
  // (calldataload(4) + 68) * FEE_PER_BYTE
  "0x60043560440167",
  numberToHex(FEE_PER_BYTE, { size: 8 }),
  "0x02",
  // * (calldataload(0) >> 224 == selector)
  "0x60003560e01c63",
  toFunctionSelector("getL1FeeUpperBound(uint256)"),
  "0x1402",
  // Return that word.
  "0x60005260206000f3",
]);

/** Which parameter of a method names the block. */
const BLOCK_PARAMETER: Readonly<Record<string, number>> = {
  eth_call: 1,
  eth_estimateGas: 1,
  eth_feeHistory: 1,
  eth_getBalance: 1,
  eth_getBlockByNumber: 0,
  eth_getCode: 1,
  eth_getStorageAt: 2,
  eth_getTransactionCount: 1,
};

/** A block is late only for its senders, so that others see at once what a test writes directly to anvil. */
type View = { hasSent: boolean; head: bigint | undefined };

export async function createRollup(anvil: Anvil, forward: Forward): Promise<Rollup> {
  await anvil.test.setCode({ address: ORACLE, bytecode: ORACLE_CODE });
  const views: View[] = [];
  const charges = new Map<Hex, { readonly address: Address; readonly fee: bigint }>();

  async function admit(raw: TransactionSerialized): Promise<void> {
    if (charges.has(keccak256(raw))) return;

    const bytes = hexToBytes(raw);
    const fee = BigInt(Math.max(MIN_BYTES, Math.min(bytes.length, deflateRawSync(bytes).length))) * FEE_PER_BYTE;
    const address = await recoverTransactionAddress({ serializedTransaction: raw });
    const { gas = 0n, gasPrice = 0n, maxFeePerGas = gasPrice, value = 0n } = parseTransaction(raw);

    const [have, want] = [await anvil.public.getBalance({ address }), gas * maxFeePerGas + value + fee];
    if (have < want)
      throw { code: -32003, message: `insufficient funds for gas * price + value: have ${have} want ${want}` };
    charges.set(keccak256(raw), { address, fee });
  }

  async function answer(view: View, method: string, params: readonly unknown[]): Promise<unknown> {
    if (method === "eth_sendRawTransaction") {
      await admit(params[0] as TransactionSerialized);
      view.hasSent = true;
    }
    if (method === "eth_getTransactionReceipt") {
      const [receipt, charge] = [await forward(method, params), charges.get(params[0] as Hex)];
      return receipt && charge ? { ...receipt, l1Fee: numberToHex(charge.fee) } : receipt;
    }
    return view.head === undefined ? forward(method, params) : readAt(view.head, forward, method, params);
  }

  return {
    addView() {
      const view: View = { hasSent: false, head: undefined };
      views.push(view);
      return (method, params) => answer(view, method, params);
    },
    async mine() {
      const head = await anvil.public.getBlockNumber();
      for (const view of views) Object.assign(view, { head: view.hasSent ? head : undefined, hasSent: false });
      await anvil.rpc("evm_mine");

      const { transactions } = await anvil.public.getBlock();
      for (const { address, fee } of transactions.flatMap((hash) => charges.get(hash) ?? [])) {
        const balance = await anvil.public.getBalance({ address });
        await anvil.test.setBalance({ address, value: balance > fee ? balance - fee : 0n });
      }
    },
    seal() {
      for (const view of views) view.head = undefined;
    },
  };
}

/** Answers as if the chain ended at `head`. */
async function readAt(head: bigint, forward: Forward, method: string, params: readonly unknown[]): Promise<unknown> {
  if (method === "eth_blockNumber") return numberToHex(head);
  if (method === "eth_getBlockByNumber" && Number(params[0]) > head) return null;
  if (method === "eth_getLogs") {
    const logs = (await forward(method, params)) as readonly { readonly blockNumber: Hex }[];
    return logs.filter(({ blockNumber }) => BigInt(blockNumber) <= head);
  }

  const at = BLOCK_PARAMETER[method];
  const isLatest = at !== undefined && (params[at] ?? "latest") === "latest";
  return forward(method, isLatest ? params.toSpliced(at, 1, numberToHex(head)) : params);
}
