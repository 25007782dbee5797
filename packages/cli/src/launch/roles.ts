// Sets up a member of a joined market as a requester, a provider or a data provider.

import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { FatalError, shellWord } from "@quorate/core/internal";
import { findEntry, isMemberName, parseOrigin, type Role } from "@quorate/sdk/internal/directory";
import { zeroAddress } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { findKey, listKeyNames } from "../account/key-files.ts";
import { dataProviderFolder, findDataProviderSettings, readDataProviderSettings } from "../data-provider/settings.ts";
import { adoptFounders, confirmFounders } from "../directory/founders.ts";
import { readDirectory, readMembership, updateMembership } from "../directory/store.ts";
import { syncDirectory, updateEntry } from "../directory/sync.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { getDefaultOptions, withoutResult } from "../framework/subcommand.ts";
import { createAsk } from "../input/table-prompts.ts";
import { requireYes } from "../job/request/panel.ts";
import { fetchKeyFiles } from "../network/key-files.ts";
import { requirePart } from "../parts.ts";
import { hasProvider, providerFolder, readProvider } from "../provider/settings.ts";
import { ask, createAccountKey } from "../server/guided-setup.ts";
import { findAgent } from "../server/running.ts";
import { enableUserServices, refuseRoot, startService, wantsService } from "../server/start-service.ts";
import { isLocal } from "../state/config.ts";
import { fillWallet, hasTestMoney, waitForGas } from "./test-money.ts";

export type RoleOptions = {
  readonly provider?: boolean;
  /** The dataset's definition. */
  readonly dataProvider?: string;
  readonly records?: string;
  readonly url?: string;
  readonly port?: string;
  readonly name?: string;
  readonly price?: string;
  readonly coinRate?: string;
  readonly deposit?: string;
  readonly start: boolean;
  readonly service?: boolean;
  readonly yes?: boolean;
};

function getRole({ provider, dataProvider }: RoleOptions): Role {
  if (provider) return "provider";
  return dataProvider === undefined ? "requester" : "data-provider";
}

/** Reports mistakes before anything is asked or saved. A missing part restarts the command, so that comes first too. */
export function checkRoleOptions(context: Context, options: RoleOptions): void {
  const role = getRole(options);
  const { dataProvider, records, url, port, price, coinRate, deposit, name } = options;
  if (role !== "data-provider" && (records ?? url ?? port) !== undefined)
    throw new FatalError("USAGE_COMMAND_LINE", "--records, --url and --port go with --data-provider.");
  if (role === "requester" && (price ?? coinRate ?? deposit) !== undefined)
    throw new FatalError(
      "USAGE_COMMAND_LINE",
      "--price, --coin-rate and --deposit go with --provider or --data-provider.",
    );

  const startsAgent = role !== "requester" && options.start;
  if (options.service === true && !startsAgent)
    throw new FatalError(
      "USAGE_COMMAND_LINE",
      "--service goes with --provider or --data-provider, and without --no-start.",
    );
  if (startsAgent && wantsService(context, options.service)) refuseRoot();

  const missing = [dataProvider, records].find((file) => file !== undefined && !existsSync(file));
  if (missing !== undefined) throw new FatalError("USAGE_FILE", `There's no file ${missing}. Check its path.`);
  if (records !== undefined && createAsk(context, options) === undefined)
    throw new FatalError(
      "USAGE_COMMAND_LINE",
      "--records needs a terminal, in which you confirm the file's columns. In a script, leave it out, and then run " +
        "quorate data-provider import FILE --mapping MAPPING --as-of DAY.",
      { docsPath: "operate/import.md#scheduled-imports" },
    );
  if (url !== undefined) parseOrigin(url, "--url");
  if (name !== undefined) parseName(name);

  if (role === "provider") requirePart("node");
}

export async function takeRole(typed: Context, options: RoleOptions): Promise<void> {
  const role = getRole(options);
  const context = await chooseAccount(typed, role);
  if (role === "requester") return await joinAsRequester(context, options);

  if (isSafe(context.home, context.address())) {
    const { name } = options;
    const next = context.next(`${role} setup${name === undefined ? "" : ` --name ${shellWord(name)}`}`);
    const member = role === "provider" ? shellWord(`${name ?? "NAME"}=${context.address()}`) : context.address();
    return context.output.result({ role, next }, [
      `You've joined. Founders don't see a Safe apply, so ask them to run: quorate network admit ${member}`,
      `Next, get your Safe's transactions: ${next}`,
    ]);
  }
  requireYes(context, options);
  await (role === "provider" ? joinAsProvider : joinAsDataProvider)(context, options);
}

async function chooseAccount(context: Context, role: Role): Promise<Context> {
  const { home, options } = context;
  const owner = hasProvider(home) ? readProvider(home).provider : findDataProviderSettings(home)?.provider;
  const names = listKeyNames(home);
  const account = options.account ?? (names.length === 0 ? role : owner && findKey(home, owner));

  if (account !== undefined && names.length === 0) await createAccountKey(context, account);
  const current = reloadContext(context);
  return account === undefined || account === current.config.account ? current : reloadContext(context, { account });
}

async function joinAsRequester(context: Context, options: RoleOptions): Promise<void> {
  const { name, network } = context.network();
  const account = context.address();
  await confirmFounders(context);

  const canSign = !isSafe(context.home, account);
  const isFunded = await findGas(context);
  if (isFunded && canSign) await fillWallet(context, account);

  // Requesters are only listed while they could use a founder's test money.
  const asksForGas = !isFunded && canSign && hasTestMoney(network.chainId);
  if (asksForGas) await announce(context, { roles: ["requester"], name: options.name && parseName(options.name) });

  const funding = asksForGas
    ? "For gas and tokens, ask a founder to admit you. Or get gas from a faucet, and run this command again."
    : "To pay for jobs or queries, it needs tokens and gas.";
  context.output.result({ name, role: "requester", account, chainId: network.chainId, market: network.market }, [
    `You've joined ${name}. Your account is ${account}.`,
    ...(isFunded ? [] : [funding]),
    `Next: ${context.next("network check")}`,
  ]);
}

async function joinAsProvider(joined: Context, options: RoleOptions): Promise<void> {
  requirePart("node");

  const name = await chooseName(joined, options);
  await announce(joined, { roles: ["provider"], name });
  const context = await prepareAccount(joined);

  const { setup } = await import("../provider/setup.ts");
  const { price, coinRate, deposit, yes } = options;
  const starts = options.start && (await findAgent(providerFolder(context.home))) === undefined;
  await setup(starts ? withoutResult(context) : context, omitUndefined({ name, price, coinRate, deposit, yes }));

  // Another command may have confirmed the founders just before there was a policy to put them in.
  const { foundingProviders: confirmed = [] } = reloadContext(context).network().network;
  if (!isDeepStrictEqual(confirmed, context.network().network.foundingProviders ?? [])) {
    adoptFounders(context, confirmed);
    context.output.step("your policy now knows the founders that you confirmed meanwhile");
  }
  if (starts) await startAgent(reloadContext(context), "provider", options);
}

async function joinAsDataProvider(joined: Context, options: RoleOptions): Promise<void> {
  const { queryMarket, relays } = joined.network().network;
  if (queryMarket === undefined)
    throw new FatalError(
      "CONFIG_NO_QUERY_MARKET",
      "This market takes no queries yet. Its founders have to add a ceremony's keys.",
    );

  const { readDefinition } = await import("../data-provider/create.ts");
  await readDefinition(options.dataProvider as string);
  await fetchKeyFiles(joined, relays);

  const name = await chooseName(joined, options);
  const known = options.url ?? readMembership(joined).dataProviderUrl;
  const url = parseOrigin(known ?? (await ask(joined, "Public URL of your agent", "--url")), "--url");
  updateMembership(joined, { dataProviderUrl: url });
  await announce(joined, { roles: ["data-provider"], name, dataProviderUrl: url });
  const context = await prepareAccount(joined);

  const { setup, setupCommands } = await import("../data-provider/setup.ts");
  const { price, coinRate, deposit, yes, records } = options;
  const port = options.port ?? (url.startsWith("http:") ? new URL(url).port || "80" : undefined);
  const settings = {
    ...getDefaultOptions<Parameters<typeof setup>[2]>(setupCommands, "setup"),
    ...omitUndefined({ name, price, coinRate, deposit, port, yes }),
  };
  const starts = options.start && (await findAgent(dataProviderFolder(context.home))) === undefined;
  await setup(starts ? withoutResult(context) : context, options.dataProvider, settings);

  if (records !== undefined) {
    const { importRecords } = await import("../data-provider/import.ts");
    await importRecords(withoutResult(context, "as steps"), records, {});
  }
  if (starts) await startAgent(reloadContext(context), "data-provider", options);
}

async function chooseName(context: Context, options: RoleOptions): Promise<string> {
  const known = findEntry(readDirectory(context), context.address())?.name;
  return parseName(options.name ?? known ?? (await ask(context, "Name of your organization", "--name")));
}

function parseName(text: string): string {
  const name = text.trim();
  if (isMemberName(name) && name.length <= 80) return name;
  throw new FatalError("USAGE_COMMAND_LINE", "--name takes 1 to 80 characters, and no invisible ones.");
}

async function announce(context: Context, entry: Parameters<typeof updateEntry>[1]): Promise<void> {
  await updateEntry(context, entry);
  await syncDirectory(context);
}

/** Gets test money where there is any, and has the founders confirmed before a policy is written. */
async function prepareAccount(context: Context): Promise<Context> {
  if (hasTestMoney(context.network().network.chainId) && !(await findGas(context))) {
    context.output.step(`your account ${context.address()} needs gas: use a faucet, or ask a founder to admit you`);
    await waitForGas(context, 1n, () => syncDirectory(context));
    await syncDirectory(context);
  }

  await confirmFounders(context);
  await fillWallet(context, context.address());
  return reloadContext(context);
}

/** Whether the account has gas. On a local chain, it gets some. */
async function findGas(context: Context): Promise<boolean> {
  const node = await context.publicClient();
  const account = context.address();
  if ((await node.getBalance({ address: account })) > 0n) return true;
  if (!isLocal(context.network().network)) return false;

  const { createFaucet } = await import("@quorate/devnet/faucet");
  await createFaucet(node, zeroAddress).fund([{ account, ether: "1" }]);
  return true;
}

/** Starts the agent as a service, or else runs it until the command is stopped. */
async function startAgent(context: Context, role: Exclude<Role, "requester">, { service }: RoleOptions): Promise<void> {
  const { home, output, next } = context;
  const isProvider = role === "provider";

  if (wantsService(context, service)) {
    const { agentKey: key } = isProvider ? readProvider(home) : readDataProviderSettings(home);
    const folder = isProvider ? providerFolder(home) : dataProviderFolder(home);
    const problem = await enableUserServices();
    if (problem === undefined)
      return await startService(context, { name: isProvider ? role : "data-provider", key }, folder);

    const message = `Your agent is set up, but can't run as a service. ${problem}`;
    if (service === true) throw new FatalError("USAGE_SERVICE", message);
    output.warn(message);
  }

  if (isProvider && process.getuid?.() === 0)
    output.warn("You're about to run strangers' programs as root. Beyond a rehearsal, use another user or Compose.");
  output.step(`starting your agent. To have it survive a reboot, join with --service, or run ${next("compose")}`);

  const { start } = await (isProvider ? import("../provider/run.ts") : import("../data-provider/run.ts"));
  await start(context);
}
