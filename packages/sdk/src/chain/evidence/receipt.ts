// A transaction receipt in the form that a block's header commits to (EIP-2718).
import { concatHex, fromRlp, type Hex, slice, toRlp } from "viem";
import { toRlpInteger } from "./trie.ts";

/** The part of a log that is in the trie. */
export type ReceiptLog = { readonly address: Hex; readonly topics: readonly Hex[]; readonly data: Hex };

/** A receipt as an RPC endpoint returns it. */
export type RpcReceipt = {
  readonly blockHash: Hex;
  readonly type?: Hex | null | undefined;
  readonly status: Hex;
  readonly cumulativeGasUsed: Hex;
  readonly logsBloom: Hex;
  readonly logs: readonly ReceiptLog[];
  readonly depositNonce?: Hex | null | undefined;
  readonly depositReceiptVersion?: Hex | null | undefined;
};

/** The OP Stack's transaction type, which starts each of its blocks. */
const DEPOSIT = 0x7e;

/** Larger first bytes start an RLP list, as in a legacy receipt. */
const MAX_TYPE = 0x7f;

/** Encodes a receipt. Arbitrum's own transaction types have the standard fields. */
export function encodeReceipt(receipt: RpcReceipt): Hex {
  const { status, cumulativeGasUsed, logsBloom, logs, depositNonce, depositReceiptVersion } = receipt;
  const type = Number(receipt.type ?? 0);

  // Before the Canyon upgrade added the version, the root left out the nonce too.
  const deposit = type === DEPOSIT && depositReceiptVersion ? [depositNonce ?? 0, depositReceiptVersion] : [];

  const fields = toRlp([
    toRlpInteger(status),
    toRlpInteger(cumulativeGasUsed),
    logsBloom,
    logs.map(({ address, topics, data }) => [address, topics, data]),
    ...deposit.map(toRlpInteger),
  ]);
  // A legacy receipt has type 0, which takes no byte.
  return concatHex([toRlpInteger(type), fields]);
}

/**
 * Decodes the logs of a receipt. A failed transaction has none.
 *
 * @throws Error if it isn't a receipt.
 */
export function decodeReceiptLogs(encoded: Hex): readonly ReceiptLog[] {
  const isTyped = Number(slice(encoded, 0, 1)) <= MAX_TYPE;
  const [status, , , logs] = fromRlp(isTyped ? slice(encoded, 1) : encoded) as [Hex, Hex, Hex, [Hex, Hex[], Hex][]];
  return status === "0x01" ? logs.map(([address, topics, data]) => ({ address, topics, data })) : [];
}
