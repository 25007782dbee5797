import type { NodeLimits } from "@quorate/core/internal";
import { getCallWeights, getPresetLimits } from "./limits.ts";
import { getRateLimiter, type TakeOptions } from "./rate-limiter.ts";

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
 * @param transport The client's `transport`. Only an `rpcTransport`, or a `fallback` that starts with one, has a
 *   range.
 */
export function logRangeOf(transport: object | undefined): KnownLogRange {
  type Told = { readonly logRange?: KnownLogRange; readonly transports?: readonly { readonly value?: object }[] };
  const { logRange, transports } = (transport ?? {}) as Told;
  return logRange ?? (transports === undefined ? {} : logRangeOf(transports[0]?.value));
}
