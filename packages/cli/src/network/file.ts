import { endpointName, FatalError, originSetting, projectIdSetting, urlSetting } from "@quorate/core/internal";
import { getSharedSettings, type NetworkFile, parseNetworkFile } from "@quorate/sdk/internal";
import { listUrls } from "@quorate/sdk/internal/directory";
import { listNetworkTokens, readToken } from "../chain/token.ts";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { readJsonFile } from "../input/json-file.ts";
import type { Network } from "../state/config.ts";
import type { WebOptions } from "./options.ts";

/**
 * Reads a network file.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function readNetworkFile(path: string): NetworkFile {
  return readJsonFile(path, "network file", parseNetworkFile);
}

/**
 * Builds a network file with the public RPC URLs. The user's own are left out, because they often contain an API key.
 */
export function buildNetworkFile(network: Network, publicRpc: readonly string[] | undefined): object {
  return { version: 1, ...omitUndefined({ rpc: publicRpc }), ...getSharedSettings(network) };
}

/** The most data providers that the web app's configuration can list. */
const MAX_DOMAINS = 32;

/** Imported lazily, because it's under the GPL and optional. */
export async function loadWeb(): Promise<typeof import("@quorate/web/internal")> {
  try {
    return await import("@quorate/web/internal");
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw cause;
    throw new FatalError("WEB_NOT_BUILT", "This installation lacks the web app. Install the release's full tarball.", {
      cause,
    });
  }
}

/**
 * Builds the web app's `config.json` for the selected network.
 *
 * @throws FatalError `USAGE_NETWORK` without a public RPC URL or a token, or for an invalid option.
 */
export async function buildWebConfig(context: Context, options: WebOptions): Promise<object> {
  const { publicRpc, walletconnectProject: projectId, frameAncestor, paymaster: url } = options;
  const given = [
    ["--walletconnect-project", projectIdSetting, projectId] as const,
    ["--paymaster", urlSetting, url] as const,
    ...(frameAncestor ?? []).map((origin) => ["--frame-ancestor", originSetting, origin] as const),
  ];
  for (const [option, setting, value] of given) {
    const [issue] = (value !== undefined && setting.safeParse(value).error?.issues) || [];
    if (issue) throw new FatalError("USAGE_NETWORK", `${option} "${value}" isn't valid: ${issue.message}.`);
  }
  if (url !== undefined && !isSecure(new URL(url)))
    throw new FatalError("USAGE_NETWORK", "--paymaster takes an https:// URL, or an http:// URL on this machine.");

  const { name, network } = context.network();
  if (publicRpc === undefined || network.token === undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      publicRpc === undefined
        ? "The web app needs an RPC endpoint that every visitor may use and see. Name it with --public-rpc URL."
        : `The web app needs a token. Name one: quorate network add ${name} --token TOKEN`,
    );
  }

  const read = await Promise.all(listNetworkTokens(network).map((address) => readToken(context, address)));
  const tokens = read.map(({ address, symbol, decimals }) => ({ address, symbol, decimals }));
  const {
    app: _app,
    token: _token,
    deployments: _deployments,
    deploymentBlocks: _deploymentBlocks,
    jobOrdersDeployment: _jobOrdersDeployment,
    previousJobOrders: _previous,
    previousJobOrdersDeployment: _previousDeployment,
    ...shared
  } = getSharedSettings(network);

  if (url !== undefined)
    context.output.warn("Every visitor can read the paymaster's URL, including any API key in it. Cap its spending.");
  const directory = findDirectory(context);
  const dataProviders = directory && listUrls(directory, "dataProviderUrl", network.relays);
  const members = omitUndefined({
    domains: dataProviders?.slice(0, MAX_DOMAINS),
    listedServers: directory?.listing?.servers,
  });
  const sponsor = url === undefined ? {} : { paymaster: { url } };
  return {
    version: 1,
    networks: [
      { name, rpc: publicRpc, confirmations: network.confirmations, ...shared, tokens, ...members, ...sponsor },
    ],
    ...(projectId !== undefined && { walletConnect: { projectId } }),
    ...omitUndefined({ frameAncestors: frameAncestor }),
  };
}

function isSecure({ protocol, hostname }: URL): boolean {
  return protocol === "https:" || /^((.+\.)?localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

/**
 * Rejects anything that isn't a server URL.
 *
 * @param option - The flag to name in the error.
 * @throws FatalError `USAGE_NETWORK`
 */
export function requireUrls(urls: readonly string[] | undefined, option: string): void {
  const wrong = urls?.find((url) => !urlSetting.safeParse(url).success);
  if (wrong !== undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `${option} "${endpointName(wrong)}" isn't a URL. It starts with http:// or https://.`,
    );
}
