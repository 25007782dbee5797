import { addresses } from "@quorate/abi";
import { chainOf, nodeTransport, viemBlockSource } from "@quorate/chain";
import { type Address, FatalError, type NodeLimits, RetryableError, readNumber } from "@quorate/core";
import type { Command } from "commander";
import { createPublicClient } from "viem";
import * as z from "zod";
import { action } from "../action.ts";
import { NETWORK_NAME, type Network, networkSchema, writeConfig } from "../config.ts";
import type { Context } from "../context.ts";
import { given } from "../given.ts";
import { readJsonFile } from "../json-file.ts";
import { loadQueries } from "../queries.ts";
import { parseAddress } from "../units.ts";

/** `quorate network`: which chain, market and relays the commands work on. */
export function networkCommand(command: Command): void {
  command
    .command("add <name>")
    .description("add a network, or change its settings")
    .option("--rpc <url...>", "nodes of the chain (JSON-RPC)")
    .option("--rpc-batch <calls>", "most calls your nodes accept in one request (default: detected)")
    .option("--rpc-rate <calls>", "most calls they accept per second (default: detected)")
    .option("--rpc-blocks <blocks>", "most blocks they search for events at once (default: detected)")
    .option("--chain-id <id>", "chain id (default: what the first endpoint says)")
    .option("--market <address>", "address of the JobMarket (default: the known one of the chain)")
    .option("--query-market <address>", "address of the QueryMarket (default: the known one of the chain)")
    .option(
      "--verifier <circuit=hash...>",
      "code hashes of more verifiers to accept. Compare them with the published ones first",
    )
    .option(
      "--verification-key <circuit=file...>",
      "published keys of such verifiers, by circuit or code hash: proofs are checked against them",
    )
    .option("--token <address>", "token for all amounts, unless you name another")
    .option("--relay <url...>", "relays")
    .option("--from-block <number>", "block of the deployment (default: detected)")
    .option("--confirmations <number>", "blocks after which an event is acted on")
    .option(
      "--agreement <number>",
      "nodes that must say the same where money or your data is at stake (default: 2); 1 if the node is yours",
    )
    .option("--max-fee <gwei>", "highest gas fee you'll sign (default: by the chain, 200 if it isn't known)")
    .action(
      action(async (context, name: string, options: NetworkOptions) => {
        const network = await addNetwork(context, name, options);
        context.output.result({ name, ...network }, [
          `Network ${name}: market ${network.market} on chain ${network.chainId}.`,
          ...(options.maxFee === undefined
            ? []
            : [`You sign fees of up to ${network.maxFeeGwei} gwei per unit of gas.`]),
        ]);
      }),
    );

  command
    .command("use <name>")
    .description("choose the default network")
    .action(
      action(async ({ config, home, output }, name: string) => {
        if (!Object.hasOwn(config.networks, name)) {
          throw new FatalError(
            "CONFIG_UNKNOWN_NETWORK",
            `There is no network "${name}". Known: ${Object.keys(config.networks).join(", ") || "none"}. Choose one of them, or add it.`,
          );
        }
        writeConfig(home, { ...config, network: name });
        output.result({ network: name }, [`Commands now work on ${name}.`]);
      }),
    );

  command
    .command("list")
    .description("list your networks")
    .action(
      action(async ({ config, output }) => {
        output.result(
          { default: config.network, networks: config.networks },
          Object.keys(config.networks).length === 0
            ? ["No network yet. Add one: quorate network add NAME --rpc URL --market ADDRESS --relay URL"]
            : Object.entries(config.networks).map(
                ([name, { chainId, market, relays }]) =>
                  `${name === config.network ? "*" : " "} ${name}  chain ${chainId}  market ${market}  ${relays.length} relays`,
              ),
        );
      }),
    );
}

/** Options of `network add`. */
export type NetworkOptions = {
  readonly rpcBatch?: string;
  readonly rpcRate?: string;
  readonly rpcBlocks?: string;
  readonly rpc?: readonly string[];
  readonly chainId?: string;
  readonly market?: string;
  readonly queryMarket?: string;
  readonly verifier?: readonly string[];
  readonly verificationKey?: readonly string[];
  readonly token?: string;
  readonly relay?: readonly string[];
  readonly fromBlock?: string;
  readonly confirmations?: string;
  readonly agreement?: string;
  readonly maxFee?: string;
};

/**
 * Adds a network to the settings, or changes what is said of a known one.
 *
 * @param context - Of the command.
 * @param name - Of the network; that of a known chain brings its settings.
 * @param options - Of `network add`.
 * @returns The network as it is now.
 * @throws FatalError `USAGE_NETWORK`; RetryableError `NODE_UNREACHABLE`
 */
export async function addNetwork(
  { config, home, signal }: Pick<Context, "config" | "home" | "signal">,
  name: string,
  options: NetworkOptions,
): Promise<Network> {
  if (!NETWORK_NAME.test(name)) {
    throw new FatalError(
      "USAGE_NETWORK",
      `"${name}" isn't a valid network name. Use up to 32 lowercase letters, digits and dashes.`,
    );
  }
  const known = config.networks[name];
  const [first] = options.rpc ?? known?.rpc ?? [];
  const named = chainOf(name);
  const rpcLimits = limitsOf(options, known?.rpcLimits);
  const chainId =
    options.chainId === undefined
      ? (known?.chainId ?? (first === undefined ? named?.chainId : await askChainId(first, rpcLimits, signal)))
      : wholeOf(options.chainId, "--chain-id");
  if (named !== undefined && chainId !== named.chainId && known === undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      `${first ?? "The endpoint"} serves chain ${chainId}, and ${named.title} is chain ${named.chainId}. Name another endpoint, or call the network something else.`,
    );
  }
  const profile = chainId === undefined ? undefined : chainOf(chainId);
  const market = addressOf(options.market, "--market") ?? known?.market;
  const deployed = chainId === undefined ? undefined : addresses[chainId];
  const said = {
    rpc: options.rpc,
    chainId,
    market: market ?? deployed?.jobMarket,
    queryMarket: addressOf(options.queryMarket, "--query-market") ?? known?.queryMarket ?? deployed?.queryMarket,
    verifiers: options.verifier === undefined ? undefined : verifiersOf(options.verifier),
    verificationKeys: options.verificationKey === undefined ? undefined : await keysOf(options.verificationKey),
    token: addressOf(options.token, "--token"),
    relays: options.relay,
    fromBlock:
      wholeOf(options.fromBlock, "--from-block") ??
      known?.fromBlock ??
      deployed?.deployedAtBlock ??
      (profile === undefined || first === undefined || market === undefined
        ? undefined
        : await findDeployment(first, rpcLimits, market)),
    confirmations: wholeOf(options.confirmations, "--confirmations") ?? known?.confirmations ?? profile?.confirmations,
    agreement: wholeOf(options.agreement, "--agreement"),
    rpcLimits,
    maxFeeGwei: numberOf(options.maxFee, "--max-fee", "gwei"),
  };
  const merged = { ...known, ...given(said) };
  const parsed = networkSchema.safeParse(merged);
  if (!parsed.success) {
    throw new FatalError(
      "USAGE_NETWORK",
      `The network is not complete:\n${z.prettifyError(parsed.error)}\nGive these options.`,
    );
  }
  const networks = { ...config.networks, [name]: parsed.data };
  writeConfig(home, { ...config, networks, network: config.network ?? name });
  return parsed.data;
}

/** What was known of the endpoints, changed by what is said now. */
function limitsOf(options: NetworkOptions, known: NodeLimits | undefined): NodeLimits | undefined {
  const said = {
    batch: wholeOf(options.rpcBatch, "--rpc-batch"),
    perSecond: numberOf(options.rpcRate, "--rpc-rate", ""),
    logRange: wholeOf(options.rpcBlocks, "--rpc-blocks"),
  };
  const limits = { ...known, ...given(said) };
  return Object.keys(limits).length === 0 ? undefined : limits;
}

/**
 * The block in which a contract was deployed, found by halves. A node that keeps no old state tells the oldest block that it can answer for;
 * nobody needs what is older to take part.
 */
async function findDeployment(
  url: string,
  limits: NodeLimits | undefined,
  market: Address,
): Promise<number | undefined> {
  const client = createPublicClient({ transport: nodeTransport(url, { limits }) });
  const isThere = async (block: number): Promise<boolean> => {
    const code = await client.getCode({ address: market, blockNumber: BigInt(block) }).catch(() => undefined);
    return code !== undefined && code !== "0x";
  };
  let after = 0;
  let until = Number(await client.getBlockNumber());
  if (!(await isThere(until))) return undefined;
  while (after < until) {
    const middle = Math.floor((after + until) / 2);
    if (await isThere(middle)) until = middle;
    else after = middle + 1;
  }
  return until;
}

function addressOf(text: string | undefined, what: string): Address | undefined {
  return text === undefined ? undefined : parseAddress(text, what);
}

/** `circuit=file` → published keys, once they are read as such. */
async function keysOf(texts: readonly string[]): Promise<Record<string, unknown>> {
  const { proofs } = await loadQueries();
  const keys = texts.map((text): [string, unknown] => {
    const at = text.indexOf("=");
    return [text.slice(0, Math.max(at, 0)).toLowerCase(), readJsonFile(text.slice(at + 1), "verification key")];
  });
  const published = Object.fromEntries(keys);
  proofs.parseVerificationKeys(published);
  return published;
}

/** `circuit=0x…` → code hashes by circuit; the schema says what is wrong with a hash. */
function verifiersOf(texts: readonly string[]): Record<string, string[]> {
  const verifiers: Record<string, string[]> = {};
  for (const text of texts) {
    const at = text.indexOf("=");
    const circuit = text.slice(0, Math.max(at, 0));
    verifiers[circuit] = [...(verifiers[circuit] ?? []), text.slice(at + 1)];
  }
  return verifiers;
}

function wholeOf(text: string | undefined, what: string): number | undefined {
  // Chain ids are often given in hexadecimal.
  return text !== undefined && /^0x/i.test(text) ? Number(text) : numberOf(text, what, "");
}

function numberOf(text: string | undefined, what: string, unit: string): number | undefined {
  if (text === undefined) return undefined;
  const { value, problem } = readNumber(text, unit);
  if (problem === undefined) return Number(value);
  throw new FatalError("USAGE_NETWORK", `${what} can't be taken as a number: "${text}" ${problem}`);
}

async function askChainId(url: string, limits: NodeLimits | undefined, signal: AbortSignal): Promise<number> {
  if (!/^https?:/i.test(url))
    throw new FatalError("USAGE_NETWORK", `--rpc "${url}" isn't a node's address. It starts with http:// or https://.`);
  try {
    return await viemBlockSource(url, { limits }).chainId(signal);
  } catch (error) {
    signal.throwIfAborted();
    throw new RetryableError(
      "NODE_UNREACHABLE",
      `${url} does not say which chain it serves. Check the URL and whether the node runs, or add --chain-id.`,
      { cause: error },
    );
  }
}
