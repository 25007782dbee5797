// Runs each client against the dead servers in its argument. Healthy servers are stubs, so no case depends on speed.
import assert from "node:assert/strict";
import { nodeTransport, quorumRead, viemBlockSource } from "@quorate/chain";
import { type Block, blocksOf, systemClock, unixSeconds } from "@quorate/core";
import { listProviders } from "@quorate/sdk";
import { failover, limitSignal } from "@quorate/sdk/internal";
import { fetchDirectory } from "@quorate/sdk/internal/directory";
import {
  createDomainClient,
  createRelayClient,
  encodeProfile,
  type RelayClient,
  signProfile,
  verifyProfileUrl,
} from "@quorate/wire";
import { createPublicClient, custom, type Transport, zeroHash } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";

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

const healthyEndpoint = (): Transport => custom({ request: async () => "0x7a69" });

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

  async "a follower's block source gives up"(url) {
    await assert.rejects(viemBlockSource(url).latest(limitSignal(signal, SHORT_MS)));
  },

  async "an RPC client waits for a timeout at most once"(url) {
    let timeouts = 0;
    const fetchFn: typeof fetch = (target, init) => {
      init?.signal?.addEventListener("abort", () => timeouts++);
      return fetch(target, init);
    };
    const transport = failover([nodeTransport(url, { timeout: SHORT_MS, retryCount: 0, fetchFn }), healthyEndpoint()]);

    const client = createPublicClient({ transport });
    for (let call = 0; call < 3; call++) assert.equal(await client.getChainId(), domain.chainId);
    assert.ok(timeouts <= 1);
  },

  async "a quorum read uses the healthy endpoints"(url) {
    const transport = failover([nodeTransport(url, { timeout: ENDLESS_MS }), healthyEndpoint(), healthyEndpoint()]);
    const read = await quorumRead(createPublicClient({ transport }), (client) => client.getChainId());
    assert.deepEqual(read, { value: domain.chainId, sure: true });
  },
};

const unfinished = new Set<string>();
setTimeout(() => assert.fail(`Still waiting:\n${[...unfinished].join("\n")}`), 60_000);

// A timeout has to survive garbage collection.
setTimeout(() => globalThis.gc?.(), 0);

const urls: Readonly<Record<string, string>> = JSON.parse(process.argv[2] as string);
const runs = Object.entries(urls).flatMap(([failure, url]) =>
  Object.entries(cases).map(async ([claim, run]) => {
    const name = `${claim}, if a server ${failure}`;
    unfinished.add(name);
    await run(url).catch((cause: unknown) => assert.fail(new Error(name, { cause })));
    unfinished.delete(name);
  }),
);

await Promise.all(runs);
process.exit(0);
