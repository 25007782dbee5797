import { parseRpcLimitError, type RpcTransportOptions, rpcTransport } from "@quorate/chain";
import { getServerHealth } from "@quorate/core";
import { endpointName } from "@quorate/service";
import type { Transport } from "viem";
import { formatDuration } from "../input/units.ts";
import type { Output } from "../output/output.ts";
import { getRpcSignal } from "./rpc-signal.ts";

/** How long an RPC call may take before the user is told which endpoint is slow. */
const SLOW_NOTICE_MS = 3_000;
/** The longest wait for a rate-limited endpoint. It's shorter if there is a fallback. */
const TIMEOUT_MS = { last: 60_000, other: 10_000 } as const;

/** An RPC endpoint asks for a longer backoff than a command will wait. */
export class RpcBackoffError extends Error {}

/** The command that is waiting for an RPC call. */
export type Caller = { readonly output: Pick<Output, "progress">; readonly signal: AbortSignal };

/** An RPC transport for interactive use: it explains delays, can be aborted, and never waits for hours. */
export function interactiveTransport(
  urls: readonly string[],
  { output, signal }: Caller,
  {
    isOptional = false,
    ...options
  }: Pick<RpcTransportOptions, "limits" | "retries"> & { readonly isOptional?: boolean },
): Transport {
  const rpcSignal = getRpcSignal(signal);
  return rpcTransport(urls, {
    ...options,
    getSignal: () => rpcSignal,
    createFetch: (url) => createFetch(url, output, isOptional || url !== urls.at(-1)),
  });
}

function createFetch(url: string, output: Caller["output"], hasNext: boolean): typeof fetch {
  const name = endpointName(url);
  let refusedSince: number | undefined;
  let backoffUntil = 0;
  const announceWait = (): void => {
    // Nobody waits for the requests that only test whether a silent endpoint is back.
    if (!getServerHealth(url).isSilent) output.progress(`waiting for ${name} to answer`);
  };
  const backoff = (): Error => new RpcBackoffError(`${name} says it gets too many calls.`);
  return async (...request) => {
    if (performance.now() < backoffUntil) throw backoff();
    const timer = setTimeout(announceWait, SLOW_NOTICE_MS);
    const response = await fetch(...request).finally(() => clearTimeout(timer));
    if (response.status !== 429) {
      refusedSince = undefined;
      return response;
    }
    const now = performance.now();
    const { waitMs = 0 } = parseRpcLimitError({ status: response.status, headers: response.headers }) ?? {};
    refusedSince ??= now;
    const totalMs = now - refusedSince + waitMs;
    if (totalMs > TIMEOUT_MS[hasNext ? "other" : "last"]) {
      backoffUntil = now + Math.max(waitMs, SLOW_NOTICE_MS);
      await response.body?.cancel();
      throw backoff();
    }
    if (totalMs > SLOW_NOTICE_MS) {
      const time = waitMs === 0 ? "" : ` ${formatDuration(Math.ceil(waitMs / 1_000))}`;
      output.progress(`waiting${time}: ${name} says it gets too many calls`);
    }
    return response;
  };
}
