import { type Address, FatalError } from "@quorate/core";
import type { Command } from "commander";
import { isAddressEqual } from "viem";
import { addNetwork, type NetworkOptions } from "./commands/network.ts";
import { rememberKey } from "./config.ts";
import { type Context, createContext } from "./context.ts";
import { given } from "./given.ts";
import { keyAddress, keyFile, keyNames } from "./key-files.ts";
import { askTerminal } from "./passphrase.ts";

/** Options that answer what a guided command would ask: the network, and whether money may move. */
export type GuidedOptions = Pick<NetworkOptions, "rpc" | "market" | "queryMarket" | "token" | "relay"> & {
  readonly deposit?: string;
  readonly gas?: string;
  readonly yes?: boolean;
};

/**
 * Adds the options that all guided commands have.
 *
 * @param command - Gets them.
 */
export function withGuide(command: Command): Command {
  return command
    .option("--rpc <url...>", "nodes of the chain, if the network is new")
    .option("--market <address>", "job market, if the chain has no known one")
    .option("--token <address>", "token that you're paid in")
    .option("--relay <url...>", "relays")
    .option("--deposit <amount>", "money for bonds that you'll have in the market (default: by your rules)")
    .option("--gas <amount>", "gas money that your server will have (default: enough for 10 jobs)")
    .option("-y, --yes", "pay without asking first");
}

/**
 * What a person answers, on a terminal only.
 *
 * @param context - Of the command.
 * @param question - Without a question mark.
 * @param option - That answers it beforehand.
 * @param otherwise - What counts when nobody is there, or says nothing.
 * @throws FatalError `USAGE_COMMAND_LINE` naming the option, when there is nobody to ask and no other answer.
 */
export async function ask(
  { output, signal }: Pick<Context, "output" | "signal">,
  question: string,
  option: string,
  otherwise?: string,
): Promise<string> {
  if (!process.stdin.isTTY || output.json) {
    if (otherwise !== undefined) return otherwise;
    throw new FatalError("USAGE_COMMAND_LINE", `${question}: there's no terminal to ask in. Give it with ${option}.`);
  }
  const prompt = `${question}${otherwise ? ` [${otherwise}]` : ""}: `;
  for (;;) {
    const answer = await askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal);
    if (answer.trim() !== "") return answer.trim();
    if (otherwise !== undefined) return otherwise;
  }
}

/**
 * Begins a guided command: adds the network and makes the organization's key, unless they are there.
 *
 * @param context - Of the command.
 * @param options - As typed.
 * @param owner - Account of the organization, once it was set up.
 * @param key - What its key is called unless somebody says otherwise.
 * @returns What the command goes on with: it works on that network, and signs with that key.
 */
export async function begin(
  context: Context,
  options: GuidedOptions,
  owner: Address | undefined,
  key: string,
): Promise<Context> {
  const { home, output, signal } = context;
  const network = await networkFor(context, options);
  const names = keyNames(home);
  const known = owner === undefined ? undefined : names.find((name) => isAddressEqual(keyAddress(home, name), owner));
  const account =
    context.options.account ??
    known ??
    context.config.account ??
    (names.length > 0 ? undefined : await ask(context, "Name for your key", "--account", key));
  const chosen = createContext({ ...context.options, network, ...given({ account }) }, output, signal);
  if (account !== undefined && owner === undefined && !names.includes(account)) {
    const address = await chosen.createKey(account);
    rememberKey(chosen, account);
    output.step(`made your key ${account}: ${address}. Back up ${keyFile(home, account)} and its passphrase`);
  }
  return chosen;
}

/** Name of the network, once it is there. */
async function networkFor(context: Context, options: GuidedOptions): Promise<string> {
  const { rpc, market, queryMarket, token, relay } = options;
  const said = given({ rpc, market, queryMarket, token, relay });
  const typed = context.options.network;
  const known = Object.keys(context.config.networks);
  if (known.length > 0 && (typed === undefined || known.includes(typed))) {
    const { name } = context.network();
    if (Object.keys(said).length > 0) await addNetwork(context, name, said);
    return name;
  }
  const chosen = typed ?? (await ask(context, "Name for the network, for example base or local", "--network", "main"));
  const words = async (question: string, option: string): Promise<string[] | undefined> => {
    const answer = await ask(context, question, option, "");
    return answer === "" ? undefined : answer.split(/[\s,]+/);
  };
  await addNetwork(context, chosen, {
    rpc: rpc ?? [await ask(context, "Address of a node of the chain", "--rpc")],
    ...given({
      market: market ?? (await words("Address of the job market, if the chain has no known one", "--market"))?.[0],
      token: token ?? (await words("Address of the token that you're paid in", "--token"))?.[0],
      relay: relay ?? (await words("Addresses of relays", "--relay")),
      queryMarket,
    }),
  });
  return chosen;
}
