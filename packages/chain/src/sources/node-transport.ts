import type { NodeLimits } from "@quorate/core/internal";
import { createTransport, type HttpTransport, type HttpTransportConfig, http } from "viem";
import { getCallWeights, getPresetLimits } from "./limits.ts";
import { getRateLimiter, type TakeOptions } from "./rate-limiter.ts";

/**
 * viem's `http` transport with adaptive rate limiting. All requests from a process to one endpoint share the limits,
 * and transactions have priority.
 *
 * @param config The options of `http`, plus known limits and a signal that aborts all calls.
 */
export function nodeTransport(
  url: string,
  { limits, signal: ofAll, retryCount = 3, ...config }: NodeTransportConfig = {},
): HttpTransport {
  const limit = createCallLimiter(url, limits);
  const plain = http(url, { ...config, retryCount: 0 });
  return (parameters) => {
    const inner = plain({ ...parameters, retryCount: 0 });
    const { key, name, type, retryDelay, timeout, methods } = inner.config;
    return createTransport(
      {
        key,
        name,
        type,
        retryCount,
        ...(retryDelay === undefined ? {} : { retryDelay }),
        ...(timeout === undefined ? {} : { timeout }),
        ...(methods === undefined ? {} : { methods }),
        request: ({ method, params }, options) => {
          const own = options?.signal ?? undefined;
          const signal = own && ofAll ? AbortSignal.any([own, ofAll]) : (own ?? ofAll);
          const send = (): Promise<unknown> => inner.request({ method, params } as never, { ...options, signal });
          return limit(method, send, { signal, isUnbatched: !config.batch }) as never;
        },
      },
      { ...inner.value, logRange: getKnownLogRange(url, limits) },
    ) as ReturnType<HttpTransport>;
  };
}

type NodeTransportConfig = HttpTransportConfig & {
  readonly limits?: NodeLimits | undefined;
  readonly signal?: AbortSignal;
};

/** Sends a call once the endpoint's rate limit admits it. */
export type CallLimiter = (method: string, send: () => Promise<unknown>, options: TakeOptions) => Promise<unknown>;

/** Creates a {@link CallLimiter} that knows what each method costs, and which can wait. */
export function createCallLimiter(url: string, limits: NodeLimits | undefined): CallLimiter {
  const limiter = getRateLimiter(url, limits);
  const getWeight = getCallWeights(url);

  return (method, send, options) => {
    const isSearch = method === "eth_getLogs";
    const isUrgent = !isSearch && !method.startsWith("eth_getBlock");
    return limiter.take(send, { ...options, weight: getWeight(method), isSearch, isUrgent });
  };
}

/** Returns what the settings and the presets say about an endpoint's log range. */
export function getKnownLogRange(url: string, limits: NodeLimits | undefined): KnownLogRange {
  return { limit: limits?.logRange, usual: getPresetLimits(url).logRange };
}

/** The maximum block range of `eth_getLogs` at an RPC endpoint. */
export type KnownLogRange = {
  /** The configured limit. */
  readonly limit?: number | undefined;
  /** The limit of the provider's free plan. */
  readonly usual?: number | undefined;
};

/**
 * Returns the known log range of a viem client's first RPC endpoint.
 *
 * @param transport The client's `transport`. Only a {@link nodeTransport}, or a `fallback` that starts with one, has a
 *   range.
 */
export function logRangeOf(transport: object | undefined): KnownLogRange {
  type Told = { readonly logRange?: KnownLogRange; readonly transports?: readonly { readonly value?: object }[] };
  const { logRange, transports } = (transport ?? {}) as Told;
  return logRange ?? (transports === undefined ? {} : logRangeOf(transports[0]?.value));
}
