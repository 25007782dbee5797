import { createLogReader, type KnownLogRange, type LogSearch } from "@quorate/chain/internal";
import { type Address, type Hex, numberToHex } from "viem";
import * as z from "zod";
import { hexData, MAX_REQUESTS, NoAnswer, quantity, RangeTooLong, type Send } from "./endpoints.ts";

/** A contract's logs with one first topic, in a range of blocks that includes both ends. */
export type LogQuery = { readonly address: Address; readonly topic: Hex; readonly from: number; readonly to: number };

/** A log, with lowercase hex. */
export type Log = {
  readonly address: Hex;
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly blockNumber: number;
  readonly transactionHash: Hex;
  readonly transactionIndex: number;
  readonly logIndex: number;
};

const logsSchema: z.ZodType<Log[]> = z.array(
  z.object({
    address: hexData(20),
    topics: z.array(hexData(32)).max(4),
    data: hexData(),
    blockNumber: quantity,
    transactionHash: hexData(32),
    transactionIndex: quantity,
    logIndex: quantity,
  }),
);
const receiptsSchema = z.array(z.object({ logs: logsSchema }));

const MAX_LOGS = 1_000_000;
const PAGES_AT_ONCE = 4;
/** After this many pages in a row with few logs, pages have grown as wide as the endpoint allows. */
const SPARSE = { pages: 1_000, logs: 100 } as const;

/**
 * Yields all logs of a query in chain order, in pages of a size that the endpoint answers in full. They only count once
 * `keepsHistory` has passed.
 *
 * @throws RangeTooLong as soon as the endpoint's limit is known, which usually takes one request.
 */
export async function* readLogs(send: Send, query: LogQuery, logRange: KnownLogRange): AsyncGenerator<Log> {
  let count = 0;
  let sparsePages = 0;
  /** Errors may have narrowed the current page, so it says less about the limit. */
  let widestSparse = 0;
  const search: LogSearch<Log> = {
    ...query,
    concurrency: PAGES_AT_ONCE,
    fetchPage: (from, to) => readPage(send, { ...query, from, to }),
    beforeRound({ blocksLeft, pageBlocks, isLimit, requests, failure }) {
      const isWidest = isLimit || (sparsePages >= SPARSE.pages && failure === undefined);
      const limit = isLimit ? pageBlocks : Math.max(pageBlocks, widestSparse);
      if (isWidest && requests + blocksLeft / limit > MAX_REQUESTS)
        throw new RangeTooLong(query.to - query.from + 1, limit);
    },
  };

  for await (const { from, to, logs } of createLogReader(logRange).read(search)) {
    count += logs.length;
    if (count > MAX_LOGS) throw new NoAnswer("tooLarge");

    sparsePages = logs.length < SPARSE.logs ? sparsePages + 1 : 0;
    widestSparse = sparsePages === 0 ? 0 : Math.max(widestSparse, to - from + 1);
    yield* logs;
  }
}

/** An endpoint that caps its response keeps the first logs or the last, so asking again for both ends finds more. */
async function readPage(send: Send, page: LogQuery): Promise<readonly Log[]> {
  const logs = await requestLogs(send, page);
  const [first, last] = [logs[0]?.blockNumber, logs.at(-1)?.blockNumber];
  if (first === undefined || last === undefined) return logs;
  // Logs of a single block would fill the response again, so that block is left out.
  const gap = first === last ? 1 : 0;
  for (const end of [
    { ...page, to: first - gap },
    { ...page, from: last + gap },
  ]) {
    const expected = logs.filter((log) => matches(log, end)).length;
    const isCutOff = end.from <= end.to && (await requestLogs(send, end)).length !== expected;
    // It's the refusal that the endpoint should have sent, so the reader narrows the page.
    if (isCutOff) throw new Error("too many logs");
  }
  // A range can't be narrower than one block. Caps are round numbers.
  if (first !== last || logs.length % 100 !== 0) return logs;
  return sortLogs(
    (await readReceiptLogs(send, first)).filter((log) => matches(log, page)),
    logs.length,
  );
}

async function requestLogs(send: Send, query: LogQuery): Promise<readonly Log[]> {
  const { address, topic, from, to } = query;
  const filter = { address, topics: [topic], fromBlock: numberToHex(from), toBlock: numberToHex(to) };
  const logs = logsSchema.parse(await send("eth_getLogs", filter));
  if (!logs.every((log) => matches(log, query))) throw new NoAnswer("silent");
  return sortLogs(logs);
}

async function readReceiptLogs(send: Send, block: number): Promise<readonly Log[]> {
  return receiptsSchema
    .parse((await send("eth_getBlockReceipts", numberToHex(block))) ?? [])
    .flatMap(({ logs }) => logs);
}

function matches({ address, topics, blockNumber }: Log, query: LogQuery): boolean {
  return address === query.address && topics[0] === query.topic && blockNumber >= query.from && blockNumber <= query.to;
}

/** Rejects a log that comes twice, and fewer than `least`. */
function sortLogs(logs: readonly Log[], least = 0): readonly Log[] {
  const compare = (a: Log, b: Log): number =>
    a.blockNumber - b.blockNumber || a.transactionIndex - b.transactionIndex || a.logIndex - b.logIndex;
  const sorted = logs.toSorted(compare);
  if (sorted.length < least || sorted.some((log, index) => index > 0 && compare(sorted[index - 1] as Log, log) === 0))
    throw new NoAnswer("silent");
  return sorted;
}
