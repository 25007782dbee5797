import { type Address, FatalError, isQuorateError } from "@quorate/core/internal";
import {
  authorizeAgent,
  encodeAuthorizeAgent,
  encodeRevokeAgent,
  getAccount,
  getAgentReserve,
  type ListAgentsReturnType,
  listAgents,
  revokeAgent,
} from "@quorate/sdk/internal/actions";
import { Command } from "commander";
import { isSafe } from "../account/external-accounts.ts";
import { keyFile, listKeyNames, readKeyAddress } from "../account/key-files.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { createSafeOption } from "../account/safe-option.ts";
import { chooseToken, listNetworkTokens, readToken } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { readProvider } from "./settings.ts";

/** `quorate provider agent`: who may sign for the provider. */
export function agentCommand(): Command {
  const command = new Command("agent").description("manage agent keys, which sign for you within limits");
  command
    .command("add [agent]")
    .description("authorize an agent key to sign for you")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .option("--max-bond <amount>", "maximum bond per job", "100")
    .option("--min-window <duration>", "shortest commit window it may accept", "5m")
    .option("--valid <duration>", "how long the authorization lasts", "30d")
    .option("--reserve <amount>", "part of your balance it can never use (default: no change)")
    .addOption(createSafeOption())
    .action(action(addAgent));
  command.command("list").description("list the keys that can sign for you").action(action(list));
  command
    .command("revoke [agent]")
    .description("stop a key from signing for you in one token. What it signed in that token no longer counts")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .addOption(createSafeOption())
    .action(action(revoke));
  return command;
}

async function addAgent(
  context: Context,
  agent: string | undefined,
  options: { token?: string; maxBond: string; minWindow: string; valid: string; reserve?: string },
): Promise<void> {
  const token = await chooseToken(context, options.token);
  requireProviderKey(context);
  const address = agentAddress(context, agent);
  const lifetime = parseDuration(options.valid, "--valid");
  const minCommitWindow = parseDuration(options.minWindow, "--min-window");
  const maxBondPerSeat = token.parse(options.maxBond, "--max-bond");
  const reserve = options.reserve === undefined ? undefined : token.parse(options.reserve, "--reserve");

  const owner = context.address();
  const signer = isSafe(context.home, owner) ? undefined : await context.signer();
  const client = signer ?? (await context.reader());
  const { timestamp } = await client.public.getBlock();
  const validUntil = Number(timestamp) + lifetime;
  const until = new Date(validUntil * 1_000).toISOString();
  const limits = { maxBondPerSeat, minCommitWindow, validUntil, ...(reserve === undefined ? {} : { reserve }) };
  const what = { agent: address, token: token.address, ...limits };

  if (signer === undefined) {
    const calls = [encodeAuthorizeAgent({ market: client.market, ...what })];
    const description = `let the agent ${address} lock ${token.format(maxBondPerSeat)} per job until ${until}`;
    return await writeSafeFile(context, owner, "provider agent add", [{ description, calls }]);
  }

  const { hash } = await context.sending(() => authorizeAgent(signer, { ...what, signal: context.signal }));

  const { free } = await getAccount(client, { token: token.address, account: owner });
  const kept = await getAgentReserve(client, {
    provider: owner,
    agent: address,
    token: token.address,
  });
  if (kept >= free)
    context.output.warn(
      `You have ${token.format(free)} available and keep ${token.format(kept)} in reserve: ` +
        "nothing is left for bonds. Deposit more, or lower --reserve.",
    );

  context.output.result({ hash, agent: address, validUntil, reserve: kept }, [
    `Agent ${address} may lock at most ${token.format(maxBondPerSeat)} of bond per job until ${until}.`,
    kept === 0n
      ? "It may lock your whole available balance, one job after another. Set a limit with --reserve."
      : `It never touches ${token.format(kept)} of your available balance.`,
    `Transaction ${hash}. The agent pays its own gas: ${context.next("provider setup")} sends it some money.`,
  ]);
}

async function revoke(context: Context, agent: string | undefined, options: { token?: string }): Promise<void> {
  const token = await chooseToken(context, options.token);
  requireProviderKey(context);
  const address = agentAddress(context, agent);
  const owner = context.address();

  if (isSafe(context.home, owner)) {
    const calls = [
      encodeRevokeAgent({ market: context.network().network.market, agent: address, token: token.address }),
    ];
    const description = `revoke the agent ${address} for ${token.symbol}`;
    const next = "The agent can sign until the Safe executes it.";
    return await writeSafeFile(context, owner, "provider agent revoke", [{ description, calls }], { next });
  }

  const client = await context.signer();
  const { hash } = await context.sending(() =>
    revokeAgent(client, { agent: address, token: token.address, signal: context.signal }),
  );
  context.output.result({ hash, agent: address }, [
    `Agent ${address} is revoked for ${token.symbol}. If you authorized it for other tokens, revoke those too.`,
    `Transaction ${hash}`,
  ]);
}

/** Someone who lost a key is in a hurry, so a long search reports agents as it finds them. */
async function list(context: Context): Promise<void> {
  const { home, output, signal } = context;
  const { provider } = readProvider(home);
  const { name, network } = context.network();
  const own = listKeyNames(home).flatMap((key) => {
    try {
      return [readKeyAddress(home, key)];
    } catch {
      // The search works even if a key file is damaged.
      return [];
    }
  });
  const known = own.flatMap((agent) => listNetworkTokens(network).map((token) => ({ agent, token })));

  const agents: ListAgentsReturnType[number][] = [];
  const lines: string[] = [];
  let shown = 0;
  try {
    await listAgents(await context.reader(), {
      provider,
      fromBlock: network.fromBlock,
      known,
      signal,
      async onFound(found) {
        const token = await readToken(context, found.token);
        const until = new Date(found.validUntil * 1_000).toISOString();
        agents.push(found);
        lines.push(`${found.agent}  at most ${token.format(found.maxBondPerSeat)} of bond per job until ${until}`);
      },
      onProgress(share) {
        for (const line of lines.slice(shown)) output.step(`found ${line}`);
        shown = lines.length;
        output.progress(`looking for other agents: ${Math.floor(share * 100)} % of the blocks searched`);
      },
    });
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    output.warn(
      `Other agents may be able to sign for you. ${error.message} Name it with quorate network add ${name} --rpc URL.`,
    );
    output.result({ agents, unsearched: error.details }, lines.length === 0 ? ["No agent was found so far."] : lines);
    return;
  }
  output.result({ agents }, lines.length === 0 ? ["No agent may sign for you."] : lines);
}

function agentAddress({ home }: Context, agent: string | undefined): Address {
  if (agent === undefined) {
    const { agentKey } = readProvider(home);
    if (listKeyNames(home).includes(agentKey)) return readKeyAddress(home, agentKey);
    throw new FatalError(
      "USAGE_AGENT",
      `The agent's key file ${keyFile(home, agentKey)} is gone. Name the agent by its address: ` +
        "quorate provider agent list shows it.",
    );
  }
  if (listKeyNames(home).includes(agent)) return readKeyAddress(home, agent);
  return parseAddress(agent, "The agent");
}

/** Bonds and authorizations belong to the provider. Another key would deposit and authorize for itself. */
export function requireProviderKey(context: Context): void {
  const { provider } = readProvider(context.home);
  const address = context.address();
  if (address.toLowerCase() !== provider.toLowerCase()) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The chosen key is ${address}, the provider is ${provider}. Name the provider's key with --account.`,
    );
  }
}
