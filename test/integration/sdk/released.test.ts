// Today's SDK on the contracts that release c8374195 deployed, with the runs and the order that it left there.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { startRelay } from "@quorate/relay";
import { checkCertificate, encodeCertificate } from "@quorate/sdk";
import { readJobCosts } from "@quorate/sdk/jobs";
import { connect } from "@quorate/sdk/node";
import { getOrder, getOrderState } from "@quorate/sdk/orders";
import { startLimitedNode } from "@quorate/testkit";
import { unpackReleasedData } from "../../support/released.ts";
import { startAnvil } from "../chain/anvil.ts";
import { connectChain } from "./fixture.ts";

/** Three providers at 0.9 each, and a settlement fee of 7.5. */
const COST = 10_200_000n;

async function restoreMarket(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "quorate-released-"));
  unpackReleasedData(root, "interrupted");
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
  return { ...calls, chain, network, home: join(folder, "home") };
}

test("continues jobs and a batch that c8374195 paid for, without paying again", { timeout: 180_000 }, async (t) => {
  const { chain, network, home, jobs, batch, jobIds } = await restoreMarket(t);
  const quorate = await connect({ network, home, wallet: chain.account(1) });
  const options = { confirm: () => assert.fail("it asks to pay again"), signal: t.signal };

  for (const [index, expected] of ["42\n", "56\n"].entries()) {
    const { jobId, text, cost, verified } = await quorate.runJob(jobs[index], options);
    assert.deepEqual([jobId, text, cost, verified], [jobIds[index], expected, COST, true]);
  }

  const { results } = await quorate.runBatch(batch, options);
  assert.deepEqual(
    results.map((result) => result?.text),
    ["4\n", "9\n", "16\n"],
  );

  const certificate = encodeCertificate(await quorate.certify(jobIds[0]));
  const { verdict } = await checkCertificate(certificate, { accepts: chain.domain, client: chain.public });
  assert.equal(verdict, "accepted");
});

test("finds the costs and the order of c8374195 at an endpoint that searches five blocks", async (t) => {
  const { chain, network, jobIds, orderId } = await restoreMarket(t);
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

test("finds every job's cost when a reply about pruned history reverses the search", async (t) => {
  const { chain, network, jobIds } = await restoreMarket(t);
  let searches = 0;
  const node = await startLimitedNode({}, async (method, params) => {
    if (method === "eth_getLogs" && searches++ === 0) throw { code: 4444, message: "pruned history unavailable" };
    return chain.public.request({ method, params });
  });
  t.after(() => node.close());
  const client = connectChain(node.url, network.market, network.token).client(1);

  assert.deepEqual([...(await readJobCosts(client, jobIds, 0)).values()], [COST, COST, COST]);
});
