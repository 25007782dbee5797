// Exchanges a market's directory with its servers.
import { isDeepStrictEqual } from "node:util";
import { pause } from "@quorate/core";
import { limitSignal } from "@quorate/sdk/internal";
import {
  DIRECTORY_PATH,
  type Directory,
  type Entry,
  fetchDirectory,
  findEntry,
  followServers,
  mergeStatements,
  type Statements,
  selectNews,
  signStatement,
} from "@quorate/sdk/internal/directory";
import { type Context, reloadContext } from "../framework/context.ts";
import { writeConfig } from "../state/config.ts";
import { readDirectory, readMembership, updateMembership, writeDirectory } from "./store.ts";

const TIMEOUT_MS = 10_000;
const SYNC_EVERY_MS = 10_000;

/** Saves the statements that are valid and new, and updates the network's relays to the members' servers. */
export async function addStatements(context: Context, statements: Statements): Promise<void> {
  const news = await selectNews(readDirectory(context), statements);
  if (news.roster === undefined && news.entries.length === 0) return;

  // Read again, since others may have written while the signatures were checked.
  const before = readDirectory(context);
  const after = mergeStatements(before, news);
  // The relays come first: after a crash between the two, the statements are still news.
  updateRelays(reloadContext(context), before, after);
  writeDirectory(context, after);
}

function updateRelays({ home, config, network: select }: Context, before: Directory, after: Directory): void {
  const { name, network } = select();
  const relays = followServers(network.relays, before, after);
  if (isDeepStrictEqual(relays, network.relays)) return;

  writeConfig(home, { ...config, networks: { ...config.networks, [name]: { ...network, relays } } });
}

/**
 * Takes every server's news, and gives it the roster and this member's entry if it lacks them.
 *
 * @returns How many servers are up to date with those two.
 */
export async function syncDirectory(context: Context, timeoutMs: number = TIMEOUT_MS): Promise<number> {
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

/** Syncs until the context's signal aborts. It never fails, since a server has to outlive a bad file. */
export async function followDirectory(context: Context, onSynced: () => Promise<void>): Promise<void> {
  const { signal, output } = context;
  let problem: string | undefined;
  while (!signal.aborted) {
    try {
      await syncDirectory(context);
      await onSynced();
    } catch (error) {
      const { message } = error as Error;
      if (!signal.aborted && message !== problem) output.warn(`The market's news can't be applied. ${message}`);
      problem = message;
    }
    await pause(SYNC_EVERY_MS, signal).catch(() => {});
  }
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
