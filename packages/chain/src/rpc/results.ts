// What counts as the answer to a call. Everything else is a failure of the endpoint.

import { HttpRequestError } from "viem";
import { classifyBroadcastError, findHttpStatus, findRpcCode, revertData } from "../rpc-errors.ts";
import { isBroadcast, type RpcCall } from "./endpoint.ts";

type Check = (value: unknown) => boolean;

const matches =
  (pattern: RegExp): Check =>
  (value) =>
    typeof value === "string" && pattern.test(value);
const orNull =
  (check: Check): Check =>
  (value) =>
    value === null || check(value);
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const hasFields =
  (checks: Readonly<Record<string, Check>>): Check =>
  (value) =>
    Object.entries(checks).every(([field, check]) => check(Object(value)[field]));

const isQuantity = matches(/^0x[0-9a-f]+$/i);
const isData = matches(/^0x[0-9a-f]*$/i);
const isLog = hasFields({ topics: listOf(isData), data: isData, blockNumber: orNull(isQuantity) });
const isBlock = hasFields({ number: orNull(isQuantity), timestamp: isQuantity });
const isTransaction = hasFields({ input: isData });

/** The results of the methods that Quorate calls. Only fields that every client has are checked. */
const RESULTS: Readonly<Record<string, Check>> = {
  eth_blockNumber: isQuantity,
  eth_call: isData,
  eth_chainId: isQuantity,
  eth_estimateGas: isQuantity,
  eth_gasPrice: isQuantity,
  eth_getBalance: isQuantity,
  eth_getBlockByHash: orNull(isBlock),
  eth_getBlockByNumber: orNull(isBlock),
  eth_getCode: isData,
  eth_getLogs: listOf(isLog),
  eth_getTransactionByBlockNumberAndIndex: orNull(isTransaction),
  eth_getTransactionByHash: orNull(isTransaction),
  eth_getTransactionCount: isQuantity,
  eth_getTransactionReceipt: orNull(hasFields({ transactionHash: isData, logs: listOf(isLog) })),
  eth_maxPriorityFeePerGas: isQuantity,
  eth_sendRawTransaction: isQuantity,
};

/** The methods that run a contract. */
const CAN_REVERT = /^eth_(call|estimateGas|fillTransaction|createAccessList|simulateV1)$/;

/**
 * Returns a result if it has the shape that its method promises.
 *
 * @throws viem's `HttpRequestError`, as for a response that isn't JSON.
 */
export function requireResult({ method, params }: RpcCall, result: unknown, url: string): unknown {
  // Other blocks may not exist yet.
  const isLatestBlock = method === "eth_getBlockByNumber" && Object(params)[0] === "latest";
  const check = isLatestBlock ? isBlock : RESULTS[method];

  // The methods of test nodes may return nothing.
  if (check?.(result) ?? (result !== undefined || !method.startsWith("eth_"))) return result;
  throw new HttpRequestError({ url, details: `The response to ${method} is malformed.` });
}

/** Whether an error is what any healthy endpoint would answer: a revert, or a known verdict on a transaction. */
export function isResult(call: RpcCall, error: unknown): boolean {
  if (findRpcCode(error) === undefined) return false;

  // A gateway's error may read like a revert.
  const data = revertData(error);
  const isRevert = data !== undefined && (data !== "0x" || (findHttpStatus(error) ?? 400) === 400);
  if (isBroadcast(call)) return isRevert || classifyBroadcastError(error) !== "unknown";
  return isRevert && CAN_REVERT.test(call.method);
}
