// Runs each client against the dead servers in its argument. Healthy servers are stubs, so no case depends on speed.

import assert from "node:assert/strict";
import { quorumRead, rpcTransport, viemBlockSource } from "@quorate/chain/internal";
import { type Block, blocksOf, getServerHealth, pause, systemClock, unixSeconds } from "@quorate/core/internal";
import { limitSignal, networkSchema } from "@quorate/sdk/internal";
import {
  type Directory,
  fetchDirectory,
  followMarket,
  signDeployment,
  signStatement,
} from "@quorate/sdk/internal/directory";
import { memoryRunStore } from "@quorate/sdk/internal/jobs";
import { listProviders, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import {
  createDomainClient,
  createRelayClient,
  encodeProfile,
  type RelayClient,
  signProfile,
  verifyProfileUrl,
} from "@quorate/wire/internal";
import { createPublicClient, custom, type Transport, zeroHash } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { quicknet } from "../../../packages/sdk/src/chain/draws/beacons.ts";
import { fetchRound } from "../../../packages/sdk/src/jobs/draws/fetch-round.ts";
import { answerRpc, assertConfirmed } from "./receipt-endpoints.ts";

const SHORT_MS = 200;
/** Enough to verify a profile on a busy machine. */
const LISTING_MS = 10_000;
/** A client that waits for this timeout fails the test. */
const ENDLESS_MS = 3_600_000;

const provider = privateKeyToAccount(generatePrivateKey());
const domain = { chainId: 31337, market: provider.address };
const createdAt = unixSeconds(systemClock);
const body = { name: "Aurora", agents: [], engines: [], endpoints: [] };
const profile = await signProfile({ body, createdAt, expiry: createdAt + 3_600 }, provider, domain);
const block = blocksOf(Uint8Array.of(1))[0] as Block;
const { signal } = new AbortController();

const launched = { name: "test", launcher: provider.address, nonce: 0, network: { version: 1, ...domain } };
const deployment = await signDeployment(launched, async () => provider, undefined);
const directory: Directory = { version: 1, deployment, entries: [] };
const founders = [{ provider: provider.address, name: "Aurora" }];
const roster = await signStatement(deployment, provider, { founders, members: [] }, undefined);

const ROUND = {
  round: 1000,
  signature: "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39",
};

// Some clients only use the global `fetch`.
const realFetch = globalThis.fetch;
globalThis.fetch = async (target, init) => {
  const [, stub] = /\/healthy-([a-z]+)/.exec(String(target)) ?? [];
  if (stub === "server") return Response.json({ ...directory, roster });
  if (stub === "beacon") return Response.json(ROUND);
  return stub === "rpc" ? Response.json(answerRpc(String(init?.body))) : realFetch(target, init);
};

function connectBesideHealthyEndpoints(url: string, count: number, fetchDead: typeof fetch): Transport {
  const healthy = Array.from({ length: count }, (_, index) => `${url}/${index}`);
  const answer: typeof fetch = async () => Response.json({ jsonrpc: "2.0", id: 1, result: "0x7a69" });
  return rpcTransport([url, ...healthy], {
    timeoutMs: ENDLESS_MS,
    createFetch: (each) => (each === url ? fetchDead : answer),
  });
}

function connectBesideHealthyRelay(url: string, profiles: readonly object[]): RelayClient {
  const healthy = `${url}/healthy`;
  const answer = { profiles, name: "relay", version: "1", markets: [], limits: {} };
  const route: typeof fetch = async (target, init) => {
    if (!String(target).startsWith(healthy)) return fetch(target, init);
    return String(target).includes("/ipfs/") ? new Response(new Uint8Array(block.bytes)) : Response.json(answer);
  };
  return createRelayClient({ urls: [url, healthy], domain, fetch: route, timeoutMs: ENDLESS_MS, graceMs: 20 });
}

const cases: Readonly<Record<string, (url: string) => Promise<void>>> = {
  async "a relay client uses the healthy relay"(url) {
    const relays = connectBesideHealthyRelay(url, [{ profile: encodeProfile(profile) }]);
    assert.deepEqual(await relays.listProfiles(), [{ profile }]);
    await relays.putProfile(profile);
    await relays.putBlock(block.cid, block.bytes);
    assert.deepEqual(await relays.getBlock(block.cid), block.bytes);

    const [dead, healthy] = await relays.status();
    assert.deepEqual([dead?.info, healthy?.error], [undefined, undefined]);
  },

  async "a list of providers ends by its deadline"(url) {
    const relays = connectBesideHealthyRelay(url, [{ profile: encodeProfile(profile) }]);
    const listed = await listProviders(relays, { signal: limitSignal(signal, LISTING_MS) });
    assert.deepEqual(listed, [{ profile, isOnline: false }]);
  },

  async "a relay client gives up on its only relay"(url) {
    const relays = createRelayClient({ urls: [url], domain, timeoutMs: SHORT_MS, attempts: 1 });
    const reads = [relays.list(zeroHash), relays.getProfile(provider.address), relays.getBlock(block.cid)];
    await Promise.all(reads.map((read) => assert.rejects(read, { code: "RELAYS_UNREACHABLE" })));
  },

  async "a data provider's client gives up"(url) {
    await assert.rejects(createDomainClient({ url, timeoutMs: SHORT_MS }).info(), { code: /^DOMAIN_/ });
  },

  async "the check of a provider's website gives up"(url) {
    const options = { chainId: domain.chainId, timeoutMs: SHORT_MS, allowLocal: true };
    assert.equal((await verifyProfileUrl({ ...profile, body: { ...body, url } }, options)).proved, false);
  },

  async "the download of a directory gives up"(url) {
    await assert.rejects(fetchDirectory(url, signal, SHORT_MS), { code: /^(FILE_UNREACHABLE|USAGE_NETWORK)$/ });
  },

  async "a market's follower uses the healthy server"(url) {
    const network = networkSchema.parse({ ...domain, rpc: [url], relays: [url, `${url}/healthy-server`] });
    const member = { network, directory, trustPolicy: parseTrustPolicy({ version: 1 }), founders: "follow" } as const;
    const client = { ...domain, public: createPublicClient({ transport: custom({ request: async () => "0x" }) }) };
    const market = await followMarket({
      readMembership: () => member,
      client,
      store: memoryRunStore(),
      warn: () => {},
    });
    await market.refresh();
    assert.deepEqual(market.network.foundingProviders, founders);
  },

  async "a draw gives up on its only drand relay"(url) {
    assert.equal(await fetchRound(quicknet, ROUND.round, [url]), undefined);
  },

  async "a follower's block source gives up"(url) {
    await assert.rejects(viemBlockSource(url).latest(limitSignal(signal, SHORT_MS)));
  },

  async "an RPC client is held up at most once"(url) {
    let open = 0;
    const fetchFn: typeof fetch = (target, init) => {
      open += 1;
      return fetch(target, init)
        .then(async (response) => new Response(await response.text(), response))
        .finally(() => open--);
    };
    const transport = connectBesideHealthyEndpoints(`${url}/failover`, 1, fetchFn);

    const client = createPublicClient({ transport });
    for (let call = 0; call < 3; call++) {
      assert.equal(await client.getChainId(), domain.chainId);
      // A call may move on just before its endpoint counts as late.
      while (open > 0 && !getServerHealth(`${url}/failover`).isLate) await pause(10);
    }
    assert.ok(open <= 1);
  },

  async "a quorum read uses the healthy endpoints"(url) {
    const transport = connectBesideHealthyEndpoints(`${url}/quorum`, 2, fetch);
    const read = await quorumRead(createPublicClient({ transport }), (client) => client.getChainId());
    assert.deepEqual(read, { value: domain.chainId, sure: true });
  },
};

/** These compute pairings, which would delay the timers of the others, so they run one at a time. */
const heavyCases: typeof cases = {
  async "a draw uses the healthy drand relay"(url) {
    assert.equal((await fetchRound(quicknet, ROUND.round, [url, `${url}/healthy-beacon`]))?.signature, ROUND.signature);
  },

  "a receipt's check uses the healthy endpoints": (url) =>
    assertConfirmed([url, `${url}/healthy-rpc/1`, `${url}/healthy-rpc/2`]),
};

const unfinished = new Set<string>();
const watchdog = setTimeout(() => assert.fail(`Still waiting:\n${[...unfinished].join("\n")}`), 60_000);

// A timeout has to survive garbage collection.
setTimeout(() => globalThis.gc?.(), 0);

const urls: Readonly<Record<string, string>> = JSON.parse(process.argv[2] as string);
const listRuns = (table: typeof cases) =>
  Object.entries(urls).flatMap(([failure, url]) =>
    Object.entries(table).map(([claim, run]) => async () => {
      const name = `${claim}, if a server ${failure}`;
      unfinished.add(name);
      watchdog.refresh();
      await run(url).catch((cause: unknown) => assert.fail(new Error(name, { cause })));
      unfinished.delete(name);
    }),
  );

await Promise.all(listRuns(cases).map((run) => run()));
for (const run of listRuns(heavyCases)) await run();
process.exit(0);
