// The installed package with a public chain's defaults, in real time. QUORATE_TEST_PRESET names another chain.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { chainOf } from "@quorate/chain";
import { until } from "@quorate/testkit";
import { type Hex, hexToString, numberToHex, parseUnits } from "viem";
import { devKeys } from "../../integration/chain/anvil.ts";
import { deployConsumer } from "../support/consumer.ts";
import { backdateDraw, ROUND } from "./beacon.ts";
import { launchMarket, type Member, TIMEOUT_MS } from "./market.ts";

const name = process.env.QUORATE_TEST_PRESET ?? "optimism-sepolia";
const preset = chainOf(name) ?? assert.fail(`There's no preset "${name}".`);

const FILES = {
  "answer.js": "export default () => 6 * 7;",
  "square.js": "print(Number(process.argv.at(-1)) ** 2);",
  "double.js":
    'import { readInput, writeResult } from "./quorate-abi.js";\n' +
    'writeResult("uint256", [2n * readInput("uint256")[0]]);',
  "deposits.js": 'import { readFileSync } from "node:fs"; print(readFileSync("deposits.csv", "utf8"));',
  "numbers.csv": "n\n2\n3\n4\n5\n",
  "names.csv": "name\nAda\nBen\nCleo\nDev\nEva\n",
};

/** Runs a command that must neither warn nor compute a result in the providers' place. */
async function runCleanly(member: Member, line: string) {
  const finished = await member.run(line);
  assert.doesNotMatch(finished.log, /^! |Warning|computing (it|them) here/im);
  return finished;
}

async function fundStakes(keeper: Member) {
  const { log } = await keeper.run("provider status");
  const agent = /order deposit .*--for (0x\w{40})/.exec(log)?.[1] ?? assert.fail(log);
  await runCleanly(keeper, `order deposit 20 --for ${agent}`);
}

test(`a market of three providers on ${preset.title}`, { concurrency: true }, async (t) => {
  const market = await launchMarket(t, preset, ["job", "batch", "draw", "order"]);
  const { folder, chain, contracts, requesters } = market;
  const providers = market.providers.map(({ address }) => address);
  for (const [file, content] of Object.entries(FILES)) writeFileSync(join(folder, file), content);

  const job = t.test("a provider delivers a job's result after finality", async () => {
    const { stdout, stderr } = await runCleanly(requesters.job, "job run answer.js --price 1 --yes --json");

    const { bytes, from, recomputed, verified } = JSON.parse(stdout);
    assert.deepEqual([hexToString(bytes).trim(), recomputed, verified], ["42", false, true]);
    assert.ok(providers.some((provider) => provider.toLowerCase() === from.toLowerCase()));
    assert.equal(stderr.match(/settled: accepted/g)?.length, 1);
    assert.match(stderr, /about \d+ s per transaction/);
  });

  const batch = t.test("a batch of two jobs gives every task's result", async () => {
    const line = "job map square.js --each numbers.csv --arg {n} --per-job 2 --price 1 --out squares --yes";
    await runCleanly(requesters.batch, line);

    const table = readFileSync(join(folder, "squares", "results.csv"), "utf8");
    assert.deepEqual(table.trim().split("\r\n"), ["n,result", "2,4", "3,9", "4,16", "5,25"]);
  });

  const draw = t.test("drand decides a draw, no spare is awaited, and a stranger accepts its certificate", async () => {
    // Waiting this long for a spare would outlast the command's timeout.
    const line = "job run draw --data names.csv --set winners=2 --announce Tickets --price 1 --wait 50m --yes --json";
    const locking = requesters.draw.start(line);
    await locking.waitFor(/waiting for drand quicknet, about \d+ more minutes/);
    assert.doesNotMatch((await locking.stop()).log, /^! /m);
    await backdateDraw(chain.anvil);

    const { jobId, recomputed } = JSON.parse((await runCleanly(requesters.draw, line)).stdout);
    assert.equal(recomputed, false);

    await runCleanly(requesters.draw, `job certify ${jobId} --show everything --out draw.json`);
    const rpc = (await chain.addEndpoints()).join(" ");
    const check = `--home stranger check draw.json --again --market ${contracts.market} --rpc ${rpc}`;
    const { stdout } = await runCleanly(requesters.draw, check);
    assert.match(stdout, new RegExp(`round ${ROUND.round} of drand quicknet`));
  });

  const order = t.test("a keeper delivers a contract's order", async () => {
    const owner = requesters.order;
    const consumer = await deployConsumer({
      rpc: chain.anvil.url,
      privateKey: devKeys[1] as Hex,
      jobOrders: contracts.jobOrders,
      token: chain.token.address,
      providers: market.keepers.map(({ address }) => address),
      maxPrice: parseUnits("1", chain.token.decimals),
    });
    const [published] = await Promise.all([
      runCleanly(owner, "order publish double.js"),
      runCleanly(owner, `order deposit 20 --for ${consumer.address}`),
      ...market.keepers.map(fundStakes),
    ]);

    const orderId = await consumer.place(published.stdout.trim() as Hex, numberToHex(21, { size: 32 }));
    await until(async () => (await consumer.getResult(orderId)) !== undefined, {
      timeoutMs: TIMEOUT_MS,
      everyMs: 1_000,
    });
    assert.equal(await consumer.getResult(orderId), numberToHex(42, { size: 32 }));
    assert.match((await runCleanly(owner, "order list")).stdout, new RegExp(orderId.slice(0, 10)));
  });

  const origin = t.test("an origin is read from an endpoint that refuses wide ranges with HTTP 413", async () => {
    // The providers' deposits are final by then.
    await job;
    const [narrow] = await chain.addEndpoints();
    await requesters.job.run(`network add test --rpc ${narrow} --agreement 1`);

    const event = "Deposited(address indexed token, address indexed account, address payer, uint96 amount)";
    const source = { chainId: preset.chainId, contract: contracts.market, event, fromBlock: 0 };
    const recipe = { version: 1, kind: "events", file: "deposits.csv", ...source };
    writeFileSync(join(folder, "recipe.json"), JSON.stringify(recipe));

    const { stdout } = await requesters.job.run("job preview deposits.js --origin recipe.json");
    for (const provider of providers) assert.match(stdout, new RegExp(provider, "i"));
  });

  await Promise.all([job, batch, draw, order, origin]);
  await t.test("no agent logged an error", () => {
    const lines = market.agents.flatMap((agent) => agent.log().split("\n"));
    assert.deepEqual(
      lines.filter((line) => line.includes('"level":"error"')),
      [],
    );
  });
});
