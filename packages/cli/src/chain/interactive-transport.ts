import { type RpcTransportOptions, rpcTransport } from "@quorate/chain";
import { endpointName, getServerHealth } from "@quorate/core/internal";
import type { Transport } from "viem";
import { formatDuration } from "../input/units.ts";
import type { Output } from "../output/output.ts";
import { getRpcSignal } from "./rpc-signal.ts";

/** How long an RPC call may take before the user is told which endpoint is slow. */
const SLOW_NOTICE_MS = 3_000;
/** The longest wait for a rate limit. It's shorter if the command can do without the answer. */
const MAX_LOCKOUT_MS = { needed: 60_000, optional: 10_000 } as const;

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
    createFetch: (url) => createFetch(url, output),
    mayWait: createMayWait(output, MAX_LOCKOUT_MS[isOptional ? "optional" : "needed"]),
  });
}

function createFetch(url: string, output: Caller["output"]): typeof fetch {
  const announceWait = (body: unknown): void => {
    // Nobody waits for the requests that only test whether an endpoint is back, or up to date.
    const isProbe = getServerHealth(url).isSilent || String(body).includes('"eth_blockNumber"');
    if (!isProbe) output.progress(`waiting for ${endpointName(url)} to answer`);
  };

  return (target, init) => {
    const timer = setTimeout(announceWait, SLOW_NOTICE_MS, init?.body);
    return fetch(target, init).finally(() => clearTimeout(timer));
  };
}

function createMayWait(output: Caller["output"], maxLockoutMs: number): RpcTransportOptions["mayWait"] {
  let announcedMs = 0;

  return (host, lockoutMs) => {
    if (lockoutMs > maxLockoutMs) return false;

    // Every queued call asks about the same pause.
    if (lockoutMs > SLOW_NOTICE_MS && lockoutMs !== announcedMs)
      output.progress(`waiting ${formatDuration(Math.round(lockoutMs / 1_000))}: ${host} says it gets too many calls`);
    announcedMs = lockoutMs;
    return true;
  };
}
