import { chainOf, tokensOf } from "@quorate/chain/internal";
import { FatalError, type Hex, isQuorateError } from "@quorate/core/internal";
import { toContractError } from "@quorate/sdk/internal";
import { zeroAddress } from "viem";
import { listNetworkTokens, readToken } from "../chain/token.ts";
import { type Context, createContext } from "../framework/context.ts";
import { ask } from "../server/guided-setup.ts";
import type { Network } from "../state/config.ts";
import { type Ceremony, readCeremony } from "./ceremony.ts";
import { requireUrls } from "./file.ts";
import { describeNetwork, type NetworkOptions, parseNetworkName } from "./settings.ts";

export type DeployOptions = Pick<
  NetworkOptions,
  "rpc" | "rpcBatch" | "rpcRate" | "rpcBlocks" | "token" | "relay" | "foundingProvider" | "maxFee" | "confirmations"
> & {
  readonly ceremony?: string;
  readonly publicRpc?: readonly string[];
  readonly out?: string;
  readonly startRelay?: string;
  readonly yes?: boolean;
};

/** What is to be deployed. */
export type Plan = {
  readonly name: string;
  /** The network, with the zero address for any market that isn't deployed yet. */
  readonly draft: Network;
  /** Its tokens' symbols. */
  readonly symbols: readonly string[];
  readonly ceremony: Ceremony | undefined;
  /** The creation code of a token to deploy. */
  readonly testToken: Hex | undefined;
  /** The port of a relay on this machine. */
  readonly relayPort: string | undefined;
};

/**
 * Prompts for whatever the options and an earlier run leave open, and validates each answer. Nothing is written or
 * sent.
 *
 * @param getTestToken - Offers a token to deploy if none is named.
 */
export async function makePlan(
  context: Context,
  named: string | undefined,
  options: DeployOptions,
  getTestToken?: (chainId: number) => Hex | undefined,
): Promise<Plan> {
  const { output, signal } = context;
  /** Asks again after an invalid answer. */
  async function take<T>(
    typed: string | undefined,
    question: readonly [text: string, option: string, otherwise?: string | undefined],
    parse: (answer: string) => T | Promise<T>,
  ): Promise<T> {
    for (;;) {
      const answer = typed ?? (await ask(context, ...question));
      try {
        return await parse(answer);
      } catch (error) {
        if (typed !== undefined || !canAsk(context) || signal.aborted || !isQuorateError(error)) throw error;
        output.warn(error.message);
      }
    }
  }

  requireUrls(options.publicRpc, "--public-rpc");
  const usage = "quorate network deploy NAME --rpc URL --relay URL --yes";
  const name = await take(
    named ?? context.options.network,
    ["Name for the network, for example base", usage],
    parseNetworkName,
  );

  const known = Object.hasOwn(context.config.networks, name) ? context.config.networks[name] : undefined;
  const on = (network: Network): Context => createContext(context.options, output, signal, { name, network });
  const first = { ...options, ...(known === undefined ? { market: zeroAddress, fromBlock: "0" } : {}) };

  const chain = await take(
    (options.rpc ?? known?.rpc)?.join(" "),
    ["URL of an RPC endpoint for the chain", "--rpc"],
    async (text) => {
      const network = await describeNetwork(context, name, { ...first, rpc: splitUrls(text) });
      await requireSupportedChain(on(network));
      return network;
    },
  );
  const found = {
    ...first,
    rpc: chain.rpc,
    chainId: String(chain.chainId),
    confirmations: String(chain.confirmations),
  };

  const usual = tokensOf(chain.chainId).map(({ symbol }) => symbol);
  const askTokens = () =>
    take(
      listNetworkTokens(chain).join(",") || undefined,
      ["Tokens to pay with, separated by commas", "--token", usual.join(",") || undefined],
      async (token) => {
        const network = await describeNetwork(context, name, { ...found, token });
        return { network, symbols: await readSymbols(on(network)) };
      },
    );
  const testToken = chain.token === undefined ? getTestToken?.(chain.chainId) : undefined;
  const { network, symbols } = testToken === undefined ? await askTokens() : { network: chain, symbols: [] };

  const ceremony = await take(
    options.ceremony ?? (known?.queryMarket === undefined && options.yes !== true ? undefined : ""),
    ["Folder of a key ceremony for queries, or nothing for jobs only", "--ceremony", ""],
    (folder) => (folder === "" ? undefined : readCeremony(folder)),
  );

  const offersRelay = known === undefined && options.yes !== true;
  const relayPort = await take(
    options.startRelay ?? (offersRelay ? undefined : ""),
    ["Port for a relay on this machine, such as 7400, or nothing", "--start-relay", ""],
    (port) => {
      if (/^([1-9]\d*)?$/.test(port) && Number(port) <= 65_535) return port || undefined;
      throw new FatalError("USAGE_NETWORK", `"${port}" isn't a port for the relay. Use a number from 1 to 65535.`);
    },
  );

  const relays = await take(
    network.relays.join(" ") || undefined,
    ["URL where others will reach the relay", "--relay", relayPort && `http://127.0.0.1:${relayPort}`],
    (text) => {
      requireUrls(splitUrls(text), "The relay");
      return splitUrls(text);
    },
  );
  return { name, draft: { ...network, relays }, symbols, ceremony, testToken, relayPort };
}

/** Splits a typed list of URLs. A comma inside a URL stays. */
export const splitUrls = (text: string): string[] => text.split(/,?\s+|,(?=http)/);

/** Whether the user can be prompted. */
export const canAsk = ({ output }: Context): boolean => process.stdin.isTTY && !output.json;

/** The display name of a network's chain. */
export const getChainName = ({ chainId }: Pick<Network, "chainId">): string =>
  chainOf(chainId)?.title ?? `chain ${chainId}`;

/** Uses `TSTORE` and `MCOPY`. The markets need both, but their constructors don't use them. */
const CANCUN_PROBE: Hex = "0x5f5f5d5f5f5f5e00";

/** Rejects a chain that the market couldn't run on. */
async function requireSupportedChain(context: Context): Promise<void> {
  const { network } = context.network();
  const node = await context.publicClient();
  const lacking = (what: string): FatalError =>
    new FatalError("CHAIN_UNSUPPORTED", `A market can't work on ${getChainName(network)}: ${what}. Nothing was sent.`, {
      docsPath: "operate/deploy.md#requirements",
    });
  if ((await read(node.getBlock())).baseFeePerGas === null) throw lacking("its blocks have no base fee (EIP-1559)");
  await read(node.call({ data: CANCUN_PROBE })).catch((error: unknown) => {
    throw isQuorateError(error, "NODE_UNREACHABLE")
      ? error
      : lacking("its RPC endpoint doesn't run code of the Cancun upgrade");
  });
}

/** The symbols of the network's tokens, after checking that each exists on chain. */
async function readSymbols(context: Context): Promise<readonly string[]> {
  const { network } = context.network();
  const node = await context.publicClient();
  const symbols: string[] = [];
  for (const address of listNetworkTokens(network)) {
    const { symbol } = await readToken(context, address);
    if ((await read(node.getCode({ address }))) === undefined) {
      throw new FatalError(
        "USAGE_TOKEN",
        `This RPC endpoint has no ${symbol} at ${address}. Nothing was sent. ` +
          "If it's a test chain, name one of its tokens with --token ADDRESS.",
      );
    }
    symbols.push(symbols.includes(symbol) ? `${symbol} (${address})` : symbol);
  }
  return symbols;
}

/** Makes an RPC call, and gives its failure an error code. */
export const read = <T>(asked: Promise<T>): Promise<T> =>
  asked.catch((error) => Promise.reject(toContractError(error)));
