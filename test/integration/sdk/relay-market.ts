import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startRelay } from "@quorate/relay";
import type { NetworkFile } from "@quorate/sdk/internal";
import { createRelayClient } from "@quorate/wire";
import { type Address, bytesToHex, type Hex } from "viem";
import { serveTestBeacon } from "../../../packages/devnet/src/beacon.ts";
import { type Chain, PRICE, startChain } from "./fixture.ts";
import { type ScriptedProvider, scriptedProvider } from "./scripted-provider.ts";
import { type Misbehave, serveConcurrently } from "./serve-jobs.ts";

/** A chain and a real relay, where providers (by default three honest ones) take every job for 0.9 tokens each. */
export type RelayMarket = {
  readonly chain: Chain;
  readonly network: NetworkFile & { readonly version: 1 };
  readonly providers: readonly Address[];
  /** Of a requester with gas and tokens. */
  readonly privateKey: Hex;
  stop(): Promise<void>;
};

/** Starts a market that other processes can reach. */
export async function startRelayMarket({
  accounts = [2, 3, 4],
  funds = 10_000n * PRICE,
  misbehave,
  hasBeacon = false,
}: {
  accounts?: readonly number[];
  funds?: bigint;
  misbehave?: Misbehave;
  /** Whether the relay serves the test beacon. Without it, a block decides draws. */
  hasBeacon?: boolean;
} = {}): Promise<RelayMarket> {
  const chain = await startChain();
  const dataDir = await mkdtemp(join(tmpdir(), "quorate-relay-"));
  const getTime = async (): Promise<number> => Number((await chain.public.getBlock()).timestamp);
  const relay = await startRelay({
    host: "127.0.0.1",
    port: 0,
    dataDir,
    markets: [chain.domain],
    middleware: (next) => (hasBeacon ? serveTestBeacon(getTime, next) : next),
  });
  // Providers finish the job in hand before they lose the relay.
  const [stop, disconnect] = [new AbortController(), new AbortController()];
  const relays = createRelayClient({
    urls: [relay.url],
    domain: chain.domain,
    waitMs: 1_000,
    signal: disconnect.signal,
  });
  const providers: ScriptedProvider[] = [];
  for (const index of accounts)
    providers.push(
      await scriptedProvider(chain, relays, index, { deposit: 10_000n * PRICE, maxBondPerSeat: 150n * PRICE }),
    );
  const requester = chain.account(1);
  await chain.mint(requester.address, funds);
  const serving = serveConcurrently(chain, relays, providers, stop.signal, misbehave);
  const foundingProviders = providers.map(({ address }, index) => ({ provider: address, name: `Lab ${index + 1}` }));
  return {
    chain,
    network: {
      version: 1,
      ...chain.domain,
      token: chain.token,
      fromBlock: 0,
      rpc: [chain.rpcUrl],
      relays: [relay.url],
      foundingProviders,
    },
    providers: providers.map(({ address }) => address),
    privateKey: bytesToHex(requester.getHdKey().privateKey as Uint8Array),
    async stop() {
      stop.abort();
      try {
        await serving;
      } finally {
        disconnect.abort();
        await relay.close();
        await chain.stop();
        await rm(dataDir, { recursive: true, force: true });
      }
    },
  };
}
