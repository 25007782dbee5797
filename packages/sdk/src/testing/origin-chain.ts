import { bloomOf } from "@quorate/chain/internal";
import {
  type Address,
  concat,
  type Hex,
  keccak256,
  numberToHex,
  pad,
  slice,
  toEventSelector,
  toFunctionSelector,
} from "viem";

/** A JSON-RPC request. */
export type Call = { readonly method: string; readonly params?: readonly unknown[] };
/** Answers JSON-RPC requests. */
export type Endpoint = (call: Call) => unknown;
/** A log before it has a place in its block. */
export type TestLog = { block: number; address?: Address; topics: readonly Hex[]; data: Hex };
type OnCall = (data: Hex, block: number) => Hex;

export const TOKEN: Address = `0x${"ab".repeat(20)}`;
export const TRANSFER = "Transfer(address indexed from, address indexed to, uint256 value)";
export const FINAL_BLOCK = 5_000;

export const getAccount = (index: number): Address => pad(numberToHex(index), { size: 20 });
export const getBlockHash = (block: number): Hex => keccak256(numberToHex(block, { size: 4 }));
export const toWords = (...values: readonly (number | bigint)[]): Hex =>
  concat(values.map((value) => numberToHex(value, { size: 32 })));

/** An ERC-20 transfer between numbered accounts. */
export function makeTransfer(block: number, from: number, to: number, value: number): TestLog {
  return { block, topics: [toEventSelector(TRANSFER), toWords(from), toWords(to)], data: toWords(value) };
}

/** Answers `totalSupply` and `balanceOf` as a token with these transfers does. */
export function createToken(transfers: readonly TestLog[]): OnCall {
  return (data, block) => {
    const past = transfers.filter((transfer) => transfer.block <= block);
    const sum = (side: number, account: Hex): bigint =>
      past.reduce((total, log) => (log.topics[side] === account ? total + BigInt(log.data) : total), 0n);
    const getBalance = (account: Hex): bigint => sum(2, account) - sum(1, account);

    if (data === toFunctionSelector("totalSupply()")) return toWords(-getBalance(toWords(0)));
    if (!data.startsWith(toFunctionSelector("balanceOf(address)"))) return "0x";
    const account = slice(data, 4);
    return toWords(account === toWords(0) ? 0 : getBalance(account));
  };
}

/** An honest archive endpoint of chain 31337 with these logs. `TOKEN` is created in the first one's block. */
export function createArchive(given: readonly TestLog[], onCall: OnCall = createToken(given)): Endpoint {
  const logs = given.map(({ block, address = TOKEN, topics, data }, index) => ({
    address,
    topics,
    data,
    blockNumber: numberToHex(block),
    transactionHash: toWords(index + 1),
    transactionIndex: numberToHex(index),
    logIndex: numberToHex(index),
  }));
  const findLogs = (from: unknown, to = from) =>
    logs.filter(({ blockNumber }) => Number(blockNumber) >= Number(from) && Number(blockNumber) <= Number(to));
  return ({ method, params = [] }) => {
    const [first, second] = params;
    switch (method) {
      case "eth_chainId":
        return numberToHex(31_337);
      case "eth_getBlockByNumber": {
        const block = first === "finalized" ? FINAL_BLOCK : Number(first);
        const header = { number: numberToHex(block), hash: getBlockHash(block), timestamp: "0x1", transactions: [] };
        return { ...header, logsBloom: bloomOf(findLogs(block)) };
      }
      case "eth_getLogs": {
        const { address, topics, fromBlock, toBlock } = first as Record<string, string | undefined>;
        return findLogs(fromBlock, toBlock).filter(
          (log) => address === undefined || (log.address === address && log.topics[0] === topics?.[0]),
        );
      }
      case "eth_getBlockReceipts":
        return [{ logs: findLogs(first) }];
      case "eth_getCode":
        return Number(second) < (given[0]?.block ?? 0) ? "0x" : "0x00";
      case "eth_call":
        return onCall((first as { data: Hex }).data, Number(second));
      default:
        throw new Error(`The method ${method} does not exist.`);
    }
  };
}

/** Changes an endpoint's answers to `eth_getLogs`. */
export function changeLogs(
  endpoint: Endpoint,
  change: (logs: Record<string, string>[], range: { from: number; to: number }) => unknown,
): Endpoint {
  return (call) => {
    if (call.method !== "eth_getLogs") return endpoint(call);
    const { fromBlock, toBlock } = (call.params?.[0] ?? {}) as Record<string, string>;
    return change(endpoint(call) as never, { from: Number(fromBlock), to: Number(toBlock) });
  };
}
