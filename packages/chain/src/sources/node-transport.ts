import type { NodeLimits } from "@quorate/core";
import { createTransport, type HttpTransport, type HttpTransportConfig, http } from "viem";
import { getCallWeights, getPresetLimits } from "./limits.ts";
import { getRateLimiter } from "./rate-limiter.ts";

/**
 * viem's `http` transport with adaptive rate limiting. All requests from a process to one endpoint share the limits,
 * and transactions have priority.
 *
 * @param config The options of `http`, plus known limits and a signal that aborts all calls.
 */
export function nodeTransport(url: string, config: NodeTransportConfig = {}): HttpTransport {
  return limitedTransport(url, config, (send) => send());
}

type NodeTransportConfig = HttpTransportConfig & {
  readonly limits?: NodeLimits | undefined;
  readonly signal?: AbortSignal;
};

/** A {@link nodeTransport} whose requests pass through `watch` once the rate limit admits them. */
export function limitedTransport(
  url: string,
  { limits, signal: ofAll, retryCount = 3, ...config }: NodeTransportConfig,
  watch: (send: () => Promise<unknown>, method: string) => Promise<unknown>,
): HttpTransport {
  const limiter = getRateLimiter(url, limits);
  const weightOf = getCallWeights(url);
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
          return limiter.take(() => watch(send, method), {
            signal,
            weight: weightOf(method),
            isUnbatched: !config.batch,
            isSearch: method === "eth_getLogs",
            isUrgent: !method.startsWith("eth_getBlock") && method !== "eth_getLogs",
          }) as never;
        },
      },
      { ...inner.value, logRange: { limit: limits?.logRange, usual: getPresetLimits(url).logRange } },
    ) as ReturnType<HttpTransport>;
  };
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
