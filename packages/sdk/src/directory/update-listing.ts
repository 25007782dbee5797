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
  /** Whether to take a reading that nobody confirms. It's marked, so that the caller can limit what it adds. */
  readonly takesUnconfirmed?: ((reading: Listing) => boolean) | undefined;
  /** Whether that holds even while witnesses answer. Otherwise no server would be the first to take a change. */
  readonly isServer?: boolean | undefined;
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
  options: UpdateOptions,
): Promise<Listing | undefined | "disputed"> {
  const { known, isJoining, isServer, signal } = options;
  if (value === known && !isJoining) return sure && known?.isUnconfirmed ? markConfirmed(known) : known;
  if (value === undefined && known !== undefined) return known;

  const isOlder = value !== undefined && known !== undefined && value.version < known.version;
  const mayBeLag = isOlder && Date.now() - known.readAt <= MAX_LAG_MS;
  if (mayBeLag && !known.isUnconfirmed) return known;
  if (sure) return value;

  const witnesses = options.witnesses.filter((url) => !known?.unconfirmedServers?.includes(url));
  const isTaken = value !== undefined && !mayBeLag && options.takesUnconfirmed?.(value) === true;
  if (isTaken && isServer) return keepIfSame(known, { ...value, isUnconfirmed: true });

  const asking = witnesses.map((server) => fetchDirectory(server, signal, REFRESH_TIMEOUT_MS).catch(() => []));
  const copies = (await Promise.all(asking)).flat().map(({ listing }) => listing);
  signal?.throwIfAborted();
  if (copies.length > 0) {
    const confirmed = keepConfirmed(value, known, copies);
    return isOlder && confirmed === "disputed" ? known : confirmed;
  }

  options.warn(
    "No server that you knew answers, and one RPC endpoint's word doesn't add founders or keys by itself. " +
      "Add a second endpoint.",
  );
  if (isTaken) return addServers({ ...value, servers: [], isUnconfirmed: true }, value, witnesses);
  return known && value && keepIfSame(known, addServers(known, value, witnesses));
}

function markConfirmed({ isUnconfirmed: _, ...listing }: Listing): Listing {
  return { ...listing, readAt: Math.max(Date.now(), listing.readAt + 1) };
}

/** Relays are untrusted anyway, and a member whose servers are gone needs new ones. The old ones stay as witnesses. */
function addServers(base: Listing, { servers, readAt }: Listing, witnesses: readonly string[]): Listing {
  const confirmed = listConfirmedServers(base);
  const added = servers.filter((url) => !confirmed.includes(url));
  const unconfirmedServers = added.filter((url) => !witnesses.includes(url));
  return { ...base, readAt, servers: [...confirmed, ...added], unconfirmedServers };
}

function listConfirmedServers({ servers, unconfirmedServers = [] }: Listing): readonly string[] {
  return servers.filter((url) => !unconfirmedServers.includes(url));
}

function keepIfSame(known: Listing | undefined, next: Listing): Listing {
  const summarize = ({ version, rosterId, servers }: Listing): string => [version, rosterId, servers].join();
  return known !== undefined && summarize(known) === summarize(next) ? known : next;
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
  const servers = value.servers.filter((url) => vouching.some((copy) => listConfirmedServers(copy).includes(url)));
  const seen = Math.max(...vouching.map(({ version }) => version));

  // A lower version has the listing read again.
  const isWhole = servers.length === value.servers.length;
  return { ...value, servers, version: Math.min(seen, isWhole ? value.version : value.version - 1) };
}
