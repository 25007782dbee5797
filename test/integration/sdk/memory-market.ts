// A market with relays in memory, for tests of the job workflows.
import type { TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { getFunds } from "@quorate/sdk/actions";
import {
  createJobClient,
  type JobClientOptions,
  memoryRunStore,
  type RunEvent,
  type RunParameters,
} from "@quorate/sdk/internal/jobs";
import { memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { getAbiItem } from "viem";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, smallPackage } from "./fixture.ts";
import { scriptedProviders } from "./scripted-provider.ts";
import { type Behavior, serveWithFaults } from "./serve-jobs.ts";

/** A market of its own providers, so that no test inherits another's probation. */
export async function setUpMarket(
  chain: Chain,
  t: TestContext,
  behaviors: readonly Behavior[],
  changes: Partial<JobClientOptions> = {},
) {
  const snapshot = await chain.test.snapshot();
  const relays = memoryRelays(chain.domain);
  const providers = await scriptedProviders(
    chain,
    relays,
    behaviors.map((_, index) => index + 2),
  );
  const stop = new AbortController();
  const serving = serveWithFaults(chain, relays, providers, behaviors, stop.signal);
  t.after(async () => {
    stop.abort();
    await serving;
    await chain.test.revert({ id: snapshot });
  });
  const addresses = providers.map(({ address }) => address);
  const client = createJobClient({
    client: chain.client(1),
    relays,
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy: parseTrustPolicy({ version: 1, allow: addresses.map((provider) => ({ provider })) }),
    pollIntervalMs: 50,
    selfHelp: "off",
    ...changes,
  });
  const getMoney = async () => {
    const { free, wallet } = await getFunds(client.client, { token: chain.token, account: chain.account(1).address });
    return free + wallet;
  };
  const atFirst = await getMoney();
  const event = getAbiItem({ abi: jobMarketAbi, name: "JobOpened" });
  const parameters: RunParameters = {
    package: smallPackage().package,
    options: jobOptions(chain, { setVotes: false }),
  };
  return {
    client,
    relays,
    addresses,
    parameters,
    getSpent: async () => atFirst - (await getMoney()),
    getPanels: async () =>
      (await chain.public.getLogs({ address: chain.domain.market, event, fromBlock: 0n, strict: true })).map(
        ({ args }) => args.places.map(({ provider }) => addresses.indexOf(provider)).sort(),
      ),
  };
}

/** Options that abort a call at the nth event of a type. */
export function abortAt(type: RunEvent["type"], nth = 1) {
  const stop = new AbortController();
  let seen = 0;
  return {
    signal: stop.signal,
    onEvent: (event: RunEvent) => void (event.type === type && ++seen === nth && stop.abort()),
  };
}
