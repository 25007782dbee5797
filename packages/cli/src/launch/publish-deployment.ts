// Makes what `launch` has deployed known to the market's members.
import { FatalError } from "@quorate/core";
import { parseNetworkFile } from "@quorate/sdk/internal";
import {
  type Deployment,
  getListedSettings,
  isCreator,
  readJsonDocument,
  readListing,
  signDeployment,
} from "@quorate/sdk/internal/directory";
import { getAddress, size } from "viem";
import { listNetworkTokens } from "../chain/token.ts";
import { findDirectory, writeDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import type { Ceremony } from "../network/ceremony.ts";
import { DIRECTORY_CODE, listMarket, NO_DIRECTORY } from "./adopt.ts";
import { castVote, publishAmendment } from "./ballot.ts";
import { readBase } from "./base.ts";
import { describeChanges } from "./describe-roster.ts";
import { signRoster } from "./sign-roster.ts";

/** How many of an account's transactions a lagging endpoint may have missed. */
const NONCE_MARGIN = 100;

/** A deployment without keys, two rosters, and their storage slots. */
const LISTING_BYTES = 5_000;

/** About the most that listing a market adds to the chain. */
export function countListingBytes(ceremony: Ceremony | undefined): number {
  const keys = JSON.stringify(ceremony?.verifiers.map(({ key }) => key) ?? []);
  return size(DIRECTORY_CODE) + LISTING_BYTES + keys.length;
}

/** Returns the deployment that the link names. A market that isn't listed stays so until `network adopt`. */
export async function publishDeployment(
  context: Context,
  server: string,
  options: { readonly yes?: boolean },
): Promise<Deployment> {
  const known = findDirectory(context);
  if (known === undefined) return await publishFirst(context, server);

  if (known.listing !== undefined) {
    await proposeChanges(context, options);
    return known.deployment;
  }

  const deployment = await sign(context, known.deployment);
  writeDirectory(context, { ...known, deployment });
  return deployment;
}

async function publishFirst(context: Context, server: string): Promise<Deployment> {
  // A market from `network deploy` may have founders already.
  const { foundingProviders: founders = [] } = context.network().network;
  const accounts = [context.address(), ...founders.map(({ provider }) => provider)];
  const members = [...new Set(accounts.map((account) => getAddress(account)))];

  // An interrupted run may have listed it.
  const client = await context.reader();
  const { value: found } = await readListing(client);
  const deployment = found
    ? ((await readJsonDocument(client, `0x${found.fingerprint}`)) as Deployment)
    : await sign(context, undefined);

  const listing = found ?? (await listMarket(context, deployment, { founders, members, amendments: [] }, [server]));
  writeDirectory(context, { version: 1, deployment, listing, entries: [] });
  if (listing !== undefined) return deployment;

  context.output.warn(NO_DIRECTORY);
  if (founders.length > 0) await signRoster(context, { founders, members });
  return deployment;
}

async function proposeChanges(context: Context, options: { readonly yes?: boolean }): Promise<void> {
  const { output } = context;
  const base = await readBase(context);
  const network = { ...base.network, ...parseNetworkFile(getOwnFile(context)) };
  const changes = describeChanges(base, { ...base, network });
  if (changes.length === 0) return;

  for (const change of changes) output.step(`your network ${change}`);
  if (!base.listing.voters.includes(getAddress(context.address())))
    return output.warn("Only the founders can change the market, so that applies to you alone.");

  requireYes(context, options);
  await confirm(context, "Vote to change the market accordingly?", "The market stays as it was.", options);
  const tally = await castVote(context, base, await publishAmendment(context, base, network));
  for (const line of tally?.lines ?? []) output.warn(line);
}

async function sign(context: Context, previous: Deployment | undefined): Promise<Deployment> {
  const nonce = previous?.nonce ?? (await findMarketNonce(context));
  const body = { name: context.network().name, launcher: context.address(), nonce, network: getOwnFile(context) };
  return await signDeployment(body, () => context.messageSigner(), previous);
}

function getOwnFile(context: Context): Deployment["network"] {
  const { network } = context.network();
  const settings = getListedSettings({ ...network, tokens: listNetworkTokens(network) });
  return JSON.parse(JSON.stringify({ version: 1, ...settings }));
}

/** Searches, since a pruned endpoint has forgotten the transaction. */
async function findMarketNonce(context: Context): Promise<number> {
  const { market } = context.network().network;
  const address = context.address();
  const count = await (await context.publicClient()).getTransactionCount({ address });
  for (let nonce = count + NONCE_MARGIN; nonce >= 0; nonce--) if (isCreator(address, nonce, market)) return nonce;

  throw new FatalError(
    "USAGE_WRONG_KEY",
    `Your key ${address} didn't deploy the market ${market}, so members would refuse its link. ` +
      "Name the account that did with --account.",
  );
}
