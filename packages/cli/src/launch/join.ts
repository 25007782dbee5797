import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import type { NetworkFile } from "@quorate/sdk/internal";
import {
  createDirectoryReader,
  type Deployment,
  type Directory,
  fetchDeployments,
  findReplacement,
  followServers,
  getFingerprint,
  getListedSettings,
  getNetworkFile,
  hasNewKeys,
  isSameMarket,
  listUrls,
  parseLink,
  resolveLink,
} from "@quorate/sdk/internal/directory";
import { isAddressEqual } from "viem";
import { openPublicClient } from "../chain/rpc-clients.ts";
import { listNetworkTokens } from "../chain/token.ts";
import { findDataProviderSettings } from "../data-provider/settings.ts";
import { findDirectory, readMembership, writeDirectory } from "../directory/store.ts";
import { addStatements, syncEntries } from "../directory/sync.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { confirm } from "../job/request/panel.ts";
import { describeKeys } from "../network/ceremony.ts";
import { requireUrls } from "../network/file.ts";
import { canAsk, getChainName, splitUrls } from "../network/plan.ts";
import { addNetwork, type NetworkOptions } from "../network/settings.ts";
import { ask } from "../server/guided-setup.ts";
import { KEY_SETTINGS } from "./describe-roster.ts";
import { requireOwnStateFolder } from "./own-folder.ts";
import { checkRoleOptions, type RoleOptions, takeRole } from "./roles.ts";

export type JoinOptions = RoleOptions & Pick<NetworkOptions, "rpc" | "agreement">;

/** `quorate join`: adds a link's market, and sets up a role in it. A rerun does whatever is missing. */
export async function join(typed: Context, link: string, options: JoinOptions): Promise<void> {
  const { server } = parseLink(link);
  checkRoleOptions(typed, options);

  const { directory: offered, relays, rpc } = await findMarket(typed, link, options);
  const { deployment, listing } = offered;
  if (listing === undefined) await refuseReplaced(typed, server, offered);
  if (listing?.isUnconfirmed) await confirmLoneKeys(typed, offered);

  const context = await addMarket(typed, offered, { ...options, file: server, rpc, relays });
  const before = typed.config.networks[context.network().name];
  const known = findDirectory(context);
  writeDirectory(context, { version: 1, entries: [], ...known, deployment, listing });
  await addStatements(context, offered);
  await syncEntries(context);
  if (known !== undefined && isChanged(known, offered, before)) showNextSteps(context, options);

  await takeRole(reloadContext(context), options);
}

/** Resolves a link through the member's endpoints, and asks for those unless they're given or saved. */
async function findMarket(
  context: Context,
  link: string,
  options: JoinOptions,
): Promise<Awaited<ReturnType<typeof resolveLink>> & { readonly rpc: readonly string[] }> {
  const { output, signal, config } = context;
  let { rpc } = options;

  const openReader = async (file?: NetworkFile): Promise<ReturnType<typeof createDirectoryReader>> => {
    const name = file === undefined ? findJoined(context, link) : findSaved(context, file);
    const saved = name === undefined ? undefined : config.networks[name];
    const question = `Your own RPC URLs for ${file ? getChainName(file) : "the market's chain"}, ideally two or three`;
    rpc ??= saved?.rpc ?? splitUrls(await ask(context, question, "--rpc"));
    requireUrls(rpc, "--rpc");

    // An endpoint of another chain would say that the market isn't listed.
    if (file !== undefined) await openPublicClient({ ...file, ...saved, rpc }, context);
    const agreement = Number(options.agreement) || saved?.agreement;
    return createDirectoryReader({ rpc, rpcLimits: saved?.rpcLimits, agreement });
  };

  const resolved = await resolveLink(link, { connect: openReader, warn: (message) => output.warn(message), signal });
  return { ...resolved, rpc: rpc ?? [] };
}

function findSaved({ config, options }: Context, file: NetworkFile): string | undefined {
  const names = Object.entries(config.networks).flatMap(([name, network]) => (isSameMarket(network, file) ? name : []));
  return names.find((name) => name === options.network) ?? names[0];
}

function findJoined(context: Context, link: string): string | undefined {
  return Object.keys(context.config.networks).find((network) => {
    const directory = findDirectory(reloadContext(context, { network }));
    return directory !== undefined && getFingerprint(directory.deployment) === parseLink(link).fingerprint;
  });
}

/** A saved listing follows the chain by itself, so only the saved network shows which contracts the member accepted. */
export function isChanged(known: Directory, offered: Directory, saved: NetworkFile | undefined): boolean {
  const file = getNetworkFile(offered);
  if (!isDeepStrictEqual(getNetworkFile(known), file)) return true;
  if (offered.listing === undefined) return false;

  const accepted = saved === undefined ? [] : listContracts(saved);
  return listContracts(file).some((address) => !accepted.includes(address));
}

function listContracts(file: NetworkFile): readonly string[] {
  return [file.queryMarket, file.jobOrders, ...listNetworkTokens(file)].flatMap((each) => each?.toLowerCase() ?? []);
}

/** The link pins the first keys. Later ones that only one endpoint shows need a person's yes. */
async function confirmLoneKeys(context: Context, offered: Directory): Promise<void> {
  if (!hasNewKeys({ ...offered, listing: undefined }, offered)) return;

  const problem = "Only one RPC endpoint says that the market has new query keys, and false keys can forge answers.";
  if (!canAsk(context))
    throw new FatalError("USAGE_CONFIRM", `${problem} Add a second endpoint, or confirm at a terminal: --yes doesn't.`);
  for (const line of [problem, ...(await describeKeys(getNetworkFile(offered)))]) context.output.warn(line);
  await confirm(context, "Do you trust that endpoint?", "Nothing was changed.", {});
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
  offered: Directory,
  options: JoinOptions & { readonly file: string; readonly rpc: readonly string[]; readonly relays: readonly string[] },
): Promise<Context> {
  const { output, config } = typed;
  const { deployment } = offered;
  // Whatever a deployment claims, endpoints and founders are the member's choice.
  const file = getListedSettings(getNetworkFile(offered));

  const name = typed.options.network ?? findSaved(typed, file) ?? deployment.name;
  const saved = Object.hasOwn(config.networks, name) ? config.networks[name] : undefined;
  if (saved !== undefined && !isSameMarket(saved, file))
    throw new FatalError(
      "USAGE_NETWORK",
      `Your network "${name}" is another market. Name this one with --network NAME.`,
    );
  requireOwnStateFolder(typed, name);

  output.step(`market ${file.market} on ${getChainName(file)}, launched by ${deployment.launcher}`);
  const former = saved && reloadContext(typed, { network: name });
  if (former !== undefined) await confirmChange(former, offered, options);

  const { rpc, agreement } = options;
  const known = former && findDirectory(former);
  const kept = known && offered.listing ? followServers(saved?.relays ?? [], known, offered) : (saved?.relays ?? []);
  // Without a listing, the other servers follow from the signed entries.
  const relays = [...new Set([...kept, ...(offered.listing ? options.relays : [options.file])])];
  await addNetwork(typed, name, { file: options.file, content: { ...file, relays }, rpc, agreement });

  const isDefault = reloadContext(typed).config.network === name;
  return reloadContext(typed, isDefault ? {} : { network: name });
}

/** Only the known launcher can replace a deployment, and only with a newer one, until the market is listed. */
function requireSuccessor(name: string, { deployment: known, listing }: Directory, deployment: Deployment): void {
  const refuse = (problem: string, advice = ""): FatalError =>
    new FatalError("USAGE_NETWORK", `${problem} Nothing was changed. ${advice}`.trimEnd());

  if (listing !== undefined)
    throw refuse("Your RPC endpoints don't show the market's listing.", "Check that they're up to date.");
  if (getFingerprint(known) === getFingerprint(deployment)) return;
  if (!isAddressEqual(known.launcher, deployment.launcher))
    throw refuse(`Your network "${name}" was launched by ${known.launcher}, but this link names another account.`);
  if (deployment.sequence <= known.sequence)
    throw refuse(
      `This link is older than the one that you joined "${name}" with.`,
      "Its server's operator has to join with the current link.",
    );
}

async function confirmChange(context: Context, offered: Directory, options: JoinOptions): Promise<void> {
  const { name, network } = context.network();
  const known = findDirectory(context);
  if (known !== undefined && offered.listing === undefined) requireSuccessor(name, known, offered.deployment);
  if (known !== undefined && !isChanged(known, offered, network)) return;

  // A network that was added by hand has no known launcher, and no sequence to compare.
  const file = getNetworkFile(offered);
  const needsPerson =
    known === undefined && KEY_SETTINGS.some((field) => !isDeepStrictEqual(file[field], network[field]));
  const yes = options.yes === true && !needsPerson;

  const change = `This link replaces the contracts, tokens and verification keys of your network "${name}".`;
  const advice = needsPerson ? "Confirm that at a terminal: --yes doesn't." : "Add --yes to confirm.";
  if (!yes && !canAsk(context)) throw new FatalError("USAGE_CONFIRM", `${change} ${advice}`);
  for (const line of [change, ...(await describeKeys(file))]) context.output.warn(line);
  await confirm(context, "Do you trust whoever sent it?", "Nothing was changed.", { yes });
}
