import { FatalError, urlSetting } from "@quorate/core";
import { getSharedSettings, type NetworkFile, parseNetworkFile } from "@quorate/sdk";
import type { Network } from "../config.ts";
import type { Context } from "../context.ts";
import { given } from "../given.ts";
import { readJsonFile } from "../json-file.ts";
import { readToken, tokensOfNetwork } from "../token.ts";

/**
 * Reads a network file.
 *
 * @param path - As a person named it.
 * @throws FatalError `USAGE_FILE`
 */
export function readNetworkFile(path: string): NetworkFile {
  return readJsonFile(path, "network file", parseNetworkFile);
}

/**
 * The file of a network. Its own nodes stay out: their URLs often hold a secret.
 *
 * @param network - Settings.
 * @param publicRpc - Nodes that anybody may use.
 */
export function networkFileOf(network: Network, publicRpc: readonly string[] | undefined): object {
  return { version: 1, ...given({ rpc: publicRpc }), ...getSharedSettings(network) };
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
  const {
    token: _token,
    deployments: _deployments,
    verifierAddresses: _addresses,
    ...shared
  } = getSharedSettings(network);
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
