import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { policySchema, readOwnRecord, runAgent } from "@quorate/agent/internal";
import { type Address, Verdict } from "@quorate/core/internal";
import { getKnownAccounts, verifyRecord } from "@quorate/sdk/internal";
import { createJobClient, type JobClient, memoryRunStore, type RunProposal, runJob } from "@quorate/sdk/internal/jobs";
import { type KnownProvider, listProviders, memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import type { KeyAccount } from "@quorate/service/internal";
import { assertCode, buildPackage, until } from "@quorate/testkit";
import { createWalletClient, http, keccak256 } from "viem";
import { getFirstPanelPolicy } from "../../../packages/cli/src/provider/panel.ts";
import { localChain } from "../chain/anvil.ts";
import { testSandbox } from "./in-process.ts";
import { engine, TestMarket, type TestProvider } from "./market.ts";

const pkg = buildPackage({ engine });

describe("a market of four founders, one of which is out of gas, and two newcomers", () => {
  let market: TestMarket;
  let founders: readonly TestProvider[];
  let newcomers: readonly TestProvider[];
  const agents = new Map<TestProvider, () => Promise<void>>();
  const getAddress = ({ account }: TestProvider): Address => account.address;

  function getConfig(provider: TestProvider) {
    const address = getAddress(provider);
    const foundingProviders = founders.map(getAddress).map((each) => ({ provider: each, name: each }));
    const prices = { base: founders.includes(provider) ? "900000" : "450000" };
    const policy = market.policy({
      tokens: { [market.token]: { prices, bond: { most: "10000000" } } },
      panel: getFirstPanelPolicy({ foundingProviders }, address),
      carrying: { mode: "rotate", patienceSeconds: 2 },
    });
    return {
      ...market.agentConfig(address, {}),
      provider: address,
      policy: policySchema.parse(policy),
      members: [market.requester.address],
      dataDir: join(market.dir, address),
      profile: { name: address },
    };
  }

  async function restart(provider: TestProvider): Promise<void> {
    await agents.get(provider)?.();

    const account = { ...provider.account, deriveSecret: () => keccak256(getAddress(provider), "bytes") } as KeyAccount;
    const stop = new AbortController();
    const ready = Promise.withResolvers<unknown>();
    const ports = { account, sandbox: testSandbox, onReady: ready.resolve };
    const running = runAgent(getConfig(provider), stop.signal, ports);
    agents.set(provider, () => {
      stop.abort();
      return running;
    });
    await Promise.race([ready.promise, running]);
  }

  function waitForListing(provider: TestProvider, fits: (listed: KnownProvider) => boolean): Promise<KnownProvider> {
    const isWanted = (listed: KnownProvider): boolean =>
      listed.profile.provider === getAddress(provider) && fits(listed);
    return until(async () => (await listProviders(market.relays)).find(isWanted), { timeoutMs: 120_000, everyMs: 500 });
  }

  function connect(trusted: readonly TestProvider[], denied: readonly TestProvider[] = []): JobClient {
    const wallet = createWalletClient({
      account: market.requester,
      chain: localChain,
      transport: http(market.anvil.url),
    });
    const [allow, deny] = [trusted, denied].map((list) => list.map((each) => ({ provider: getAddress(each) })));
    return createJobClient({
      client: { ...market.domain, public: market.anvil.public, wallet, agreement: 1 },
      relays: market.relays,
      keyStore: memoryKeyStore(),
      runStore: memoryRunStore(),
      trustPolicy: parseTrustPolicy({ version: 1, allow, deny }),
    });
  }

  /** Runs a job with the defaults, checks that nobody declined, and returns the newcomers' roles. */
  async function run(client: JobClient, welcomeNewcomers = false): Promise<readonly string[]> {
    const proposals: RunProposal[] = [];
    const options = { token: market.token, priceCeiling: 1_000_000n, welcomeNewcomers };
    const confirm = (proposal: RunProposal): boolean => proposals.push(proposal) > 0;
    const minOffers = welcomeNewcomers ? undefined : client.trustPolicy.allow.length - 1;
    await runJob(client, { package: pkg, options }, { confirm, minOffers });

    const [{ jobId, request, selection }] = proposals as [RunProposal];
    const { settled } = await market.settled(jobId);
    assert.ok(settled.results.every(({ verdict }) => verdict === Verdict.Aligned || verdict === Verdict.Standby));
    assert.ok(request.commitWindow <= 24 * 60 && request.revealWindow === 31 * 60);

    const strangers = newcomers.map(getAddress);
    return selection.chosen.filter(({ offer }) => strangers.includes(offer.provider)).map(({ role }) => role);
  }

  before(async () => {
    market = await TestMarket.start();
    founders = await Promise.all([0, 1, 2, 3].map(() => market.provider()));
    newcomers = await Promise.all([0, 1].map(() => market.provider()));

    const [broke, ...able] = [...founders, ...newcomers] as [TestProvider, ...TestProvider[]];
    await market.anvil.rpc("anvil_setBalance", getAddress(broke), "0x0");
    await Promise.all([broke, ...able].map(restart));
    await waitForListing(broke, ({ notReady }) => notReady === "gas");
    for (const provider of able) await waitForListing(provider, ({ isOnline }) => isOnline);
  });

  after(async () => {
    await Promise.all([...agents.values()].map((stop) => stop()));
    await market[Symbol.asyncDispose]();
  });

  it("tells a requester who needs that founder the cause", async () => {
    const options = { token: market.token, priceCeiling: 1_000_000n };
    const running = () => runJob(connect(founders.slice(0, 3)), { package: pkg, options }, { offersTimeoutMs: 1 });
    const { message } = await assertCode(running, "TOO_FEW_OFFERS");
    assert.match(message, /2 providers that you could choose are online, and the job needs 3\. 0x\w+ is out of gas/);
  });

  it("lets a welcomed newcomer earn a record that requesters and providers both count", async () => {
    const [newcomer, other] = newcomers as [TestProvider, TestProvider];
    const welcoming = connect(founders, [other]);
    const roles = await Promise.all([0, 1, 2].map(() => run(welcoming, true)));
    assert.deepEqual(roles, [["shadow"], ["shadow"], ["shadow"]]);

    const { references = [] } = await waitForListing(newcomer, (listed) => listed.references?.length === 3);
    const config = getConfig(newcomer);
    assert.equal(readOwnRecord(config.dataDir, config).credited, 3);

    const known = getKnownAccounts(welcoming.trustPolicy.allow, config.members);
    const repeated = [...references.slice(1), ...references.slice(1)];
    assert.equal(await verifyRecord(welcoming.client, { ...config, references: repeated }, known), false);
    assert.equal(await verifyRecord(welcoming.client, { provider: getAddress(other), references }, known), false);

    assert.deepEqual(await run(connect(founders), true), ["seat", "shadow"]);

    // Agents look for new records every ten minutes, and after a start.
    const everyone = [...founders, ...newcomers];
    assert.deepEqual(await run(connect(everyone)), ["seat"]);
    await Promise.all(founders.map(restart));
    assert.deepEqual(await run(connect(everyone)), ["seat", "seat"]);
  });
});
