import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import { parseNetworkFile } from "@quorate/sdk";
import {
  type Deployment,
  type Directory,
  fetchDeployments,
  findReplacement,
  getFingerprint,
  listUrls,
  parseLink,
  resolveLink,
} from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import { findDataProviderSettings } from "../data-provider/settings.ts";
import { findDirectory, readMembership, writeDirectory } from "../directory/store.ts";
import { addStatements, syncDirectory } from "../directory/sync.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { confirm } from "../job/request/panel.ts";
import { describeKeys } from "../network/ceremony.ts";
import { canAsk, getChainName, splitUrls } from "../network/plan.ts";
import { addNetwork, type NetworkOptions } from "../network/settings.ts";
import { ask } from "../server/guided-setup.ts";
import { requireOwnStateFolder } from "./own-folder.ts";
import { checkRoleOptions, type RoleOptions, takeRole } from "./roles.ts";

export type JoinOptions = RoleOptions & Pick<NetworkOptions, "rpc" | "agreement">;

/** `quorate join`: adds a link's market, and sets up a role in it. A rerun does whatever is missing. */
export async function join(typed: Context, link: string, options: JoinOptions): Promise<void> {
  const { server } = parseLink(link);
  checkRoleOptions(options);

  const offered = await resolveLink(link, typed.signal);
  const { deployment } = offered;
  await refuseReplaced(typed, server, offered);

  const context = await addMarket(typed, server, deployment, options);
  const known = findDirectory(context);
  writeDirectory(context, { version: 1, entries: [], ...known, deployment });
  await addStatements(context, offered);
  await syncDirectory(context);
  if (known !== undefined && known.deployment.sequence < deployment.sequence) showNextSteps(context, options);

  await takeRole(reloadContext(context), options);
}

/** A newcomer knows no deployment to compare with, but the market's other servers do. */
async function refuseReplaced({ signal }: Context, server: string, offered: Directory): Promise<void> {
  const others = listUrls(offered, "server", [server]).filter((url) => url !== server);

  const newer = await findReplacement(offered.deployment, await fetchDeployments(others, signal));
  if (newer !== undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `The launcher has replaced this link's deployment. Nothing was changed. Join with ${newer.link}`,
    );
}

/** Says what still uses the former deployment. */
function showNextSteps(context: Context, options: JoinOptions): void {
  const { home, output, next } = context;
  if (readMembership(context).server !== undefined)
    output.warn(`Restart your server, so that it hands out the new keys. With Docker, first run: ${next("compose")}`);
  if (options.dataProvider === undefined && findDataProviderSettings(home) !== undefined)
    output.warn(`Move your data provider to the market's current keys: ${next("data-provider setup")}`);
}

/** Saves the network, once the member's own endpoints have confirmed its contracts. */
async function addMarket(
  typed: Context,
  server: string,
  deployment: Deployment,
  options: JoinOptions,
): Promise<Context> {
  const { output, config } = typed;
  // Whatever a deployment claims, endpoints and founders are the member's choice.
  const { rpc: _rpc, foundingProviders: _founders, ...file } = parseNetworkFile(deployment.network);
  const isThisMarket = ([, { chainId, market }]: [string, typeof file]): boolean =>
    chainId === file.chainId && isAddressEqual(market, file.market);
  const [knownName] = Object.entries(config.networks).find(isThisMarket) ?? [];

  const name = typed.options.network ?? knownName ?? deployment.name;
  const saved = Object.hasOwn(config.networks, name) ? config.networks[name] : undefined;
  if (saved !== undefined && !isThisMarket([name, saved]))
    throw new FatalError(
      "USAGE_NETWORK",
      `Your network "${name}" is another market. Name this one with --network NAME.`,
    );
  requireOwnStateFolder(typed, name);

  output.step(`market ${file.market} on ${getChainName(file)}, launched by ${deployment.launcher}`);
  if (saved !== undefined) await confirmChange(reloadContext(typed, { network: name }), deployment, options);

  const question = `Your own RPC URLs for ${getChainName(file)}, ideally two or three`;
  const rpc = options.rpc ?? saved?.rpc ?? splitUrls(await ask(typed, question, "--rpc"));
  const relays = [...new Set([...(saved?.relays ?? []), server])];
  await addNetwork(typed, name, { file: server, content: { ...file, relays }, rpc, agreement: options.agreement });

  const isDefault = reloadContext(typed).config.network === name;
  return reloadContext(typed, isDefault ? {} : { network: name });
}

/** Only the known launcher can replace a deployment, and only with a newer one. */
async function confirmChange(context: Context, deployment: Deployment, options: JoinOptions): Promise<void> {
  const { name, network } = context.network();
  const known = findDirectory(context)?.deployment;
  if (known !== undefined && getFingerprint(known) === getFingerprint(deployment)) return;
  if (known !== undefined && !isAddressEqual(known.launcher, deployment.launcher))
    throw new FatalError(
      "USAGE_NETWORK",
      `Your network "${name}" was launched by ${known.launcher}, but this link names another account. Nothing was changed.`,
    );
  if (known !== undefined && deployment.sequence <= known.sequence)
    throw new FatalError(
      "USAGE_NETWORK",
      `This link is older than the one that you joined "${name}" with. Nothing was changed. ` +
        "Its server's operator has to join with the current link.",
    );

  // A network that was added by hand has no known launcher, and no sequence to compare.
  const file = parseNetworkFile(deployment.network);
  const fields = ["verifiers", "verificationKeys", "verifierAddresses"] as const;
  const needsPerson = known === undefined && fields.some((field) => !isDeepStrictEqual(file[field], network[field]));
  const yes = options.yes === true && !needsPerson;

  const change = `This link replaces the contracts, tokens and verification keys of your network "${name}".`;
  const advice = needsPerson ? "Confirm that at a terminal: --yes doesn't." : "Add --yes to confirm.";
  if (!yes && !canAsk(context)) throw new FatalError("USAGE_CONFIRM", `${change} ${advice}`);
  for (const line of [change, ...(await describeKeys(file))]) context.output.warn(line);
  await confirm(context, "Do you trust whoever sent it?", "Nothing was changed.", { yes });
}
