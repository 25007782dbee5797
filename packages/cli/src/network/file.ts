import { FatalError, urlSetting } from "@quorate/core";
import * as z from "zod";
import { type Network, networkSchema } from "../config.ts";
import type { Context } from "../context.ts";
import { given } from "../given.ts";
import { readJsonFile } from "../json-file.ts";
import { readToken, tokensOfNetwork } from "../token.ts";

/** What is the same for everybody at a market. Whom one believes, and what one pays for gas, is never taken from a file. */
const SHARED = [
  "chainId",
  "market",
  "queryMarket",
  "fromBlock",
  "deployments",
  "token",
  "tokens",
  "relays",
  "beaconRelays",
  "verifierAddresses",
  "verifiers",
  "verificationKeys",
] as const;

/** What others need to join a market. `rpc` has only nodes that anybody may use. */
export type NetworkFile = Pick<Network, (typeof SHARED)[number]> & { readonly rpc?: readonly string[] };

const sharedOf = (network: object): NetworkFile =>
  given(Object.fromEntries(SHARED.map((name) => [name, Reflect.get(network, name)]))) as NetworkFile;

const headSchema = z.looseObject({ version: z.literal(1), rpc: z.array(urlSetting).min(1).optional() });

/**
 * Reads a network file.
 *
 * @param path - As a person named it.
 * @throws FatalError `USAGE_FILE`
 */
export function readNetworkFile(path: string): NetworkFile {
  return readJsonFile(path, "network file", (json) => {
    const head = headSchema.safeParse(json);
    // A network has a node, and a file needn't.
    const rest = networkSchema.safeParse({ ...sharedOf(head.data ?? {}), rpc: ["http://localhost"] });
    if (head.success && rest.success) return { ...sharedOf(rest.data), ...given({ rpc: head.data.rpc }) };
    const cause = (head.error ?? rest.error) as z.ZodError;
    throw new FatalError("USAGE_FILE", `This isn't a network file:\n${z.prettifyError(cause)}\nAsk for it again.`, {
      cause,
    });
  });
}

/**
 * The file of a network. Its own nodes stay out: their URLs often hold a secret.
 *
 * @param network - Settings.
 * @param publicRpc - Nodes that anybody may use.
 */
export function networkFileOf(network: Network, publicRpc: readonly string[] | undefined): object {
  return { version: 1, ...given({ rpc: publicRpc }), ...sharedOf(network) };
}

/**
 * The `config.json` of a web app for the chosen network.
 *
 * @param context - Of the command.
 * @param publicRpc - Nodes that browsers ask.
 * @throws FatalError `USAGE_NETWORK` without such a node, or without a token.
 */
export async function webConfigOf(context: Context, publicRpc: readonly string[] | undefined): Promise<object> {
  const { name, network } = context.network();
  if (publicRpc === undefined || network.token === undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      publicRpc === undefined
        ? "The web app needs a node that every visitor may use and see. Name it with --public-rpc URL."
        : `The web app needs a token. Name one: quorate network add ${name} --token TOKEN`,
    );
  }
  const read = await Promise.all(tokensOfNetwork(network).map((address) => readToken(context, address)));
  const tokens = read.map(({ address, symbol, decimals }) => ({ address, symbol, decimals }));
  const { token: _token, deployments: _deployments, verifierAddresses: _addresses, ...shared } = sharedOf(network);
  return { version: 1, networks: [{ name, rpc: publicRpc, confirmations: network.confirmations, ...shared, tokens }] };
}

/**
 * Refuses what isn't the URL of a server.
 *
 * @param urls - As typed.
 * @param option - That named them.
 * @throws FatalError `USAGE_NETWORK`
 */
export function requireUrls(urls: readonly string[] | undefined, option: string): void {
  const wrong = urls?.find((url) => !urlSetting.safeParse(url).success);
  if (wrong !== undefined)
    throw new FatalError("USAGE_NETWORK", `${option} "${wrong}" isn't a URL. It starts with http:// or https://.`);
}
