// `npm run bench -- scale`: one job's messages and RPC calls, with few and with many scripted providers online.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startRelay } from "@quorate/relay";
import { newestEngine } from "@quorate/sandbox/internal";
import { createJobClient, memoryRunStore, runJob } from "@quorate/sdk/internal/jobs";
import { memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { buildPackage } from "@quorate/testkit";
import { createRelayClient, type RelayClient } from "@quorate/wire";
import { parseEther } from "viem";
import { dollars, organizations } from "../packages/devnet/src/organizations.ts";
import { createProvider, type Provider, serveJobs } from "../test/e2e/web/support/scripted-providers.ts";
import { type Chain, connectChain, startChain } from "../test/integration/sdk/fixture.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";
import { startMeter } from "./lib/traffic.ts";

const FOUNDERS = 4;
const REQUESTER = 1;
/** The accounts below this index have other roles. */
const FIRST_PROVIDER = 12;

type Market = { readonly chain: Chain; readonly relays: RelayClient; readonly providers: Provider[] };

async function addProvider(market: Market): Promise<void> {
  const { chain, providers } = market;
  const index = FIRST_PROVIDER + providers.length;
  await chain.test.setBalance({ address: chain.account(index).address, value: parseEther("1") });

  const organization = { ...(organizations[0] ?? assert.fail()), name: `Provider ${index}` };
  const provider = await createProvider(market, organization, index);
  await provider.publishPresence();
  providers.push(provider);
}

/** Runs a default job. The founders offer last, which is the worst order for a requester that waits for them. */
async function measureJob(market: Market, trusts: "founders" | "all") {
  const { chain, relays, providers } = market;
  const { domain, token } = chain;
  using rpc = await startMeter(chain.rpcUrl);
  using relay = await startMeter(relays.urls[0] ?? assert.fail());

  const trusted = trusts === "all" ? providers : providers.slice(-FOUNDERS);
  const client = createJobClient({
    client: connectChain(rpc.url, domain.market, token).client(REQUESTER),
    relays: createRelayClient({ urls: [relay.url], domain }),
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy: parseTrustPolicy({ version: 1, allow: trusted.map(({ address }) => ({ provider: address })) }),
  });

  const serving = await serveJobs({ ...market, liars: [], isMining: () => true });
  const pkg = buildPackage({ engine: newestEngine("quickjs") });
  const running = runJob(client, { package: pkg, options: { token, priceCeiling: dollars(150) }, localRun: false });
  const { jobId, bytes } = await running.finally(() => serving[Symbol.asyncDispose]());
  assert.equal(new TextDecoder().decode(bytes).trim(), "42");

  const messages = await relays.list(jobId);
  const offers = messages.filter(({ kind }) => kind === "offer").length;
  assert.equal(offers, providers.length);

  return {
    providers: providers.length,
    trusts,
    // The request is on a topic of its own.
    messages: messages.length + 1,
    offers,
    requesterRpcCalls: rpc.take().calls,
    requesterRelayKb: Math.round(relay.take().bytes / 1_000),
  };
}

const { json } = readBenchOptions("usage: npm run bench -- scale [--json]", { json: { type: "boolean" } });

await using stack = new AsyncDisposableStack();
const chain = await startChain();
stack.defer(chain.stop);
await chain.mint(chain.account(REQUESTER).address, dollars(100_000));

const dataDir = mkdtempSync(join(tmpdir(), "quorate-scale-"));
stack.defer(() => rmSync(dataDir, { recursive: true, force: true }));
// All providers share one IP address here.
const limits = { sourceShare: 100, writesPerMinute: 100_000 };
const relay = await startRelay({ host: "127.0.0.1", port: 0, dataDir, markets: [chain.domain], limits });
stack.defer(() => relay.close());

const market: Market = { chain, relays: createRelayClient({ urls: [relay.url], domain: chain.domain }), providers: [] };
const scale = [];
for (const size of pickSize([5, 100], [5])) {
  while (market.providers.length < size) await addProvider(market);
  scale.push(await measureJob(market, "founders"), await measureJob(market, "all"));
}

if (json) console.log(JSON.stringify({ scale }));
else console.table(scale);
