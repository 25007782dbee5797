import type { NodeLimits } from "@quorate/core";
import { createTransport, type HttpTransport, type HttpTransportConfig, http } from "viem";
import { getCallWeights, getPresetLimits } from "./limits.ts";
import { getRateLimiter } from "./pace.ts";

/**
 * Viem's `http` at the pace that a node takes: whatever a process asks an endpoint goes by the same limits, which are
 * found out, and transactions go first.
 *
 * @param url URL of a node.
 * @param config As for `http`, what is known of the node's limits, and a signal that ends all calls.
 */
export function nodeTransport(
  url: string,
  {
    limits,
    signal: ofAll,
    retryCount = 3,
    ...config
  }: HttpTransportConfig & { readonly limits?: NodeLimits | undefined; readonly signal?: AbortSignal } = {},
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
          return limiter.take(() => inner.request({ method, params } as never, { ...options, signal }), {
            signal,
            weight: weightOf(method),
            isSearch: method === "eth_getLogs",
            isUrgent: !method.startsWith("eth_getBlock") && method !== "eth_getLogs",
          }) as never;
        },
      },
      { ...inner.value, logRange: { limit: limits?.logRange, usual: getPresetLimits(url).logRange } },
    ) as ReturnType<HttpTransport>;
  };
}

/** Blocks that one question for logs may cover at a node. */
export type KnownLogRange = {
  /** What its owner says. */
  readonly limit?: number | undefined;
  /** What the free plan of its provider takes. */
  readonly usual?: number | undefined;
};

/**
 * What is known of the ranges that a client's first node takes.
 *
 * @param transport `transport` of a viem client.
 * @returns Nothing unless it's a {@link nodeTransport}, or a `fallback` that begins with one.
 */
export function logRangeOf(transport: object | undefined): KnownLogRange {
  type Told = { readonly logRange?: KnownLogRange; readonly transports?: readonly { readonly value?: object }[] };
  const { logRange, transports } = (transport ?? {}) as Told;
  return logRange ?? (transports === undefined ? {} : logRangeOf(transports[0]?.value));
}
