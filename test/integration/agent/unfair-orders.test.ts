import assert from "node:assert/strict";
import { test } from "node:test";
import { depositOrderFunds, placeOrder } from "@quorate/sdk/orders";
import { until } from "@quorate/testkit";
import { type Hex, type Log, pad } from "viem";
import { setUpStage, UNFAIR_KINDS, withholdResult } from "../../../bench/lib/unfair-orders.ts";
import { FUNDS, patience, Site } from "./order-site.ts";

const READS = ["getTransactionReceipt", "waitForTransactionReceipt"] as const;

test("orders survive one bad party", { timeout: 1_500_000, concurrency: 3 }, async (t) => {
  await using site = await Site.start();
  const stage = await setUpStage(site);
  const { previous, market } = site;
  const { token } = market;

  await Promise.all(
    Object.entries(UNFAIR_KINDS).map(([kind, play]) =>
      t.test(kind, async () => assert.deepEqual(await play(stage), { isBlocked: false, isFrozen: false })),
    ),
  );

  await t.test("placeOrder finds its own order among the logs of a bundle", async () => {
    const [own, stranger] = await Promise.all([site.join(), site.join()]);
    const terms = { keeperFee: 0n };
    const theirs = await site.place(stranger, stage.honest, terms);
    const otherInput = await site.place(own, stage.honest, { ...terms, count: 11 });
    const call = {
      programId: theirs.order.programId,
      terms: theirs.order.terms,
      input: theirs.input,
      jobOrders: site.jobOrders,
    };
    await depositOrderFunds(own.client, { jobOrders: previous.jobOrders, token, amount: FUNDS });
    const otherContract = await placeOrder(own.client, { ...call, jobOrders: previous.jobOrders });

    const foreign = [theirs, otherInput, otherContract].flatMap(({ receipt }) => receipt.logs);
    const bundle = (getLogs: (own: Log[]) => Log[]) => {
      const rewrite = (method: (typeof READS)[number]) => async (parameters: { hash: Hex }) => {
        const receipt = await own.client.public[method](parameters);
        return { ...receipt, logs: getLogs(receipt.logs) };
      };
      const methods = READS.map((name) => [name, rewrite(name)]);
      return { ...own.client, public: { ...own.client.public, ...Object.fromEntries(methods) } };
    };

    const { order } = await placeOrder(
      bundle((logs) => [...foreign, ...logs]),
      call,
    );
    assert.deepEqual(order, { ...theirs.order, consumer: own.address, nonce: 1n });
    await assert.rejects(
      placeOrder(
        bundle(() => foreign),
        call,
      ),
      { code: "TRANSACTION_REVERTED" },
    );
  });

  await t.test("a deposit only goes to the contract that its consumer uses", async () => {
    const address = pad("0xc0de", { size: 20 });
    // Answers every call with the previous contract's address.
    await market.anvil.test.setCode({ address, bytecode: `0x73${previous.jobOrders.slice(2)}5f5260205ff3` });
    const cli = await site.createCli(await site.join());

    assert.match(JSON.stringify(await cli("order", "deposit", "1", "--for", address)), /Add --previous/);
    assert.equal((await cli("order", "deposit", "1", "--for", address, "--previous")).balance, "1000000");
  });

  await t.test("an agent serves version 1 too, and counts a withheld stake until it's back", async () => {
    // Without bond money, it stays off the panel.
    const policy = { keeper: { enabled: true, tokens: { [token]: { maxDailyLoss: "1000000" } } } };
    const keeper = await site.startAgent(await previous.join(), policy);
    const consumer = await previous.join();
    const accomplices = await Promise.all([0, 1].map(() => previous.join({ hasBonds: true })));
    const getStatus = () => keeper.agent.status().keeper ?? assert.fail("it keeps no orders");
    const untilAtRisk = (amount: bigint) => until(() => Object.values(getStatus().atRisk)[0] === amount, patience);

    const fair = await previous.place(consumer, [keeper, ...stage.honest]);
    assert.equal((await previous.untilEnded(fair)).status, "delivered");
    await untilAtRisk(0n);

    const hostage = await previous.place(consumer, [keeper, ...accomplices]);
    await withholdResult(previous, hostage, accomplices);
    await untilAtRisk(1_850_000n);
    assert.deepEqual(Object.values(getStatus().staked ?? {}), ["1850000"]);

    await previous.place(consumer, [keeper, ...accomplices]);
    await until(() => getStatus().failures.KEEPER_LOSS_LIMIT, patience);

    // The keeper tries to deliver a few times, turns apart, before it gives up.
    await until(async () => {
      await market.anvil.rpc("evm_increaseTime", 10_000);
      return (await previous.getState(hostage)).status === "undelivered";
    }, patience);
    await untilAtRisk(0n);
  });
});
