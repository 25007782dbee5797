import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Mutex } from "@quorate/core/internal";
import { startRelay } from "@quorate/relay";
import { deployDrawRegistry } from "@quorate/sdk/internal/draws";
import { deployResultRegistry, isPaidResult } from "@quorate/sdk/internal/links";
import { type NetworkConfig, parseSiteConfig, startWeb } from "@quorate/web/internal";
import { createRelayClient } from "@quorate/wire";
import { serveTestBeacon } from "../../../../packages/devnet/src/beacon.ts";
import { DECIMALS, organizations } from "../../../../packages/devnet/src/organizations.ts";
import { type Chain, startChain } from "../../../integration/sdk/fixture.ts";
import { fundAccount, type JobMarket } from "./local-market.ts";
import { createProvider, type Provider, serveJobs } from "./scripted-providers.ts";

/** A job market with scripted providers and instant mining. It has no queries and no orders. */
export type ScriptedMarket = JobMarket & {
  /**
   * Serves jobs until it's disposed, and then reverts the chain.
   *
   * @param liarCount How many of the cheapest providers agree on a wrong result.
   */
  serve(liarCount: number): Promise<AsyncDisposable>;
};

/** The app takes its time from blocks, but rereads its data after each one. */
const EMPTY_BLOCK_INTERVAL_MS = 5_000;

/** Starts a chain, and in this process a relay, the providers and the web app. */
export async function startScriptedMarket(): Promise<ScriptedMarket & AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const chain = await startChain();
  stack.defer(chain.stop);
  await deployDrawRegistry(chain.client(0));
  await deployResultRegistry(chain.client(0));
  const { domain, token, rpcUrl: rpc, public: client } = chain;

  const dataDir = await mkdtemp(join(tmpdir(), "quorate-web-"));
  stack.defer(() => rm(dataDir, { recursive: true, force: true }));
  const getTime = async (): Promise<number> => Number((await client.getBlock()).timestamp);
  const relay = await startRelay({
    host: "127.0.0.1",
    port: 0,
    dataDir,
    markets: [domain],
    isPaidResult: (block) => isPaidResult(client, [domain], block),
    middleware: (next) => serveTestBeacon(getTime, next),
  });
  stack.defer(() => relay.close());
  const relays = createRelayClient({ urls: [relay.url], domain });

  // The first account is the faucet.
  const providers: Provider[] = [];
  for (const organization of organizations)
    providers.push(await createProvider({ chain, relays }, organization, providers.length + 1));

  const network = {
    name: "Scripted market",
    ...domain,
    rpc: [rpc],
    tokens: [{ address: token, symbol: "tUSD", decimals: DECIMALS }],
    relays: [relay.url],
    foundingProviders: providers.map(({ address, name }) => ({ provider: address, name })),
    confirmations: 1,
  };
  const config = parseSiteConfig({ version: 1, networks: [network] });
  const web = await startWeb({ port: 0, config });
  stack.defer(web.stop);

  const { isMining, setMining } = stack.use(startMining(chain));
  // Anvil gives simultaneous transactions of an unlocked account the same nonce.
  const funding = new Mutex();
  const resources = stack.move();
  return {
    url: web.url,
    network: config.networks[0] as NetworkConfig,
    rpc,
    token,
    client,
    relays,
    providers: providers.map(({ address, name }) => ({ provider: address, organization: name })),
    fund: (account, amount) => funding.run(() => fundAccount({ client, token }, account, amount)),
    setMining,
    async serve(liarCount) {
      await Promise.all(providers.map((provider) => provider.publishPresence()));

      const liars = providers.slice(0, liarCount).map(({ address }) => address);
      const serving = new AsyncDisposableStack();
      serving.use(await takeSnapshot(chain));
      serving.use(await serveJobs({ chain, relays, providers, liars, isMining }));
      return serving;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function startMining({ test: node }: Chain): Pick<JobMarket, "setMining"> & AsyncDisposable & { isMining(): boolean } {
  let isMining = true;
  let emptyBlock = Promise.resolve();
  const timer = setInterval(() => {
    if (isMining) emptyBlock = node.mine({ blocks: 1 });
  }, EMPTY_BLOCK_INTERVAL_MS);

  return {
    isMining: () => isMining,
    async setMining(isOn) {
      if (isOn === isMining) return;
      isMining = isOn;

      await emptyBlock;
      await node.setAutomine(isOn);
      if (isOn) await node.mine({ blocks: 1 });
    },
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await emptyBlock;
    },
  };
}

/** Disposing it reverts everything but the chain's clock. */
async function takeSnapshot({ test: node }: Chain): Promise<AsyncDisposable> {
  const id = await node.snapshot();
  return {
    async [Symbol.asyncDispose]() {
      await node.revert({ id });
      await node.request({ method: "evm_setTime", params: [Math.floor(Date.now() / 1_000)] } as never);
      await node.mine({ blocks: 1 });
    },
  };
}
