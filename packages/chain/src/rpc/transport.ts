// The one place where RPC URLs become viem transports. The import check forbids another.

import { getServerHealth, type Logger, type NodeLimits, silentLogger } from "@quorate/core";
import { createTransport, http, type Transport } from "viem";
import { isEndpointAnswer } from "../rpc-errors.ts";
import { parseRpcLimitError } from "../sources/limit-errors.ts";
import { getHost } from "../sources/limits.ts";
import { limitedTransport } from "../sources/node-transport.ts";
import { type Endpoint, type RpcCall, sendWithFailover } from "./failover.ts";

/** Options of {@link rpcTransport} and {@link rpcEndpoints}. */
export type RpcTransportOptions = {
  readonly limits?: NodeLimits | undefined;
  /** Receives `rpc.retry` and `rpc.failover`. */
  readonly logger?: Logger | undefined;
  /** Returns the signal that aborts a call that starts now. */
  readonly getSignal?: (() => AbortSignal | undefined) | undefined;
  /** Replaces `fetch` for an endpoint. */
  readonly createFetch?: ((url: string) => typeof fetch) | undefined;
  /** How often a call is repeated after a transient failure. Default: 5, or 3 at an endpoint that is asked on its own. */
  readonly retries?: number | undefined;
  /** The limit for one request. Default: 15 s. */
  readonly timeoutMs?: number | undefined;
};

const TIMEOUT_MS = 15_000;
const RETRIES = { all: 5, one: 3 } as const;

/** `value` holds what viem shows as `client.transport`. */
type HttpEndpoint = Endpoint & { readonly value: object | undefined };
type Open = (...parameters: Parameters<typeof limitedTransport>) => Omit<HttpEndpoint, "name" | "health">;

/**
 * A viem transport for a chain's RPC endpoints, in order of preference. It keeps their rate limits, moves on when one
 * fails or is late, and remembers which ones hang. `quorumRead` can compare their answers.
 *
 * @param urls At least one. Two spellings of a URL count as one endpoint.
 */
export function rpcTransport(urls: readonly string[], options: RpcTransportOptions = {}): Transport {
  return combine(urls, options, openLimited);
}

/** {@link rpcTransport} without the rate limiter's 6 kB, for a small bundle that makes only a few calls. */
export function lightRpcTransport(
  urls: readonly string[],
  options: Omit<RpcTransportOptions, "limits"> = {},
): Transport {
  return combine(urls, options, openUnlimited);
}

/** One transport for each URL, for callers that compare answers. One that hangs refuses calls while another is up. */
export function rpcEndpoints(urls: readonly string[], options: RpcTransportOptions = {}): readonly Transport[] {
  return createEndpoints(urls, options, openLimited).map((endpoint) => toSingleTransport(endpoint, options));
}

/** Whether a client's endpoint is keeping requests waiting. Only those of {@link rpcEndpoints} can tell. */
export function isEndpointLate(client: { readonly transport?: object }): boolean {
  const { health } = (client.transport ?? {}) as Partial<Endpoint>;
  return health?.isLate === true;
}

const openLimited: Open = (url, config, watch) => {
  const { request, value } = limitedTransport(url, config, watch)({});
  return {
    value,
    send: (call, signal) => request(call as never, { signal }),
    isThrottled: (error) => parseRpcLimitError(error)?.kind === "rate",
  };
};

const openUnlimited: Open = (url, config, watch) => {
  const { request, value } = http(url, config)({});
  return { value, send: (call, signal) => watch(() => request(call as never, { signal }), call.method) };
};

function combine(urls: readonly string[], options: RpcTransportOptions, open: Open): Transport {
  const distinct = [...new Map(urls.map((url) => [getServerHealth(url), url])).values()];
  const endpoints = createEndpoints(distinct, options, open);
  const transports = endpoints.map((endpoint) => toSingleTransport(endpoint, options)({}));
  return toTransport(endpoints, { transports }, options.retries ?? RETRIES.all, options);
}

function createEndpoints(urls: readonly string[], options: RpcTransportOptions, open: Open): readonly HttpEndpoint[] {
  const { limits, createFetch, timeoutMs } = options;
  const timeout = timeoutMs ?? TIMEOUT_MS;
  const others = urls.map(getServerHealth);

  return urls.map((url) => {
    const health = getServerHealth(url);
    const config = { limits, timeout, retryCount: 0, fetchFn: createFetch?.(url) };
    const watch: Parameters<Open>[2] = (send, method) => {
      const mayTakeLong = method === "eth_getLogs" || timeout > TIMEOUT_MS;
      return health.ask(send, { others, isAnswer: isEndpointAnswer, silentMs: mayTakeLong ? timeout : undefined });
    };
    return { name: getHost(url), health, ...open(url, config, watch) };
  });
}

function toSingleTransport(endpoint: HttpEndpoint, options: RpcTransportOptions): Transport {
  return toTransport(
    [endpoint],
    { ...endpoint.value, health: endpoint.health },
    options.retries ?? RETRIES.one,
    options,
  );
}

function toTransport(
  endpoints: readonly Endpoint[],
  value: object | undefined,
  usualRetries: number,
  { getSignal, logger = silentLogger }: RpcTransportOptions,
): Transport {
  const create = (retries: number): ReturnType<Transport> => {
    const request = async (call: RpcCall, own?: { readonly signal?: AbortSignal }): Promise<unknown> => {
      const signal = AbortSignal.any([own?.signal, getSignal?.()].filter((each) => each !== undefined));
      return await sendWithFailover(endpoints, call, { retries, signal, logger });
    };
    return createTransport({ key: "rpc", name: "RPC", type: "rpc", retryCount: 0, request: request as never }, value);
  };

  // A caller that repeats calls by itself, such as the outbox, asks for no retries.
  const [once, retrying] = [create(0), create(usualRetries)];
  const request: typeof once.request = (call, options) =>
    (options?.retryCount === 0 ? once : retrying).request(call as never, { ...options, retryCount: 0 });
  return () => ({ ...retrying, request });
}
