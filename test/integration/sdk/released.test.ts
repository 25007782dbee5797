// Today's SDK on the contracts that releases deployed, with the runs, orders and checks that they left there.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { runDomain } from "@quorate/domain";
import { developmentVerifiers, recoverSubjectSecret } from "@quorate/proofs/internal";
import { startRelay } from "@quorate/relay";
import { checkCertificate, encodeCertificate } from "@quorate/sdk";
import { listRuns, readJobCosts } from "@quorate/sdk/internal/jobs";
import { getOrder, getOrderState } from "@quorate/sdk/internal/orders";
import { createSubject, memorySubjectStore } from "@quorate/sdk/internal/queries";
import { connect } from "@quorate/sdk/node";
import { keyAccountFrom } from "@quorate/service/internal";
import { assertCode, startLimitedNode } from "@quorate/testkit";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type StoredRelease, unpackForTest, unpackReleasedData } from "../../support/released.ts";
import { startAnvil } from "../chain/anvil.ts";
import { connectChain } from "./fixture.ts";

/** Three providers at 0.9 each, and a settlement fee of 7.5. */
const COST = 10_200_000n;
const ANSWER_PRICE = 2_000_000n;

async function restoreMarket(t: TestContext, release: StoredRelease) {
  const root = mkdtempSync(join(tmpdir(), "quorate-released-"));
  unpackReleasedData(release, root, "interrupted");
  const folder = join(root, "interrupted");
  const calls = JSON.parse(readFileSync(join(folder, "calls.json"), "utf8"));

  // Runs and messages expire, so the clock goes on from when they were stored.
  const startedAt = performance.now();
  t.mock.method(Date, "now", () => calls.nowMs + Math.round(performance.now() - startedAt));

  const anvil = await startAnvil("--timestamp", String(calls.genesis), "--load-state", join(folder, "chain.json"));
  t.after(() => anvil.stop());
  const chain = connectChain(anvil.url, calls.network.market, calls.network.token);

  const dataDir = join(folder, "relay");
  const relay = await startRelay({ host: "127.0.0.1", port: 0, dataDir, markets: [chain.domain] });
  t.after(() => relay.close());
  t.after(() => rmSync(root, { recursive: true, force: true }));

  const network = { ...calls.network, rpc: [anvil.url], relays: [relay.url] };
  return { ...calls, chain, network, folder, home: join(folder, "home") };
}

/** Starts the stored data provider. Stop it before its chain. */
async function startDataProvider(
  t: TestContext,
  { dataProvider, network, folder }: Awaited<ReturnType<typeof restoreMarket>>,
): Promise<AsyncDisposable> {
  const listen = { host: "127.0.0.1", port: 0 };
  const config = { ...dataProvider.config, dataDir: join(folder, "data-provider"), rpcUrls: network.rpc, listen };
  const stop = new AbortController();
  const ready = Promise.withResolvers<{ readonly url: string }>();
  const running = runDomain(config, AbortSignal.any([stop.signal, t.signal]), {
    account: keyAccountFrom(dataProvider.key),
    onReady: ready.resolve,
  });
  running.catch(ready.reject);
  const { url } = await ready.promise;

  // Its stored URL is encrypted in each check, and has a port that `fetch` refuses.
  const { fetch } = globalThis;
  const redirect: typeof fetch = async (input, init) => {
    if (!String(input).startsWith(`${dataProvider.url}/`)) return await fetch(input, init);
    const response = await fetch(String(input).replace(dataProvider.url, url), init);

    // Subjects take the time from this header, which Node.js fills from the real clock.
    const headers = new Headers(response.headers);
    headers.set("date", new Date(Date.now()).toUTCString());
    return new Response(response.body, { status: response.status, headers });
  };
  t.mock.method(globalThis, "fetch", redirect);

  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}

/** These runs have no call hash, and their scripts load as other packages now. So each call first stops, and names one. */
async function withNamedId<Call, Result>(call: Call, run: (call: Call) => Promise<Result>): Promise<Result> {
  const message = await run(call).then(() => "It didn't stop.", String);
  return await run({ ...call, id: /saved:[\w-]+/.exec(message)?.[0] ?? assert.fail(message) });
}

for (const release of ["c8374195", "9c138307"] as const) {
  test(`continues jobs and a batch that ${release} paid for, without paying again`, { timeout: 180_000 }, async (t) => {
    const { chain, network, home, jobs, batch, jobIds } = await restoreMarket(t, release);
    const quorate = await connect({ network, home, wallet: chain.account(1) });
    const options = { confirm: () => assert.fail("it asks to pay again"), signal: t.signal };

    for (const [index, expected] of ["42\n", "56\n"].entries()) {
      const { jobId, text, cost, verified } = await withNamedId(jobs[index], (job) => quorate.runJob(job, options));
      assert.deepEqual([jobId, text, cost, verified], [jobIds[index], expected, COST, true]);
    }

    const { results } = await withNamedId(batch, (call) => quorate.runBatch(call, options));
    assert.deepEqual(
      results.map((result) => result?.text),
      ["4\n", "9\n", "16\n"],
    );

    const certificate = encodeCertificate(await quorate.certify(jobIds[0]));
    const { verdict } = await checkCertificate(certificate, { accepts: chain.domain, client: chain.public });
    assert.equal(verdict, "accepted");
  });

  test(`finds the costs and the order of ${release} at an endpoint that searches five blocks`, async (t) => {
    const { chain, network, jobIds, orderId } = await restoreMarket(t, release);
    const range = { status: 413, code: -32_614, message: "eth_getLogs is limited to a 5 range" };
    const node = await startLimitedNode({ logRange: 5, says: { range } }, (method, params) =>
      chain.public.request({ method, params }),
    );
    t.after(() => node.close());
    const client = connectChain(node.url, network.market, network.token).client(1);

    assert.deepEqual([...(await readJobCosts(client, jobIds, 0)).values()], [COST, COST, COST]);

    const order = { jobOrders: network.jobOrders, orderId };
    assert.equal((await getOrder(client, order)).input, "0x2a");
    assert.equal((await getOrderState(client, order)).status, "waiting");
  });
}

test("finds every job's cost when a reply about pruned history reverses the search", async (t) => {
  const { chain, network, jobIds } = await restoreMarket(t, "c8374195");
  let searches = 0;
  const node = await startLimitedNode({}, async (method, params) => {
    if (method === "eth_getLogs" && searches++ === 0) throw { code: 4444, message: "pruned history unavailable" };
    return chain.public.request({ method, params });
  });
  t.after(() => node.close());
  const client = connectChain(node.url, network.market, network.token).client(1);

  assert.deepEqual([...(await readJobCosts(client, jobIds, 0)).values()], [COST, COST, COST]);
});

test("finishes the checks that 9c138307 left at each stage, and pays once for each", {
  timeout: 600_000,
}, async (t) => {
  const market = await restoreMarket(t, "9c138307");
  const { chain, network, home, checks } = market;
  // The stored calls have an option that the upgrade page says to remove.
  for (const { parameters } of Object.values<{ parameters: { app?: string } }>(checks)) delete parameters.app;

  // Anvil would go on from the time of the first block.
  await chain.test.setNextBlockTimestamp({ timestamp: BigInt(Math.ceil(Date.now() / 1_000)) });
  await chain.test.setIntervalMining({ interval: 1 });

  await using _ = await startDataProvider(t, market);
  const quorate = await connect({ network, home, wallet: chain.account(1) });
  const finish = (id: string) => quorate.finishCheck(id, { wait: false, signal: t.signal });

  assert.partialDeepStrictEqual(await finish("answered"), checks.answered.result);
  await assertCode(quorate.startCheck({ ...checks.open.parameters, maxPrice: "30" }), "CHECK_CHANGED");

  assert.equal((await finish("open")).status, "pending");
  await quorate.startCheck({ ...checks.open.parameters, answerAs: "below" });

  // Each check's ID names its stage.
  for (const [id, status, cost] of [
    ["answered", "yes", 0n],
    ["paid", "yes", 0n],
    ["quoted", "no", ANSWER_PRICE],
    ["agreed", "yes", ANSWER_PRICE],
    ["declined", "declined", 0n],
    ["open", "no", ANSWER_PRICE],
  ] as const) {
    const { parameters, started } = checks[id];
    const before: bigint = await chain.balanceOf(quorate.address);
    assert.partialDeepStrictEqual(await quorate.startCheck(parameters), started);
    assert.partialDeepStrictEqual(await finish(id), { ...started, status });
    assert.equal(await chain.balanceOf(quorate.address), before - cost, id);
  }
});

test("opens the record of a person who enrolled with 9c138307, by their recovery key", {
  timeout: 180_000,
}, async (t) => {
  const market = await restoreMarket(t, "9c138307");
  const { chain, network, dataProvider } = market;
  await using _ = await startDataProvider(t, market);

  const subject = createSubject({
    client: { ...chain.client(6), market: network.queryMarket },
    provider: dataProvider.address,
    providerUrl: dataProvider.url,
    secret: recoverSubjectSecret(dataProvider.recoveryKey),
    store: memorySubjectStore(),
    verifiers: developmentVerifiers,
  });
  await subject.enrol({});
  assert.partialDeepStrictEqual(await subject.records(), [{ record: { value: 90_000n, budget: 20 } }]);
});

test("finds the finished job and the open check in a backend's directory of 9c138307", async (t) => {
  const { chain, network, home } = await restoreMarket(t, "9c138307");
  const folder = unpackForTest(t, "9c138307");
  const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();

  // Its own chain is gone. This one has the same addresses, and only needs the block hash that names the folder.
  const node = await startLimitedNode({}, async (method, params) => {
    const result = await chain.public.request({ method, params });
    const isGenesis = method === "eth_getBlockByNumber" && params[0] === "0x0";
    return isGenesis ? { ...result, hash: "0x3d8ae79a".padEnd(66, "0") } : result;
  });
  t.after(() => node.close());

  const { queryMarket } = JSON.parse(read("requester/config.json")).networks.local;
  const quorate = await connect({
    network: { ...network, queryMarket, rpc: [node.url] },
    wallet: privateKeyToAccount(read("backend/private-key") as Hex),
    directory: join(folder, "backend"),
    home,
  });

  const jobId = "0xac80581c5a111cdf3c635deaa123e67f6fdc8689ebc7e814cb41bb8cf5e2587a";
  assert.partialDeepStrictEqual(await quorate.client.requester.listJobs(), [
    { jobId, request: { requester: quorate.address } },
  ]);
  assert.partialDeepStrictEqual(await listRuns(quorate.client.runStore), [
    { attempts: [{ jobId }], finishedAt: 1_798_749_693_207 },
  ]);

  const check = JSON.parse(read("work/open-check.json"));
  assert.partialDeepStrictEqual(await quorate.finishCheck(check.id, { wait: false }), { ...check, status: "pending" });
});
