// Which reading of the chain replaces the listing that a member has.
import type { QuorumReadResult } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import type { Listing } from "./listing.ts";
import { readListing } from "./read-listing.ts";

/** The longest that a server goes without reading the chain. */
export const SERVER_POLL_MS = 15_000;

/** An older listing is an endpoint's lag at first. After this long, it's a reorg, or the newer one was a lie. */
const MAX_LAG_MS = 3_600_000;

const RETRY_MS = 2_000;

const NEEDS_SECOND_SOURCE = "One endpoint's word adds no founders or keys by itself, so add a second endpoint.";

export type UpdateOptions = {
  readonly known: Listing | undefined;
  /** Servers that the member knew before. They're asked if its endpoints can't confirm each other. */
  readonly witnesses: readonly string[];
  /** Whether to wait until they've had time to see a change. */
  readonly waits?: boolean;
  /** Whether the market's having no listing needs a witness too. */
  readonly isJoining?: boolean;
  /** Whether to take a first reading that nobody confirms. It's marked, so that the caller can limit what it adds. */
  readonly takesUnconfirmed?: boolean | undefined;
  /** The member's own server, and the roster that the member has voted for. */
  readonly server?: { readonly url: string; readonly voted: string | undefined } | undefined;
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
  const { known, isJoining, server, signal } = options;
  if (value === known && !isJoining) return known;
  if (value === undefined && known !== undefined) return known;

  const isOlder = value !== undefined && known !== undefined && value.version < known.version;
  if (isOlder && !known.isUnconfirmed && Date.now() - known.readAt <= MAX_LAG_MS) return known;
  if (sure) return value;
  if (known !== undefined && value?.fingerprint !== known.fingerprint) return "disputed";

  const biased = [server?.url, known?.pending?.seenBy, ...(known?.unconfirmedServers ?? [])];
  const witnesses = options.witnesses.filter((url) => !biased.includes(url));
  const copies = await fetchCopies(witnesses, signal);
  const confirmed = keepConfirmed(value, known, copies);

  if (server !== undefined && known !== undefined && value !== undefined)
    return judgeAsServer(value, confirmed, { ...options, known, server, witnesses });
  if (copies.length > 0) return isOlder && confirmed === "disputed" ? known : confirmed;

  options.warn(`No server that you knew answers. ${NEEDS_SECOND_SOURCE}`);
  if (value === undefined) return undefined;
  if (known !== undefined) return keepIfSame(known, addServers(known, value, witnesses));
  return options.takesUnconfirmed
    ? addServers({ ...value, servers: [], isUnconfirmed: true }, value, witnesses)
    : undefined;
}

/** What each witness that answers has, and what its own endpoint shows. */
async function fetchCopies(
  witnesses: readonly string[],
  signal: AbortSignal | undefined,
): Promise<readonly (Listing | undefined)[]> {
  const asking = witnesses.map((url) => fetchDirectory(url, signal, REFRESH_TIMEOUT_MS).catch(() => []));
  const listings = (await Promise.all(asking)).flat().map(({ listing }) => listing);
  signal?.throwIfAborted();
  return listings.flatMap((copy) =>
    copy?.pending ? [copy, { ...copy, ...copy.pending, unconfirmedServers: [] }] : [copy],
  );
}

/** If servers only waited for each other, none would be first. So each publishes what it can't confirm. */
function judgeAsServer(
  value: Listing,
  confirmed: Listing | undefined | "disputed",
  { known, server, witnesses, warn }: UpdateOptions & { known: Listing; server: NonNullable<UpdateOptions["server"]> },
): Listing {
  const { version, rosterId, servers } = value;
  if (typeof confirmed === "object" && confirmed.version === version) return confirmed;

  const own =
    rosterId === server.voted ? { ...value, version: known.version, servers: listConfirmedServers(known) } : known;
  const base = typeof confirmed === "object" ? confirmed : own;
  if (rosterId !== base.rosterId && rosterId !== known.pending?.rosterId)
    warn(`Your RPC endpoint shows a change that no other server confirms yet. ${NEEDS_SECOND_SOURCE}`);

  const pending = { version, rosterId, servers, seenBy: server.url };
  return keepIfSame(known, { ...addServers(base, value, [...witnesses, server.url]), pending });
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

function keepIfSame(known: Listing, next: Listing): Listing {
  const summarize = ({ version, rosterId, servers, pending }: Listing): string =>
    JSON.stringify([version, rosterId, servers, pending]);
  return summarize(known) === summarize(next) ? known : next;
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
