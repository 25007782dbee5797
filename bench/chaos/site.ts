// A local market of honest organizations in which any link, machine or block can fail.

import { rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { ChainProfile } from "@quorate/chain/internal";
import type { Connection } from "@quorate/sdk/node";
import { type FaultProxy, startFaultProxy } from "@quorate/testkit";
import { createFaucet } from "../../packages/devnet/src/faucet.ts";
import type { LocalAgentConfig, LocalMarket, Provider } from "../../packages/devnet/src/market.ts";
import { organizations } from "../../packages/devnet/src/organizations.ts";
import type { DataProvider, QueryServices } from "../../packages/devnet/src/queries/index.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";
import { connectToMarket } from "../lib/connect.ts";
import { startDataProvider } from "./data-provider.ts";
import { Downlink } from "./downlink.ts";
import type { MachineFault } from "./machine.ts";

/** The links of one party. */
export type Links = { readonly chain: readonly FaultProxy[]; readonly relays: readonly FaultProxy[] };

export type Party = { readonly links: Links };

/** An organization whose links and machine can fail. */
export type Organization = Provider & {
  readonly links: Links;
  /** Settings that its agent was started with. */
  readonly settings: LocalAgentConfig;
  /** Injects a fault into its machine. */
  order(order: MachineFault): void;
};

/** A market under faults. */
export type Site = {
  readonly market: LocalMarket;
  readonly organizations: readonly Organization[];
  /** The first organization's. */
  readonly downlink: Downlink;
  /** Pays for jobs and checks. `network` is what its links change in the network file. */
  readonly requester: Party & { readonly connection: Connection; readonly network: object };
  /** Checks certificates and receipts. */
  readonly checker: Party;
  readonly dataProvider: (Party & DataProvider) | undefined;
  readonly blockMs: number;
  /** Calls the chain directly, bypassing the faulty links. */
  rpc(method: string, ...parameters: readonly unknown[]): Promise<unknown>;
  stop(): Promise<void>;
};

/** RPC endpoints per party. The guide recommends three, two of which must agree. */
const ENDPOINTS = 3;

/** The requester's funds, in base units. */
const BUDGET = 1_000_000_000_000n;

export function listParties({ organizations, requester, checker, dataProvider }: Site): readonly Party[] {
  return [...organizations, requester, checker, ...(dataProvider === undefined ? [] : [dataProvider])];
}

export function getUrls(links: readonly FaultProxy[]): readonly string[] {
  return links.map(({ url }) => url);
}

/** Starts the market. */
export async function startSite(options: {
  readonly folder: string;
  readonly port: number;
  readonly random: () => number;
  readonly onStep: (text: string) => void;
  /** The chain whose ID and block time to take, so that every party treats it as that chain. Default: a local one. */
  readonly profile?: ChainProfile | undefined;
  readonly hasDataProvider?: boolean;
  /** Overrides members of the agents' policy. */
  readonly policy?: object;
  /** Puts a proxy in front of the chain for each of a party's endpoints, and returns its URL. */
  readonly front?: (who: string, rpc: string) => Promise<string>;
}): Promise<Site> {
  const { folder, port, random, onStep, profile, front = async (_, rpc) => rpc } = options;
  const open: FaultProxy[] = [];
  const link = async (target: string): Promise<FaultProxy> => {
    const made = await startFaultProxy({ target, random });
    open.push(made);
    return made;
  };
  const linksTo = async (who: string, chain: string, relays: readonly string[]): Promise<Links> => ({
    chain: await Promise.all(Array.from({ length: ENDPOINTS }, async () => link(await front(who, chain)))),
    relays: await Promise.all(relays.map(link)),
  });
  const parties = new Map<string, { readonly links: Links; readonly settings: LocalAgentConfig }>();
  const module = (name: string): string => fileURLToPath(new URL(`${name}.ts`, import.meta.url));
  const downlink = new Downlink();
  const blockMs = profile?.blockMs ?? 1_000;

  const chain = `${folder}-chain.mjs`;
  const anvil = new URL("anvil-process.ts", import.meta.url);
  writeFileSync(chain, `process.argv.push("--chain-id", "${profile?.chainId ?? 31_337}"); await import("${anvil}");`);

  const { startLocalMarket } = await bundledDevnet();
  const market = await startLocalMarket({
    folder,
    port,
    blockTimeMs: blockMs,
    onStep,
    isEverybodyHonest: true,
    rig: {
      chain: chain,
      agentPreload: module("machine"),
      async settingsOf(slug, own) {
        const { rpcUrls, relays, policy } = own as LocalAgentConfig & {
          readonly rpcUrls: readonly [string];
          readonly relays: readonly string[];
          readonly policy: object;
        };
        const links = await linksTo(slug, rpcUrls[0], relays);
        const route = (url: string) => (slug === organizations[0]?.slug ? downlink.route(url) : url);
        const settings = {
          ...own,
          rpcUrls: await Promise.all(getUrls(links.chain).map(route)),
          relays: await Promise.all(getUrls(links.relays).map(route)),
          // Deeper than any reorg injected here.
          policy: {
            ...policy,
            confirmations: 2,
            finality: { mode: "depth", depth: 6, endpoints: 2 },
            ...options.policy,
          },
        };
        parties.set(slug, { links, settings });
        return settings;
      },
    },
  });

  let queries: QueryServices | undefined;
  const stop = async (): Promise<void> => {
    downlink.close();
    await Promise.all(open.map((each) => each.close()));
    await queries?.stop();
    await market.stop();
    rmSync(chain);
  };
  try {
    const { client, deployment, relays } = market;
    await createFaucet(client, deployment.token).fund([{ account: market.requester.address, tokens: BUDGET }]);
    const relayUrls = relays.map(({ url }) => url);

    let dataProvider: Site["dataProvider"];
    if (options.hasDataProvider) {
      const links = await linksTo("data provider", market.rpc, relayUrls);
      queries = await startDataProvider(market, { rpc: getUrls(links.chain), relays: getUrls(links.relays) }, onStep);
      dataProvider = { ...queries.providers.payroll, links };
    }

    const links = await linksTo("requester", market.rpc, relayUrls);
    const network = { rpc: getUrls(links.chain), relays: getUrls(links.relays), queryMarket: queries?.site.market };
    const connection = await connectToMarket(market, network);

    return {
      market,
      organizations: market.providers.map((provider) => ({
        ...provider,
        ...(parties.get(provider.slug) as { readonly links: Links; readonly settings: LocalAgentConfig }),
        order: (order) => provider.process().send(order),
      })),
      downlink,
      requester: { links, connection, network },
      checker: { links: await linksTo("checker", market.rpc, []) },
      dataProvider,
      blockMs,
      rpc: (method, ...params) => client.request({ method, params } as never) as Promise<unknown>,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
