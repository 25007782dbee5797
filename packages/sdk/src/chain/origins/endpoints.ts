import { errorText, type KnownLogRange, logRangeOf, parseRpcLimitError, rpcEndpoints } from "@quorate/chain/internal";
import { type Hex, numberToHex, type Transport } from "viem";
import * as z from "zod";
import type { AnyPublicClient } from "../clients/viem-clients.ts";
import { isPruned, type Send } from "../reading/probe-history.ts";

/** Your own RPC endpoints. Those of other chains are skipped, so one list can serve several origins. */
export type OriginEndpoints = {
  /** URLs in order of preference, or a function that returns those of a chain. */
  readonly rpc?: readonly string[] | ((chainId: number) => readonly string[]) | undefined;
  /** Asked after `rpc`. Each endpoint of a `fallback` transport is asked on its own. */
  readonly client?: AnyPublicClient | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Why there is no answer. If endpoints fail in different ways, the first of these is reported. */
const OBSTACLES = ["disagree", "tooLarge", "archive", "notFinal", "silent", "noEndpoint"] as const;
export type Obstacle = (typeof OBSTACLES)[number];

/** Endpoints can't tell what the chain held. That says nothing about the data. */
export class NoAnswer extends Error {
  readonly obstacle: Obstacle;

  constructor(obstacle: Obstacle, cause?: unknown) {
    super(obstacle, { cause });
    this.obstacle = obstacle;
  }
}

/** The endpoint searches too few blocks at a time to cover a recipe's range. */
export class RangeTooLong extends NoAnswer {
  readonly details: Readonly<Record<"blocks" | "logRange", number>>;

  constructor(blocks: number, logRange: number) {
    super("tooLarge");
    this.details = { blocks, logRange };
  }
}

export type { Send };

type Endpoint = Pick<ReturnType<Transport>, "request" | "value">;
type Request = (call: { method: string; params: unknown }, options: { signal: AbortSignal }) => Promise<unknown>;

/** Per recipe and endpoint. */
export const MAX_REQUESTS = 20_000;
/** Old state takes an endpoint longer to find. */
const ARCHIVE_TIMEOUT_MS = 30_000;

/**
 * Asks a chain's endpoints until two have answered, or none is left.
 *
 * @returns One or two answers.
 * @throws NoAnswer; the signal's reason.
 */
export async function askEndpoints<T>(
  endpoints: OriginEndpoints,
  chainId: number,
  ask: (send: Send, logRange: KnownLogRange) => Promise<T>,
): Promise<readonly [T, ...T[]]> {
  const { signal } = endpoints;
  const queue = listEndpoints(endpoints, chainId);
  const failures: NoAnswer[] = [];
  const throttled: string[] = [];
  const hasPeers = queue.length > 1;
  const findAnswer = async (): Promise<T[]> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const send = limitRequests(next.request as Request, AbortSignal.any(signal === undefined ? [] : [signal]));
      try {
        if (quantity.parse(await send("eth_chainId")) === chainId) return [await ask(send, logRangeOf(next.value))];
      } catch (error) {
        signal?.throwIfAborted();
        if (hasPeers && next.value?.url && parseRpcLimitError(error)?.kind === "rate") throttled.push(next.value.url);
        failures.push(error instanceof NoAnswer ? error : new NoAnswer(isPruned(error) ? "archive" : "silent", error));
      }
    }
    return [];
  };
  const answers = (await Promise.all([findAnswer(), findAnswer()])).flat();
  if (answers.length === 0) {
    // Alone, an endpoint waits out its rate limit.
    queue.push(...throttled.splice(0).flatMap((url) => listEndpoints({ rpc: [url] }, chainId)));
    answers.push(...(await findAnswer()));
  }
  if (answers.length > 0) return answers as [T, ...T[]];
  failures.sort((a, b) => OBSTACLES.indexOf(a.obstacle) - OBSTACLES.indexOf(b.obstacle));
  throw failures[0] ?? new NoAnswer("noEndpoint");
}

function listEndpoints({ rpc = [], client }: OriginEndpoints, chainId: number): Endpoint[] {
  const { transports } = (client?.transport ?? {}) as { transports?: readonly Endpoint[] };
  const urls = typeof rpc === "function" ? rpc(chainId) : rpc;
  const all: readonly Endpoint[] = [
    ...rpcEndpoints(urls, { timeoutMs: ARCHIVE_TIMEOUT_MS }).map((transport) => transport({})),
    ...(transports ?? (client === undefined ? [] : [{ request: client.request, value: client.transport }])),
  ];
  // Two spellings of one URL count as one endpoint.
  const getKey = ({ value }: Endpoint, index: number): unknown => (value?.url ? new URL(value.url).href : index);
  return [...new Map(all.map((each, index) => [getKey(each, index), each])).values()];
}

function limitRequests(request: Request, signal: AbortSignal): Send {
  let count = 0;
  return async (method, ...params) => {
    signal.throwIfAborted();
    count += 1;
    if (count > MAX_REQUESTS) throw new NoAnswer("tooLarge");
    return await request({ method, params }, { signal });
  };
}

/** A number in a JSON-RPC response. */
export const quantity: z.ZodType<number, unknown> = z
  .string()
  .regex(/^0x[0-9a-f]{1,13}$/i)
  .transform(Number);

/** Bytes in a JSON-RPC response, which become lowercase. */
export function hexData(bytes?: number): z.ZodType<Hex, unknown> {
  const text = z.string().regex(/^0x[0-9a-f]*$/i);
  return (bytes === undefined ? text : text.length(2 + 2 * bytes)).transform((each) => each.toLowerCase() as Hex);
}

type Header = { readonly number: number; readonly hash: Hex; readonly logsBloom: Hex };
const headerSchema = z.object({ number: quantity, hash: hexData(32), logsBloom: hexData() });

/** Reads a block that the endpoint's chain has passed. */
export async function readHeader(send: Send, block: number): Promise<Header> {
  const found = await send("eth_getBlockByNumber", numberToHex(block), false);
  if (found === null) throw new NoAnswer("archive");
  const header = headerSchema.parse(found);
  if (header.number !== block) throw new NoAnswer("silent");
  return header;
}

/** Reads the number of the latest final block, which must be at least `least`. */
export async function readFinalBlock(send: Send, least: number): Promise<number> {
  const found = await send("eth_getBlockByNumber", "finalized", false).catch((error: unknown) => {
    if (!/finalized block not found|invalid (argument|param|block)/i.test(errorText(error))) throw error;
    return null;
  });
  const final = found === null ? -1 : headerSchema.parse(found).number;
  if (final < least) throw new NoAnswer("notFinal");
  return final;
}
