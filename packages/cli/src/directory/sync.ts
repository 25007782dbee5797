// Exchanges a market's directory with its servers.
import { isDeepStrictEqual } from "node:util";
import { FatalError, pause, RetryableError } from "@quorate/core";
import { limitSignal } from "@quorate/sdk/internal";
import { type Context, reloadContext } from "../framework/context.ts";
import { download } from "../input/download.ts";
import { writeConfig } from "../state/config.ts";
import {
  type Directory,
  directorySchema,
  type Entry,
  findEntry,
  listUrls,
  mergeStatements,
  type Statements,
  selectNews,
  signStatement,
} from "./directory.ts";
import { readDirectory, readMembership, updateMembership, writeDirectory } from "./store.ts";

export const DIRECTORY_PATH = "/directory.json";

const MAX_DIRECTORY_BYTES = 1024 ** 2;
const TIMEOUT_MS = 10_000;
const SYNC_EVERY_MS = 10_000;

/** The most that a provider's profile can list. */
const MAX_RELAYS = 8;

/**
 * Downloads a server's directory, unverified.
 *
 * @throws RetryableError `FILE_UNREACHABLE`; FatalError `USAGE_NETWORK`
 */
export async function fetchDirectory(
  server: string,
  signal: AbortSignal,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Directory> {
  const timeout = AbortSignal.timeout(timeoutMs);
  const limited = AbortSignal.any([signal, timeout]);
  const bytes = await download(`${server}${DIRECTORY_PATH}`, MAX_DIRECTORY_BYTES, limited, "error").catch((cause) => {
    if (signal.aborted || !timeout.aborted) throw cause;
    throw new RetryableError("FILE_UNREACHABLE", `${server} didn't answer in time.`, { cause });
  });

  try {
    return directorySchema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch (cause) {
    throw new FatalError("USAGE_NETWORK", `${server} serves no market that this version can join.`, { cause });
  }
}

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
  const [former, current] = [listUrls(before, "server", network.relays), listUrls(after, "server", network.relays)];

  const kept = network.relays.filter((url) => current.includes(url) || !former.includes(url));
  const added = current.filter((url) => !former.includes(url));
  const relays = [...new Set([...kept, ...added])].slice(0, Math.max(MAX_RELAYS, kept.length));
  if (relays.length === 0 || isDeepStrictEqual(relays, network.relays)) return;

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
