import { isLocalChain } from "@quorate/chain";
import type { ChainOrigin } from "./recipe.ts";

/** How long a check may take, for all origins of a certificate. */
export const CHECK_TIMEOUT_MS = 300_000;

/** What any reader can get without an account: the limits of Base's and OP Mainnet's public endpoints. */
const PUBLIC_ENDPOINT = { logRange: 500, perSecond: 5 } as const;

/** By chain ID, the first block of Polygon's Madhugiri upgrade, which made bridge deposits ordinary transactions. */
const MADHUGIRI_BLOCKS: Readonly<Record<number, number>> = { 137: 80_084_800, 80002: 28_899_616 };

/** Whether honest endpoints can differ: Polygon's only return older bridge events if they run with `--bor.logs`. */
export function mayLackBridgeEvents(origin: ChainOrigin): boolean {
  return origin.kind === "events" && origin.fromBlock < (MADHUGIRI_BLOCKS[origin.chainId] ?? 0);
}

/**
 * Estimates the requests that a reader's check sends to a public endpoint.
 *
 * @param rows - The file's rows, if it has been fetched.
 */
export function estimateCheckRequests(origin: ChainOrigin, rows = 0): number {
  if (isLocalChain(origin.chainId)) return 0;
  if (origin.kind === "calls") return origin.args.length;

  // Both ends of a page with logs are requested again.
  const pages = Math.ceil((origin.block - origin.fromBlock + 1) / PUBLIC_ENDPOINT.logRange);
  return pages + 2 * Math.min(pages, rows);
}

/** Warns if a check with this many requests would time out at a public endpoint. */
export function findCheckWarning(file: string, requests: number): string | undefined {
  const { logRange, perSecond } = PUBLIC_ENDPOINT;
  const minutes = Math.ceil(requests / perSecond / 60);
  const allowed = CHECK_TIMEOUT_MS / 60_000;
  if (minutes <= allowed) return undefined;

  return (
    `Readers may be unable to check the origin of ${file}. A check stops after ${allowed} minutes, and this one ` +
    `takes about ${minutes} at a public RPC endpoint (${logRange} blocks a request, ${perSecond} requests a second). ` +
    "Narrow the recipe, or tell readers to use an endpoint with higher limits."
  );
}
