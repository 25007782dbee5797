// A market that was launched with a signed directory, once its launcher has listed it on the chain.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { directoryCalls, formatLink, sendCall } from "@quorate/sdk/internal/directory";
import { connect } from "@quorate/sdk/node";
import { testAddress, testHash, until } from "@quorate/testkit";
import { temporaryFolder } from "../sdk/fixture.ts";
import { startRelayMarket } from "../sdk/relay-market.ts";
import { launch, runCommand } from "./launched-market.ts";

type Tally = { proposal: string; isAdopted: boolean };
type Proposals = { proposals: { id: string; changes: string[] }[] };

async function setUp(t: TestContext) {
  const market = await startRelayMarket();
  t.after(() => market.stop());
  const { chain } = market;
  const launched = await launch(t, market);

  const open = async (network: string, home?: string) =>
    connect({
      network,
      home: home ?? (await temporaryFolder(t)),
      rpc: chain.rpcUrl,
      wallet: chain.account(1),
      onWarning: () => {},
    });
  const run = async <Result = Tally>(account: number, words: string) =>
    runCommand<Result>(await launched.join(account), ["network", ...words.split(" "), "--yes"]);
  const setServer = (account: number, url: string) =>
    sendCall(chain.client(account), directoryCalls.setServer(market.network.market, url));

  const backend = await open(launched.link);
  const refresh = async () => {
    await backend.queries.refresh?.();
    return { ...backend.network, trusted: backend.client.trustPolicy.allow.length };
  };

  await assert.rejects(run(2, "adopt"), { code: "USAGE_WRONG_KEY" });
  await run(0, "adopt");
  return { market, launched, backend, open, run, setServer, refresh };
}

test("a majority of the founders changes the list, and the launcher no longer can", async (t) => {
  const { market, launched, run, refresh } = await setUp(t);
  await assert.rejects(run(0, `admit Own=${testAddress(9)}`), { code: "USAGE_WRONG_KEY" });
  await launched.nameFounders([]);
  await launched.redeploy({ verifiers: { scorecard: [testHash(1)] } });
  assert.partialDeepStrictEqual(await refresh(), { trusted: 3, verifiers: undefined });

  const first = await run(2, `admit --remove ${market.providers[2]}`);
  assert.deepEqual([first.isAdopted, (await refresh()).trusted], [false, 3]);
  const { proposals } = await run<Proposals>(1, "vote");
  assert.match(proposals.find(({ id }) => id === first.proposal)?.changes[0] ?? "", /^removes the founder/);

  const second = await run(3, `vote ${first.proposal}`);
  assert.deepEqual([second.isAdopted, (await refresh()).trusted], [true, 2]);
  await assert.rejects(run(4, "vote --withdraw"), { code: "USAGE_WRONG_KEY" });
});

test("founders who name the same accounts vote together, unless one withdraws", async (t) => {
  const { run } = await setUp(t);
  const [a, b] = [`A=${testAddress(800)}`, `B=${testAddress(900)}`];

  const { proposal } = await run(2, `admit ${a} ${b}`);
  await run(2, "vote --withdraw");
  await assert.rejects(run(3, `vote ${proposal}`), /isn't an open proposal/);

  assert.equal((await run(3, `admit ${a} ${b}`)).isAdopted, false);
  assert.equal((await run(4, `admit ${b} ${a}`)).isAdopted, true);
});

test("votes that are mined in one block all end well", async (t) => {
  const { market, run } = await setUp(t);
  const { test: node } = market.chain;
  const { proposal } = await run(2, `admit A=${testAddress(800)}`);
  await run(3, `vote ${proposal}`);

  const next = await run(2, `admit --remove ${testAddress(800)}`);
  await node.setAutomine(false);
  const voting = Promise.all([3, 4].map((account) => run(account, `vote ${next.proposal}`)));
  await until(async () => (await node.getTxpoolStatus()).pending === 2, { timeoutMs: 60_000 });
  await node.mine({ blocks: 1 });
  await node.setAutomine(true);
  assert.ok((await voting).some(({ isAdopted }) => isAdopted));
});

test("members come back, and newcomers join, after every server that they knew is gone", async (t) => {
  const { market, launched, backend, open, run, setServer, refresh } = await setUp(t);
  const member = await launched.join();
  const { proposal } = await run(2, `admit --remove ${market.chain.account(0).address}`);
  launched.firstServer.stop();

  const { url } = await launched.admitServer();
  await setServer(8, "http://127.0.0.1:9");
  await setServer(7, url);
  await run(3, `vote ${proposal}`);
  assert.deepEqual((await refresh()).relays, [url]);

  for (const { runJob } of [backend, await open(launched.link)]) {
    const job = await runJob({ program: "a.js", files: { "a.js": "print(42)" }, maxPrice: "1", spares: 0 });
    assert.equal(job.text.trim(), "42");
  }

  const program = join(member, "a.js");
  writeFileSync(program, "print(42)");
  await runCommand(member, ["job", "run", program, "--price", "1", "--spares", "0", "--yes"]);
  assert.deepEqual(JSON.parse(readFileSync(join(member, "config.json"), "utf8")).networks.test.relays, [url]);
});

test("refuses a link to a deployment that the launcher signed afterward", async (t) => {
  const { launched, open } = await setUp(t);
  await launched.redeploy({ token: testAddress(9) });

  const { url } = launched.firstServer;
  const { deployment } = JSON.parse(await (await fetch(`${url}/directory.json`)).text());
  await assert.rejects(open(formatLink(url, deployment)), new RegExp(`Join with ${launched.link}`));
});
