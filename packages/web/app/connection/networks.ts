import { FatalError } from "@quorate/core";
import { addNewerKeys } from "@quorate/sdk/internal";
import { useQuery } from "@tanstack/react-query";
import { type NetworkConfig, parseNetwork, parseSiteConfig, type SiteConfig } from "../../src/config.ts";
import { useSetting } from "../data/settings.ts";
import { type CreateConnectors, loadConnectors } from "./connectors.ts";
import { applyFramePolicy } from "./framing.ts";

/** Networks that the visitor can choose from. */
export type Networks = {
  readonly all: readonly NetworkConfig[];
  /** Keys of those that the visitor added. */
  readonly own: readonly string[];
  readonly selected: NetworkConfig;
  /** The site's WalletConnect settings, which apply to every network. */
  readonly walletConnect: SiteConfig["walletConnect"];
  readonly createConnectors: CreateConnectors;
  /** Chooses by {@link networkKey}. */
  readonly select: (key: string) => Promise<void>;
  /** Adds a network, or replaces the one with the same key. */
  readonly save: (network: NetworkConfig) => Promise<void>;
  /** Removes a network that the visitor added. */
  readonly remove: (key: string) => Promise<void>;
};

/** A network's unique key, made of its chain and market addresses. */
export function networkKey(network: Pick<NetworkConfig, "chainId" | "market" | "queryMarket">): string {
  return [network.chainId, network.market, network.queryMarket ?? ""].join("-").toLowerCase();
}

/** The setting that holds the visitor's trust policy for a network. */
export const trustKey = (key: string): string => `trust/${key}`;

/** A network with the verifiers that the site has for its market, since a copy misses later ceremonies. */
export function withSiteKeys(network: NetworkConfig, site: SiteConfig): NetworkConfig {
  const served = site.networks.find((each) => networkKey(each) === networkKey(network));
  return served?.verifierAddresses === undefined ? network : addNewerKeys(network, served);
}

/** Downloads the site's current configuration. */
export async function fetchSiteConfig(signal: AbortSignal | null = null): Promise<SiteConfig> {
  let json: unknown;
  try {
    const response = await fetch(new URL("config.json", document.baseURI), { cache: "no-store", signal });
    if (!response.ok) throw new Error(`status ${response.status}`);
    json = await response.json();
  } catch (cause) {
    throw new FatalError(
      "SITE_CONFIG_MISSING",
      "This app can't read its config.json, so it doesn't know any market. Put that file beside the app, then reload the page.",
      { cause, docsPath: "operate/web-app.md#configuration" },
    );
  }
  return parseSiteConfig(json);
}

async function fetchSite(): Promise<SiteConfig & { readonly createConnectors: CreateConnectors }> {
  const site = await fetchSiteConfig();
  applyFramePolicy(site);
  return { ...site, createConnectors: await loadConnectors(site) };
}

/** Networks of the site's configuration and of this browser; undefined until both were read. */
export function useNetworks(): { readonly networks: Networks | undefined; readonly error: unknown } {
  const site = useQuery({ queryKey: ["site"], queryFn: fetchSite, staleTime: Number.POSITIVE_INFINITY, retry: 1 });
  const added = useSetting<readonly unknown[]>("networks");
  const chosen = useSetting<string>("network");
  if (site.data === undefined || !added.isLoaded || !chosen.isLoaded) return { networks: undefined, error: site.error };
  const own = (added.value ?? []).flatMap(readable).map((network) => withSiteKeys(network, site.data));
  const ownKeys = own.map(networkKey);
  const all = [...own, ...site.data.networks.filter((network) => !ownKeys.includes(networkKey(network)))];
  const [first] = site.data.networks;
  const selected = all.find((network) => networkKey(network) === chosen.value) ?? first;
  if (selected === undefined) throw new TypeError("the schema asks for one network at least");
  return {
    error: undefined,
    networks: {
      all,
      own: ownKeys,
      selected,
      walletConnect: site.data.walletConnect,
      createConnectors: site.data.createConnectors,
      select: (key) => chosen.write(key),
      save: (network) =>
        added.write([...own.filter((other) => networkKey(other) !== networkKey(network)), parseNetwork(network)]),
      remove: (key) => added.write(own.filter((network) => networkKey(network) !== key)),
    },
  };
}

/** Leaves out stored networks that this version can't parse. */
function readable(json: unknown): NetworkConfig[] {
  try {
    return [parseNetwork(json)];
  } catch {
    return [];
  }
}
