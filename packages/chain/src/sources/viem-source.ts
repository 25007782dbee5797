import { checkOptions, endpointName, getServerHealth, type NodeLimits, type OptionNames } from "@quorate/core/internal";
import { createClient, getAddress, type Hex, http } from "viem";
import { SourceLiedError } from "../errors.ts";
import { errorText, isEndpointAnswer } from "../rpc-errors.ts";
import type { BlockHeader, BlockSource, ChainWarning, LogFilter, RawLog } from "../types.ts";
import { headerHash, listUnknownFields, type RpcHeader } from "./header-hash.ts";
import { parseRpcLimitError } from "./limit-errors.ts";
import { getCallWeights, getPresetLimits, MAX_CONCURRENT_REQUESTS } from "./limits.ts";
import { createLogReader, type LogSearch } from "./log-reader.ts";
import { createRateLimiter, getRateLimiter } from "./rate-limiter.ts";

/** The part of a viem client that a source uses. */
export type RpcClient = {
  request(args: { method: string; params?: unknown }, options?: { signal?: AbortSignal }): Promise<unknown>;
};

/** Options of {@link viemBlockSource}. */
export type ViemBlockSourceOptions = {
  /** Name for logs and metrics. Default: the URL's host, without the path, which often contains an API key. */
  readonly name?: string;
  /** Calls per batch during backfill, reduced if the endpoint refuses. Default: 100. 1 turns batching off. */
  readonly batchSize?: number;
  /** The endpoint's limits. Omitted ones are discovered, starting from a known provider's free plan. */
  readonly limits?: NodeLimits | undefined;
  /**
   * Whether to recompute header hashes. `auto` (default) enforces it after the first success, and warns about
   * headers in another format. `require` rejects such chains, and `off` skips it.
   */
  readonly verifyHeaders?: "auto" | "require" | "off";
  /** Maximum response size. Default: 64 MiB. */
  readonly maxResponseBytes?: number;
};

type RpcLog = {
  address: Hex;
  topics: Hex[];
  data: Hex;
  blockNumber: Hex;
  blockHash: Hex;
  transactionHash: Hex;
  transactionIndex: Hex;
  logIndex: Hex;
};

function quantity(value: unknown, what: string, source: string): number {
  const number = typeof value === "string" && /^0x[0-9a-f]{1,13}$/i.test(value) ? Number(value) : Number.NaN;
  if (!Number.isSafeInteger(number)) throw new SourceLiedError(source, `${what} is not a quantity`);
  return number;
}

function bytes(value: unknown, length: number, what: string, source: string): Hex {
  if (typeof value !== "string" || value.length !== 2 + 2 * length || !/^0x[0-9a-f]*$/i.test(value))
    throw new SourceLiedError(source, `${what} is not ${length} bytes`);
  return value.toLowerCase() as Hex;
}

function parseLog(value: unknown, source: string): RawLog {
  const log = (value ?? {}) as Partial<RpcLog>;
  const data = log.data;
  if (typeof data !== "string" || !/^0x(?:[0-9a-f]{2})*$/i.test(data))
    throw new SourceLiedError(source, "data of a log is not hexadecimal");
  const topics = log.topics;
  if (!Array.isArray(topics) || topics.length > 4) throw new SourceLiedError(source, "a log has no list of topics");
  return {
    address: getAddress(bytes(log.address, 20, "address of a log", source)),
    topics: topics.map((topic) => bytes(topic, 32, "topic of a log", source)),
    data: data as Hex,
    blockNumber: quantity(log.blockNumber, "block number of a log", source),
    blockHash: bytes(log.blockHash, 32, "block hash of a log", source),
    transactionHash: bytes(log.transactionHash, 32, "transaction hash of a log", source),
    transactionIndex: quantity(log.transactionIndex, "transaction index of a log", source),
    logIndex: quantity(log.logIndex, "index of a log", source),
  };
}

function parseLogs(value: unknown, source: string): RawLog[] {
  if (!Array.isArray(value)) throw new SourceLiedError(source, "logs are not a list");
  return value.map((log) => parseLog(log, source));
}

function describeUnverified(source: string, header: RpcHeader): ChainWarning {
  // The endpoint chooses these names.
  const names = listUnknownFields(header).filter((key) => /^\w{1,40}$/.test(key));
  const fields = names.length === 0 ? "" : ` (unknown fields: ${names.slice(0, 5).join(", ")})`;
  const message =
    `The header of block ${Number(header.number)} from ${source} can't be checked against its hash${fields}. ` +
    "Such blocks cost more calls, and only other endpoints can expose a false one. " +
    "If the chain was upgraded, update Quorate. If only this endpoint is affected, replace it.";
  return { code: "header-format", message };
}

/** Behind a load balancer, one node may announce a block that others don't have yet. */
const UNKNOWN_BLOCK_ATTEMPTS = 4;

/** Retries while the endpoint reports an unknown block. */
async function retryUnknownBlock<T>(ask: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      const answer = await ask();
      if (answer !== undefined || tries === UNKNOWN_BLOCK_ATTEMPTS) return answer;
    } catch (error) {
      if (
        tries === UNKNOWN_BLOCK_ATTEMPTS ||
        !/(unknown|no such) block|(block|header) not found/i.test(errorText(error))
      )
        throw error;
    }
  }
}

/** The follower has a shorter one, which it extends while the endpoint answers other calls. */
const TIMEOUT_MS = 60_000;

const VIEM_BLOCK_SOURCE_OPTIONS: OptionNames<ViemBlockSourceOptions> = {
  name: true,
  batchSize: true,
  limits: true,
  verifyHeaders: { auto: true, require: true, off: true },
  maxResponseBytes: true,
};

/**
 * Creates a block source over JSON-RPC. Its methods reject with viem's errors, or with `SOURCE_LIED` for a malformed
 * response.
 *
 * @param urlOrClient An HTTP URL, or a viem client or transport.
 */
export function viemBlockSource(urlOrClient: string | RpcClient, options: ViemBlockSourceOptions = {}): BlockSource {
  checkOptions("viemBlockSource", options, VIEM_BLOCK_SOURCE_OPTIONS);
  const name = options.name ?? (typeof urlOrClient === "string" ? endpointName(urlOrClient) : "rpc");
  const mode = options.verifyHeaders ?? "auto";
  const limits: NodeLimits = {
    ...options.limits,
    ...(options.batchSize === undefined ? {} : { batch: options.batchSize }),
  };
  const batchSize = limits.batch ?? 100;
  const clientOf = (url: string, batch: false | { readonly batchSize: number; readonly wait: number }): RpcClient =>
    createClient({
      transport: http(url, {
        batch,
        retryCount: 0,
        timeout: TIMEOUT_MS,
        maxResponseBodySize: options.maxResponseBytes ?? 64 * 1024 * 1024,
      }),
    }) as unknown as RpcClient;
  const unbatched = typeof urlOrClient === "string" ? clientOf(urlOrClient, false) : urlOrClient;
  const batched =
    typeof urlOrClient === "string" && batchSize > 1 ? clientOf(urlOrClient, { batchSize, wait: 0 }) : unbatched;
  const limiter = typeof urlOrClient === "string" ? getRateLimiter(urlOrClient, limits) : createRateLimiter(limits);
  const logReader = createLogReader(
    { limit: limits.logRange },
    typeof urlOrClient === "string" ? getPresetLimits(urlOrClient).logRange : undefined,
  );
  const weightOf = getCallWeights(typeof urlOrClient === "string" ? urlOrClient : "");
  const health = typeof urlOrClient === "string" ? getServerHealth(urlOrClient) : undefined;
  const call = (method: string, params: unknown[], signal?: AbortSignal): Promise<unknown> => {
    const isSearch = method === "eth_getLogs";
    const attempt = (isUnbatched: boolean): Promise<unknown> => {
      const client = isUnbatched ? unbatched : batched;
      const send = (): Promise<unknown> => client.request({ method, params }, signal === undefined ? {} : { signal });
      const silentMs = isSearch ? TIMEOUT_MS : undefined;
      return health?.ask(send, { isAnswer: isEndpointAnswer, signal, silentMs }) ?? send();
    };
    return limiter.take(attempt, { signal, weight: weightOf(method), isSearch });
  };

  /** Field names of the last header whose hash was verified. A header with other fields may be from a newer fork. */
  let provenShape: string | undefined;
  let warning: ChainWarning | undefined;
  function verify(header: RpcHeader): boolean {
    if (mode === "off") return false;
    const shape = Object.keys(header).sort().join();
    // Many chains began with another format, and block 0 only serves to identify the chain.
    const isGenesis = Number(header.number) === 0;
    if (headerHash(header) === header.hash.toLowerCase()) {
      if (!isGenesis) provenShape = shape;
      return true;
    }
    if (mode === "require" || (shape === provenShape && !isGenesis))
      throw new SourceLiedError(
        name,
        `the header of block ${Number(header.number)} does not have the hash that it claims`,
      );
    if (!isGenesis) warning ??= describeUnverified(name, header);
    return false;
  }

  function parseHeader(value: unknown): BlockHeader {
    const header = value as RpcHeader;
    const parsed = {
      number: quantity(header.number, "block number", name),
      hash: bytes(header.hash, 32, "block hash", name),
      parentHash: bytes(header.parentHash, 32, "parent hash", name),
      timestamp: quantity(header.timestamp, "timestamp", name),
      logsBloom: bytes(header.logsBloom, 256, "logs bloom", name),
    };
    return { ...parsed, verified: verify(header) };
  }

  async function header(
    reference: number | Hex | "latest" | "finalized",
    signal?: AbortSignal,
  ): Promise<BlockHeader | undefined> {
    const byHash = typeof reference === "string" && reference.length === 66;
    const tag = typeof reference === "number" ? (`0x${reference.toString(16)}` as const) : reference;
    const found = await call(byHash ? "eth_getBlockByHash" : "eth_getBlockByNumber", [tag, false], signal);
    if (found === null || found === undefined) return undefined;
    const parsed = parseHeader(found);
    if (typeof reference === "number" ? parsed.number !== reference : byHash && parsed.hash !== reference.toLowerCase())
      throw new SourceLiedError(name, `asked for block ${reference}, it returned ${parsed.number} ${parsed.hash}`);
    return parsed;
  }

  /** An endpoint without `eth_getBlockReceipts` is tried only once. */
  let hasReceipts = true;

  return {
    name,
    health,
    answered: () => limiter.answered(),
    logRange: () => logReader.maxBlocks(),
    headerWarning: () => warning,
    async chainId(signal) {
      return quantity(await call("eth_chainId", [], signal), "chain id", name);
    },
    async latest(signal) {
      const found = await header("latest", signal);
      if (found === undefined) throw new SourceLiedError(name, "it has no latest block");
      return found;
    },
    header: (reference, signal) => header(reference, signal),
    async headers(from, to, signal) {
      const numbers = Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => from + i);
      const found = await Promise.all(numbers.map((number) => retryUnknownBlock(() => header(number, signal))));
      const end = found.indexOf(undefined);
      return (end < 0 ? found : found.slice(0, end)) as BlockHeader[];
    },
    async logs(blockHash, filter: LogFilter, signal) {
      const request = {
        blockHash,
        address: filter.address,
        ...(filter.topics === undefined ? {} : { topics: filter.topics }),
      };
      return await retryUnknownBlock(async () => parseLogs(await call("eth_getLogs", [request], signal), name));
    },
    async logsRange(from, to, filter: LogFilter, signal, mayRefuse) {
      const { address, topics } = filter;
      const fetchPage = async (first: number, last: number): Promise<readonly RawLog[]> => {
        const blocks = { fromBlock: `0x${first.toString(16)}`, toBlock: `0x${last.toString(16)}` };
        const request = { ...blocks, address, ...(topics === undefined ? {} : { topics }) };
        return parseLogs(await call("eth_getLogs", [request], signal), name);
      };
      const beforeRound: LogSearch<RawLog>["beforeRound"] = ({ blocksLeft, pageBlocks, failure }) => {
        const isLong = blocksLeft > 2 * MAX_CONCURRENT_REQUESTS * pageBlocks;
        if (mayRefuse && isLong && parseRpcLimitError(failure)?.kind === "range") throw failure;
      };

      const search = { from, to, fetchPage, beforeRound, concurrency: MAX_CONCURRENT_REQUESTS, signal };
      const pages: (readonly RawLog[])[] = [];
      for await (const { logs } of logReader.read(search)) pages.push(logs);
      return pages.flat();
    },
    async allLogs(blockHash, signal) {
      if (!hasReceipts) throw new Error(`${name} has no receipts of whole blocks`);
      const receipts = await call("eth_getBlockReceipts", [blockHash], signal).catch((error: unknown) => {
        if (parseRpcLimitError(error)?.kind === "missing") hasReceipts = false;
        throw error;
      });
      if (!Array.isArray(receipts)) throw new SourceLiedError(name, `it has no receipts of block ${blockHash}`);
      return receipts.flatMap((receipt) => parseLogs((receipt as { logs?: unknown } | null)?.logs, name));
    },
    finalized: (signal) => header("finalized", signal),
  };
}
