// Lists a market in its chain's directory, which hands it over to its founders.
import { marketDirectoryArtifact } from "@quorate/abi/artifacts";
import { FatalError, type Hex, nameKey } from "@quorate/core/internal";
import {
  CREATE2_PROXY,
  type Deployment,
  deploySingleton,
  directoryCalls,
  findEntry,
  type Listing,
  listAdmitted,
  MARKET_DIRECTORY,
  readListing,
  type VotedRoster,
} from "@quorate/sdk/internal/directory";
import { getAddress, isAddressEqual } from "viem";
import { showSending } from "../chain/show-waits.ts";
import { findDirectory, readDirectory } from "../directory/store.ts";
import { saveListing, syncDirectory } from "../directory/sync.ts";
import { sendToDirectory, waitUntilVisible } from "../directory/transact.ts";
import type { Context } from "../framework/context.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { describeFounders } from "../network/founders.ts";
import { describeVoters } from "./describe-roster.ts";

export const DIRECTORY_CODE: Hex = marketDirectoryArtifact.bytecode;

export const NO_DIRECTORY: string =
  `The market can't be listed, because this chain lacks the deterministic deployment proxy ${CREATE2_PROXY}. ` +
  "So it depends on your key and its servers. Once the chain's operator has added the proxy, run: quorate network adopt";

/** `quorate network adopt` */
export async function adopt(context: Context, options: { readonly yes?: boolean }): Promise<void> {
  readDirectory(context);
  await syncDirectory(context);

  const listing = readDirectory(context).listing ?? (await handOver(context, options));
  saveListing(context, listing);

  const { founders, voters, servers } = listing;
  context.output.result({ founders, voters, servers }, [
    "The market is listed on its chain, and its link stays the same.",
    describeVoters(listing),
    "Members who still run 0.3.0 go on working, but see no further changes until they upgrade.",
  ]);
}

async function handOver(context: Context, options: { readonly yes?: boolean }): Promise<Listing> {
  requireLauncher(context);
  requireYes(context, options);

  const directory = readDirectory(context);
  const founders = directory.roster?.founders ?? [];
  for (const line of describeFounders({ foundingProviders: founders })) context.output.step(line);
  const question = "With three founders or more, their majority decides in your place, for good. List the market?";
  await confirm(context, question, "Nothing was sent.", options);

  const accounts = [...listAdmitted(directory), ...founders.map(({ provider }) => provider)];
  const members = [...new Set(accounts.map((account) => getAddress(account)))];
  const urls = members.map((account) => findEntry(directory, account)?.server ?? "");
  const listing = await listMarket(context, directory.deployment, { founders, members, amendments: [] }, urls);
  if (listing === undefined) throw new FatalError("CHAIN_UNSUPPORTED", NO_DIRECTORY);
  return listing;
}

/**
 * Registers a market, and first deploys the directory if the chain has none. Undefined if it can't have one.
 *
 * @param urls - The servers of the roster's members.
 */
export async function listMarket(
  context: Context,
  deployment: Deployment,
  roster: VotedRoster,
  urls: readonly string[],
): Promise<Listing | undefined> {
  const client = await context.signer();
  const options = { signal: context.signal, confirmations: context.network().network.confirmations };

  showSending(context, "deploying the directory, unless it's there");
  const contract = { address: MARKET_DIRECTORY, code: DIRECTORY_CODE };
  if ((await context.sending(() => deploySingleton(client, contract, options))) === "unsupported") return undefined;

  const call = directoryCalls.register(deployment, { ...roster, founders: unifyNames(roster.founders) }, urls);
  await sendToDirectory(context, "listing the market", call);
  return await waitUntilVisible(context, async () => (await readListing(client)).value);
}

/** The contract gives each spelling of a name a vote, so an organization keeps its first. */
export function unifyNames(founders: VotedRoster["founders"]): VotedRoster["founders"] {
  return founders.map(({ provider, name }) => {
    const first = founders.find((other) => nameKey(other.name) === nameKey(name));
    return { provider, name: first?.name ?? name };
  });
}

/** @throws FatalError `USAGE_WRONG_KEY` if another account launched the selected network. */
export function requireLauncher(context: Context): void {
  const launcher = findDirectory(context)?.deployment.launcher;
  if (launcher === undefined || isAddressEqual(launcher, context.address())) return;
  throw new FatalError(
    "USAGE_WRONG_KEY",
    `Network "${context.network().name}" was launched by ${launcher}, and your key is ${context.address()}. ` +
      "If that account is yours, name it with --account.",
  );
}
