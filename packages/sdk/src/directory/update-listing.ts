// Which reading of the chain replaces the listing that a member has.
import type { QuorumReadResult } from "@quorate/chain";
import { pause, RetryableError } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import type { Listing } from "./listing.ts";
import { readListing } from "./read-listing.ts";

/** The longest that a server goes without reading the chain. */
export const SERVER_POLL_MS = 15_000;

/** An older listing is an endpoint's lag at first. After this long, it's a reorg, or the newer one was a lie. */
const MAX_LAG_MS = 3_600_000;

const RETRY_MS = 2_000;

export type UpdateOptions = {
  readonly known: Listing | undefined;
  /** Servers that the member knew before. They're asked if its endpoints can't confirm each other. */
  readonly witnesses: readonly string[];
  /** Whether to wait until they've had time to see a change. */
  readonly waits?: boolean;
  /** Whether the market's having no listing needs a witness too. */
  readonly isJoining?: boolean;
  warn(message: string): void;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Returns a market's current listing, or `known` itself if there's no news.
 *
 * @throws RetryableError `NODES_DISAGREE` if every witness that answers contradicts a lone endpoint; what `readListing`
 *   throws.
 */
export async function updateListing(client: MarketClient, options: UpdateOptions): Promise<Listing | undefined> {
  const deadline = performance.now() + (options.waits ? 2 * SERVER_POLL_MS : 0);
  for (;;) {
    const judged = await judgeReading(await readListing(client, options.known), options);
    if (judged !== "disputed") return judged;

    if (performance.now() >= deadline)
      throw new RetryableError(
        "NODES_DISAGREE",
        "Your one working RPC endpoint and the market's servers disagree about its founders, servers or keys. " +
          "If that lasts, add a second endpoint.",
      );
    await pause(RETRY_MS, options.signal);
  }
}

export async function judgeReading(
  { value, sure }: QuorumReadResult<Listing | undefined>,
  { known, witnesses, isJoining, warn, signal }: UpdateOptions,
): Promise<Listing | undefined | "disputed"> {
  if (value === known && !isJoining) return known;
  if (known !== undefined && (value?.version ?? 0) < known.version) {
    const isReverted = sure && Date.now() - known.readAt > MAX_LAG_MS;
    return isReverted ? (value ?? known) : known;
  }
  if (sure || witnesses.length === 0) return value;

  const asking = witnesses.map((server) => fetchDirectory(server, signal, REFRESH_TIMEOUT_MS).catch(() => []));
  const copies = (await Promise.all(asking)).flat();
  signal?.throwIfAborted();
  if (copies.length > 0)
    return keepConfirmed(
      value,
      known,
      copies.map(({ listing }) => listing),
    );

  warn(
    "No server that you knew answers, so the market's founders, servers and keys rest on one RPC endpoint's word. " +
      "Add a second endpoint.",
  );
  return value;
}

/** Each server is confirmed by itself, so that a member who keeps changing its URL can't hold up a new roster. */
function keepConfirmed(
  value: Listing | undefined,
  known: Listing | undefined,
  copies: readonly (Listing | undefined)[],
): Listing | undefined | "disputed" {
  const agreeing = copies.filter(
    (copy) => copy?.rosterId === value?.rosterId && copy?.fingerprint === value?.fingerprint,
  );
  if (agreeing.length === 0) return "disputed";
  if (value === undefined) return undefined;

  const vouching = [known, ...agreeing].flatMap((copy) => copy ?? []);
  const servers = value.servers.filter((url) => vouching.some((copy) => copy.servers.includes(url)));
  const seen = Math.max(...vouching.map(({ version }) => version));

  // A lower version has the listing read again.
  const isWhole = servers.length === value.servers.length;
  return { ...value, servers, version: Math.min(seen, isWhole ? value.version : value.version - 1) };
}
