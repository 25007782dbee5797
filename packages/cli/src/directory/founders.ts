// A market's founding providers count for a member once that member has confirmed them.

import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import type { FoundingProvider } from "@quorate/sdk/internal";
import { getRoster, REFRESH_TIMEOUT_MS } from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import { listNetworkTokens } from "../chain/token.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { allowFounders, listUndecidedFounders } from "../network/trust-founders.ts";
import { updateKnown } from "../provider/known-providers.ts";
import { hasProvider } from "../provider/settings.ts";
import { writeConfig } from "../state/config.ts";
import { readTrust, writeTrust } from "../state/trust-file.ts";
import { findDirectory, readDirectory, readMembership, updateMembership } from "./store.ts";
import { syncDirectory } from "./sync.ts";

/** The market's list, if it isn't the one that this member has confirmed. */
export function findProposedFounders(context: Context): readonly FoundingProvider[] | undefined {
  const directory = findDirectory(context);
  const proposed = directory && getRoster(directory)?.founders;
  const { foundingProviders = [] } = reloadContext(context).network().network;
  return isDeepStrictEqual(proposed, foundingProviders) ? undefined : proposed;
}

/** Gets the market's news before a command that depends on them, and returns a context that has them. */
export async function refreshMarket(context: Context, mayAsk: boolean): Promise<Context> {
  if (findDirectory(context) === undefined) return context;

  await syncDirectory(context, REFRESH_TIMEOUT_MS);
  await confirmFounders(context, mayAsk);
  return reloadContext(context);
}

/** Asks at a terminal whether to adopt a new list. `--yes` never answers this. */
export async function confirmFounders(context: Context, mayAsk = true): Promise<void> {
  const { output, signal } = context;
  const proposed = findProposedFounders(context);
  const sequence = getRoster(readDirectory(context))?.sequence;
  if (proposed === undefined || sequence === readMembership(context).declined) return;

  showFounders(context, proposed);
  if (!mayAsk || !process.stdin.isTTY || output.json) {
    output.warn(`You haven't confirmed this list. To confirm it: ${context.next("trust founders")}`);
    return;
  }

  const question = "Trust them to vote honestly, and to read the programs and data of your jobs? [y/N] ";
  const answer = await askTerminal({ input: process.stdin, output: process.stderr }, question, signal);
  if (isAffirmative(answer)) return void adoptFounders(context, proposed);

  updateMembership(context, { declined: sequence });
  const deny = context.next("trust deny ADDRESS");
  output.warn(`Your trust list stays as it was, including any founder who was removed. To drop one: ${deny}`);
}

function showFounders(context: Context, proposed: readonly FoundingProvider[]): void {
  const { output } = context;
  output.step("The market names these founding providers. Anyone can choose a name, so check the addresses:");
  for (const { provider, name } of proposed) output.step(`  ${provider}  ${name}`);
  for (const { provider, name } of listDropped(context, proposed)) output.step(`  no longer ${provider}  ${name}`);
  updateMembership(context, { shown: getRoster(readDirectory(context))?.sequence });
}

/**
 * `trust founders`
 *
 * @throws FatalError `USAGE_TRUST` if the network names none, or the user hasn't seen its list.
 */
export async function trustFounders(context: Context): Promise<void> {
  const { home } = context;
  const { name, network } = context.network();
  const hasDirectory = findDirectory(context) !== undefined;
  if (hasDirectory) await syncDirectory(context);

  const proposed = findProposedFounders(context);
  const founders = proposed ?? network.foundingProviders ?? [];
  if (proposed === undefined && founders.length === 0) {
    throw new FatalError(
      "USAGE_TRUST",
      `Network "${name}" names no founding providers. Choose each one yourself: ${context.next("trust allow ADDRESS")}`,
    );
  }

  if (proposed !== undefined && getRoster(readDirectory(context))?.sequence !== readMembership(context).shown) {
    showFounders(context, proposed);
    throw new FatalError("USAGE_TRUST", "You haven't seen this list before. To confirm it, run this command again.");
  }

  const added = listUndecidedFounders(home, founders);
  for (const { provider, name } of listDropped(context, founders))
    context.output.step(`no longer ${provider}  ${name}`);
  if (hasDirectory) adoptFounders(context, founders);
  else allowFounders(home, added);

  const lines = added.map(({ provider, name }) => `Allowed ${provider} (${name}).`);
  context.output.result(
    { added },
    added.length > 0 ? lines : ["You've already allowed or denied every founding provider."],
  );
}

/** Replaces the confirmed founders in the trust list, the provider's policy and the network. */
export function adoptFounders(stale: Context, founders: readonly FoundingProvider[]): void {
  const { home } = stale;
  const dropped = listDropped(stale, founders);
  const tokens = listNetworkTokens(stale.network().network);
  if (hasProvider(home)) updateKnown(home, tokens, founders, dropped);

  const context = reloadContext(stale);
  const { name, network: before } = context.network();
  const network = { ...before, foundingProviders: founders };
  const trust = readTrust(home);
  const allow = trust.allow.filter(({ provider }) => !dropped.some((each) => isAddressEqual(each.provider, provider)));
  writeTrust(home, { ...trust, allow });
  allowFounders(home, listUndecidedFounders(home, founders));

  // Written last, so that an interrupted change is proposed again.
  writeConfig(home, { ...context.config, networks: { ...context.config.networks, [name]: network } });
}

/** The confirmed founders that a list removes or renames. */
function listDropped(context: Context, founders: readonly FoundingProvider[]): readonly FoundingProvider[] {
  const { foundingProviders = [] } = reloadContext(context).network().network;
  return foundingProviders.filter((known) => !founders.some((founder) => isDeepStrictEqual(founder, known)));
}
