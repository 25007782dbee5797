import { type Address, FatalError } from "@quorate/core/internal";
import type { Command } from "commander";
import { findKey, keyFile, listKeyNames } from "../account/key-files.ts";
import { askTerminal } from "../account/passphrase.ts";
import { type Context, reloadContext, requireQueryMarket } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { addNetwork, type NetworkOptions } from "../network/settings.ts";
import { rememberKey } from "../state/config.ts";
import { requireMarket } from "./setup-checks.ts";

/** Options that answer a guided setup's prompts in advance. */
export type GuidedOptions = Pick<
  NetworkOptions,
  "rpc" | "market" | "queryMarket" | "token" | "relay" | "foundingProvider"
> & {
  readonly deposit?: string;
  readonly gas?: string;
  readonly healthPort?: string;
  readonly yes?: boolean;
};

/** What is being set up. Each role needs different parts of a network. */
type Role = "provider" | "domain" | "relay";

/** Adds the options that describe a network. */
export function withNetworkOptions(command: Command): Command {
  return command
    .option("--rpc <url...>", "JSON-RPC URLs, if the network is new")
    .option("--market <address>", "address of the JobMarket, if the chain has no known one");
}

/** Adds the options of guided setups that move money. */
export function withGuidedOptions(command: Command): Command {
  return withNetworkOptions(command)
    .option("--token <token>", "symbol or address of the token you're paid in. Run it again to add another")
    .option("--relay <url...>", "relay URLs")
    .option("--deposit <amount>", "target balance for bonds in the market (default: from your settings)")
    .option("--gas <amount>", "target gas balance for your agent (default: for its authorization)")
    .option("--health-port <port>", "port of /health, /ready and /metrics on 127.0.0.1")
    .option("-y, --yes", "pay without asking first");
}

/**
 * Prompts for a value if there is a terminal.
 *
 * @param question - Without a question mark.
 * @param option - The flag that answers it in advance.
 * @param otherwise - The default, used without a terminal or for an empty answer.
 * @throws FatalError `USAGE_COMMAND_LINE` if there is neither a terminal nor a default.
 */
export async function ask(
  { output, signal }: Pick<Context, "output" | "signal">,
  question: string,
  option: string,
  otherwise?: string,
): Promise<string> {
  if (!process.stdin.isTTY || output.json) {
    if (otherwise !== undefined) return otherwise;
    throw new FatalError("USAGE_COMMAND_LINE", `${question}: this can't be asked without a terminal. Add ${option}.`);
  }
  const prompt = `${question}${otherwise ? ` [${otherwise}]` : ""}: `;
  for (;;) {
    const answer = await askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal);
    if (answer.trim() !== "") return answer.trim();
    if (otherwise !== undefined) return otherwise;
  }
}

/**
 * Starts a guided setup: adds the network and creates the organization's key if they're missing.
 *
 * @param owner - The organization's account, if it was set up before.
 * @returns A context that uses that network and key.
 */
export async function beginSetup(
  typed: Context,
  options: GuidedOptions,
  owner: Address | undefined,
  role: Role,
): Promise<Context> {
  // Adding a token doesn't change what amounts mean in other commands.
  const { token: _token, ...others } = options;
  const context = await ensureNetwork(typed, owner === undefined ? options : others, role);
  const { home } = context;
  const names = listKeyNames(home);
  const known = owner === undefined ? undefined : findKey(home, owner);
  const account =
    context.options.account ??
    known ??
    context.config.account ??
    (names.length > 0 ? undefined : await ask(context, "Name for your key", "--account", "provider"));
  const chosen = reloadContext(context, omitUndefined({ account }));
  if (account !== undefined && owner === undefined && !names.includes(account)) await createAccountKey(chosen, account);
  return chosen;
}

/** Creates an organization's key, which becomes the default if it's the first. */
export async function createAccountKey(context: Context, name: string): Promise<void> {
  const address = await context.createKey(name);
  rememberKey(context, name);
  context.output.step(`made your key ${name}: ${address}. Back up ${keyFile(context.home, name)} and its passphrase`);
}

/** Adds or completes the network, checks that its market exists, and returns a context that uses it. */
export async function ensureNetwork(typed: Context, options: GuidedOptions, role: Role): Promise<Context> {
  const name = await resolveNetworkName(typed, options);
  const current = (): Context => reloadContext(typed, { network: name });
  const { market, queryMarket, token, relays } = current().network().network;
  if (role !== "domain") await requireMarket(current(), market, "--market");
  const add = (answer: NetworkOptions): Promise<unknown> => addNetwork(current(), name, answer);
  if (role === "domain") {
    if (queryMarket === undefined)
      await add({ queryMarket: await ask(typed, "Address of the market for queries", "--query-market") });
    await requireMarket(current(), requireQueryMarket(current()), "--query-market");
  }
  if (role !== "relay" && token === undefined)
    await add({ token: await ask(typed, "Address of the token that you're paid in", "--token") });
  if (role === "provider" && relays.length === 0)
    await add({ relay: splitWords(await ask(typed, "Addresses of relays", "--relay")) });
  return current();
}

/** Adds the network if needed, and returns its name. */
async function resolveNetworkName(context: Context, options: GuidedOptions): Promise<string> {
  const { rpc, market, queryMarket, token, relay, foundingProvider } = options;
  const given = omitUndefined({ rpc, market, queryMarket, token, relay, foundingProvider });
  const typed = context.options.network;
  const known = Object.keys(context.config.networks);
  if (known.length > 0 && (typed === undefined || known.includes(typed))) {
    const { name } = context.network();
    if (Object.keys(given).length > 0) await addNetwork(context, name, given);
    return name;
  }
  const chosen = typed ?? (await ask(context, "Name for the network, for example base or local", "--network", "main"));
  const nodes = rpc ?? splitWords(await ask(context, "URLs of the chain's RPC endpoints, one or more", "--rpc"));
  const address =
    market ?? (await ask(context, "Address of the job market, if the chain has no known one", "--market", ""));
  await addNetwork(context, chosen, { ...given, rpc: nodes, ...omitUndefined({ market: address || undefined }) });
  return chosen;
}

function splitWords(answer: string): readonly string[] {
  return answer.split(/[\s,]+/).filter((word) => word !== "");
}
