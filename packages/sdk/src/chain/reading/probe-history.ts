import { errorText, parseRpcLimitError } from "@quorate/chain/internal";
import { type Address, numberToHex } from "viem";

/** Sends a JSON-RPC request. */
export type Send = (method: string, ...params: readonly unknown[]) => Promise<unknown>;

/** A contract, and a range of blocks that includes both ends. */
type Range = { readonly address: Address; readonly from: number; readonly to: number };

/** Blocks at the start of a range that are inspected one by one for a sign of its history. */
const CONSECUTIVE_BLOCKS = 16;
const NEARBY_BLOCKS = 256;
/** How clients word missing history, besides what `parseRpcLimitError` knows. */
const HISTORY_MISSING =
  /header not found|block at number .* could not be found|state.*(unavailable|not available)|no state|BlockOutOfRange/i;

/** Whether an error means that the endpoint no longer has old blocks, logs or state. */
export function isPruned(error: unknown): boolean {
  return parseRpcLimitError(error)?.kind === "pruned" || HISTORY_MISSING.test(errorText(error));
}

/**
 * Checks that a range is empty on chain, and not just at this endpoint: many answer `[]` for blocks that they've pruned.
 * Pruning drops the oldest logs first, so serving any log from the start of the range vouches for the rest.
 *
 * @param range From the start of a search up to the block before its first log.
 * @returns False if the endpoint has pruned the range, or can't show that it hasn't.
 * @throws The endpoint's other errors.
 */
export async function keepsHistory(send: Send, { address, from, to }: Range): Promise<boolean> {
  try {
    let offset = 0;
    for (; from + offset <= to; offset = offset < CONSECUTIVE_BLOCKS ? offset + 1 : 2 * offset) {
      const hasLogs = await hasLogsOnChain(send, from + offset);
      if (hasLogs && !(await hasAnyLog(send, from + offset))) return false;
      if (hasLogs) break;
      if (offset === CONSECUTIVE_BLOCKS && (await hasNearbyWitness(send, from))) return true;
    }

    // Some blocks were skipped. An endpoint with state that old is an archive.
    if (offset > CONSECUTIVE_BLOCKS) await send("eth_getCode", address, numberToHex(from));
    return true;
  } catch (error) {
    if (isPruned(error)) return false;
    throw error;
  }
}

/** On a quiet chain, whether the endpoint serves a log near the start of a range, with only empty blocks up to it. */
async function hasNearbyWitness(send: Send, from: number): Promise<boolean> {
  const blocks = {
    fromBlock: numberToHex(Math.max(0, from - NEARBY_BLOCKS)),
    toBlock: numberToHex(from + NEARBY_BLOCKS),
  };
  const logs = await send("eth_getLogs", blocks).catch(() => undefined);
  const witness = Number(Array.isArray(logs) ? logs[0]?.blockNumber : undefined);
  if (!(witness <= from + NEARBY_BLOCKS)) return false;

  for (let block = from + CONSECUTIVE_BLOCKS + 1; block < witness; block++)
    if (await hasLogsOnChain(send, block)) return false;
  return true;
}

async function hasLogsOnChain(send: Send, block: number): Promise<boolean> {
  const header = await send("eth_getBlockByNumber", numberToHex(block), false);
  if (header === null) throw new Error(`Block ${block}: header not found.`);

  const { number, logsBloom } = Object(header);
  if (Number(number) !== block || typeof logsBloom !== "string")
    throw new Error(`The RPC endpoint sent an invalid header for block ${block}.`);
  return !/^0x0*$/.test(logsBloom);
}

async function hasAnyLog(send: Send, block: number): Promise<boolean> {
  const isFilled = (logs: unknown): boolean => Array.isArray(logs) && logs.length > 0;
  const tag = numberToHex(block);

  try {
    return isFilled(await send("eth_getLogs", { fromBlock: tag, toBlock: tag }));
  } catch (error) {
    if (isPruned(error)) throw error;
    // Some endpoints only search the logs of named contracts.
    const receipts = await send("eth_getBlockReceipts", tag);
    return Array.isArray(receipts) && receipts.some((receipt) => isFilled(receipt?.logs));
  }
}
