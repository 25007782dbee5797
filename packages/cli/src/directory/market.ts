import { join } from "node:path";
import { type Directory, followMarket, type Market, openDirectoryStore } from "@quorate/sdk/internal/directory";
import { type Context, reloadContext } from "../framework/context.ts";
import { readTrust } from "../state/trust-file.ts";
import { confirmFounders } from "./founders.ts";
import { findDirectory, readDirectory, readMembership } from "./store.ts";
import { addStatements, connectDirectory, saveListing } from "./sync.ts";

/**
 * The selected network and the trust list, which the SDK keeps up to date in a joined market.
 *
 * @param showsFounders Whether the first refresh shows a new list of founders, and asks about it at a terminal.
 */
export async function openMarket(typed: Context, showsFounders = false): Promise<Market> {
  const { home, output, signal, options } = typed;
  const { name, network } = typed.network();
  if (findDirectory(typed) === undefined) return { network, trustPolicy: readTrust(home) };

  // The default network may change while a series runs.
  const context = reloadContext(typed, { network: name });
  let hasShown = false;
  const onRefresh = async (latest: Directory): Promise<void> => {
    saveListing(context, latest.listing);
    await addStatements(context, latest);
    if (showsFounders && !hasShown) await confirmFounders(typed, options.yes !== true);
    hasShown = true;
  };

  return await followMarket({
    readMembership: () => ({
      directory: readDirectory(context),
      network: reloadContext(context).network().network,
      trustPolicy: readTrust(home),
      founders: "narrow",
      declined: readMembership(context).declined,
    }),
    client: connectDirectory(context),
    // The SDK's own folder may belong to another user's backend.
    store: openDirectoryStore({ home, directory: join(home, "markets", name) }),
    warn: (message) => output.warn(message),
    onRefresh,
    signal,
  });
}
