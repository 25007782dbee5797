// A local market of honest organizations in which any link, machine or block can fail.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { fileKeyStore } from "@quorate/sdk/node";
import type { Requester } from "@quorate/sdk/steps";
import { type FaultProxy, startFaultProxy } from "@quorate/testkit";
import { createFaucet } from "../../packages/devnet/src/faucet.ts";
import type { LocalAgentConfig, LocalMarket, Provider } from "../../packages/devnet/src/market.ts";
import { connectRequester } from "../../packages/devnet/src/requester-client.ts";
import type { RequesterConfig } from "../../packages/devnet/src/requester-events.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";
import type { MachineFault } from "./machine.ts";

/** The links of one party. */
export type Links = { readonly chain: readonly FaultProxy[]; readonly relays: readonly FaultProxy[] };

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
  readonly requester: Requester & { readonly links: Links };
  /** Calls the chain directly, bypassing the faulty links. */
  rpc(method: string, ...parameters: readonly unknown[]): Promise<unknown>;
  stop(): Promise<void>;
};

/** RPC endpoints per agent. The guide recommends three, two of which must agree. */
const ENDPOINTS = 3;

/** The requester's funds, in base units. */
const BUDGET = 1_000_000_000_000n;

/** Starts the market. */
export async function startSite(options: {
  readonly folder: string;
  readonly port: number;
  readonly random: () => number;
  readonly onStep: (text: string) => void;
  /** Module of the chain's process; a local anvil if absent. */
  readonly chain?: string;
  readonly blockTimeMs?: number;
  /** Overrides members of the agents' policy. */
  readonly policy?: object;
  /** Puts a proxy in front of the chain for each of a party's endpoints, and returns its URL. */
  readonly front?: (who: string, rpc: string) => Promise<string>;
}): Promise<Site> {
  const { folder, port, random, onStep, front = async (_, rpc) => rpc } = options;
  const open: FaultProxy[] = [];
  const link = async (target: string): Promise<FaultProxy> => {
    const made = await startFaultProxy({ target, random });
    open.push(made);
    return made;
  };
  const linksTo = async (who: string, chain: string, relays: readonly string[], endpoints: number): Promise<Links> => ({
    chain: await Promise.all(Array.from({ length: endpoints }, async () => link(await front(who, chain)))),
    relays: await Promise.all(relays.map(link)),
  });
  const parties = new Map<string, { readonly links: Links; readonly settings: LocalAgentConfig }>();
  const module = (name: string): string => fileURLToPath(new URL(`${name}.ts`, import.meta.url));
  const { startLocalMarket } = await bundledDevnet();
  const market = await startLocalMarket({
    folder,
    port,
    blockTimeMs: options.blockTimeMs ?? 1_000,
    onStep,
    isEverybodyHonest: true,
    rig: {
      chain: options.chain ?? module("anvil-process"),
      agentPreload: module("machine"),
      async settingsOf(slug, own) {
        const { rpcUrls, relays, policy } = own as LocalAgentConfig & {
          readonly rpcUrls: readonly [string];
          readonly relays: readonly string[];
          readonly policy: object;
        };
        const links = await linksTo(slug, rpcUrls[0], relays, ENDPOINTS);
        const settings = {
          ...own,
          rpcUrls: links.chain.map(({ url }) => url),
          relays: links.relays.map(({ url }) => url),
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
  const stop = async (): Promise<void> => {
    await Promise.all(open.map((each) => each.close()));
    await market.stop();
  };
  try {
    const { client, deployment, relays } = market;
    await createFaucet(client, deployment.token).fund([{ account: market.requester.address, tokens: BUDGET }]);
    const config = JSON.parse(readFileSync(join(folder, "requester.json"), "utf8")) as RequesterConfig;
    const links = await linksTo(
      "requester",
      market.rpc,
      relays.map(({ url }) => url),
      1,
    );
    const requester = await connectRequester(
      { ...config, rpc: (links.chain[0] as FaultProxy).url, relays: links.relays.map(({ url }) => url) },
      fileKeyStore({ directory: join(config.home, "chaos") }),
    );
    return {
      market,
      organizations: market.providers.map((provider) => ({
        ...provider,
        ...(parties.get(provider.slug) as { readonly links: Links; readonly settings: LocalAgentConfig }),
        order: (order) => provider.process().send(order),
      })),
      requester: { ...requester, links },
      rpc: (method, ...params) => client.request({ method, params } as never) as Promise<unknown>,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
