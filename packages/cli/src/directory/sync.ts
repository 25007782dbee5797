// Updates a member's copy of the directory from the chain, and exchanges signed entries with the servers.

import { isDeepStrictEqual } from "node:util";
import { isQuorateError } from "@quorate/core";
import type { MarketClient } from "@quorate/sdk";
import { limitSignal } from "@quorate/sdk/internal";
import {
  createDirectoryReader,
  DIRECTORY_PATH,
  type Directory,
  type Entry,
  fetchDirectory,
  findEntry,
  followKeys,
  followServers,
  hasNewKeys,
  type Listing,
  mergeStatements,
  NEW_KEYS,
  pickLater,
  type Statements,
  selectNews,
  signStatement,
  updateListing,
} from "@quorate/sdk/internal/directory";
import { getRpcSignal } from "../chain/rpc-signal.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { writeConfig } from "../state/config.ts";
import { readDirectory, readMembership, updateMembership, writeDirectory } from "./store.ts";

const TIMEOUT_MS = 10_000;

/** Saves the statements that are valid and new, and updates the network's relays to the members' servers. */
export async function addStatements(context: Context, statements: Statements): Promise<void> {
  const news = await selectNews(readDirectory(context), statements);
  if (news.roster === undefined && news.entries.length === 0) return;

  // Read again, since others may have written while the signatures were checked.
  const before = readDirectory(context);
  save(context, before, mergeStatements(before, news));
}

/** Saves a listing from this member's own reading of the chain, with its servers and query keys. */
export function saveListing(context: Context, listing: Listing | undefined): void {
  const before = readDirectory(context);
  // A listing's deployment never changes, and it holds the first keys.
  if (before.listing !== undefined && listing?.fingerprint !== before.listing.fingerprint) return;
  if (pickLater(before.listing, listing) !== before.listing) save(context, before, { ...before, listing });
}

/** The network comes first: after a crash between the two writes, the change is still news. */
function save(stale: Context, before: Directory, after: Directory): void {
  const context = reloadContext(stale);
  const { home, config, output } = context;
  const { name, network: saved } = context.network();

  const isRekeyed = hasNewKeys(before, after);
  const keyed = isRekeyed ? followKeys(saved, before, after) : saved;
  const network = { ...keyed, relays: followServers(saved.relays, before, after) };
  if (!isDeepStrictEqual(network, saved))
    writeConfig(home, { ...config, networks: { ...config.networks, [name]: network } });
  writeDirectory(context, after);

  if (isRekeyed) output.warn(NEW_KEYS);
}

/** A client for the directory contract. Unlike the command's own, it never prints, and costs no call to create. */
export function connectDirectory(context: Context): MarketClient {
  const { network } = context.network();
  const signal = getRpcSignal(context.signal);
  return { ...createDirectoryReader(network, () => signal), chainId: network.chainId, market: network.market };
}

/** Saves the chain's news. */
export async function syncListing(context: Context): Promise<void> {
  const { output, signal } = context;
  const current = reloadContext(context);

  const { listing: known } = readDirectory(context);
  const { server: url, vote } = readMembership(context);
  const voted = vote?.base === known?.rosterId ? vote?.proposal : undefined;
  const server = url === undefined ? undefined : { url, voted };

  const witnesses = current.network().network.relays;
  const warn = (message: string): void => output.warn(message);
  const options = { known, witnesses, server, waits: true, warn, signal };
  saveListing(context, await updateListing(connectDirectory(current), options));
}

/**
 * Gets the news of the chain and of the servers.
 *
 * @returns What {@link syncEntries} does.
 */
export async function syncDirectory(context: Context, timeoutMs?: number): Promise<number> {
  await syncListing(context).catch((error: unknown) => {
    if (context.signal.aborted || !isQuorateError(error)) throw error;
    context.output.warn(`The market's news can't be read. ${error.message}`);
  });
  return await syncEntries(context, timeoutMs);
}

/**
 * Takes every server's signed statements, and gives it the launcher's roster and this member's entry if it lacks them.
 *
 * @returns How many servers are up to date with those two.
 */
export async function syncEntries(context: Context, timeoutMs: number = TIMEOUT_MS): Promise<number> {
  const { relays } = reloadContext(context).network().network;
  const outcomes = await Promise.all(relays.map((server) => syncWith(context, server, timeoutMs)));
  context.signal.throwIfAborted();
  return outcomes.filter(Boolean).length;
}

async function syncWith(context: Context, server: string, timeoutMs: number): Promise<boolean> {
  // A plain relay has no directory, and any server may be down.
  const theirs = await fetchDirectory(server, context.signal, timeoutMs).catch(() => undefined);
  if (theirs === undefined) return false;
  await addStatements(context, theirs);

  const ours = readDirectory(context);
  const { account } = readMembership(context);
  const entry = account && findEntry(ours, account);
  const update = await selectNews(
    { ...theirs, deployment: ours.deployment },
    { ...ours, entries: entry ? [entry] : [] },
  );
  if (update.roster === undefined && update.entries.length === 0) return true;

  const response = await fetch(`${server}${DIRECTORY_PATH}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(update),
    redirect: "error",
    signal: limitSignal(context.signal, timeoutMs),
  }).catch(() => undefined);
  await response?.body?.cancel();
  return response?.ok === true;
}

/** Changes this member's entry, which the next sync publishes. It needs the account's key only if something is new. */
export async function updateEntry(
  context: Context,
  changes: Partial<Pick<Entry, "name" | "roles" | "server" | "dataProviderUrl">>,
): Promise<void> {
  const directory = readDirectory(context);
  const account = context.address();
  const known = findEntry(directory, account);
  updateMembership(context, { account });

  const roles = [...new Set([...(known?.roles ?? []), ...(changes.roles ?? [])])];
  const given = Object.entries(changes).filter(([, value]) => value !== undefined);
  const body = { ...known, ...Object.fromEntries(given), roles };
  if (isDeepStrictEqual(body, known)) return;

  const entry = await signStatement(directory.deployment, await context.messageSigner(), body, known);
  await addStatements(context, { entries: [entry] });
}
