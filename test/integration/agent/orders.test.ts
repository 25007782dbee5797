// Orders that real agents keep, on one chain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Hex, type Manifest, shareFile, utf8 } from "@quorate/core/internal";
import {
  getOrderLogs,
  getOrderStake,
  type KeeperEvent,
  keepOrder,
  type OrderProgram,
  type PlacedOrder,
  publishOrderProgram,
  toOrderProgram,
} from "@quorate/sdk/internal/orders";
import { until } from "@quorate/testkit";
import { type Cheat, cheat } from "../../../bench/lib/cheating-keeper.ts";
import { getSquaresPackage, getSumOfSquares } from "../../../bench/lib/order-samples.ts";
import type { TestJob } from "./market.ts";
import { FEE, FUNDS, type Member, patience, type RunningAgent, Site } from "./order-site.ts";

const assertDelivered = (ended: { status: string; result: Hex | undefined }, { input }: PlacedOrder): void =>
  assert.deepEqual([ended.status, ended.result], ["delivered", getSumOfSquares(input)]);

const untilLogged = ({ log }: RunningAgent, holds: (line: Record<string, unknown>) => boolean) =>
  until(() => log.find(holds), { ...patience, what: "a line in the agent's log" });

test("agents keep orders", { timeout: 1_500_000, concurrency: true }, async (t) => {
  await using site = await Site.start();
  const { market, jobOrders } = site;
  const costly = { tokens: { [market.token]: { prices: { base: "2000000" }, bond: { most: "10000000" } } } };
  const keeper = { enabled: true, tokens: { [market.token]: { minFee: String(FEE) } } };
  await market.anvil.rpc("evm_setAutomine", true);
  const members = await Promise.all(Array.from({ length: 17 }, () => site.join()));
  const nextMember = (): Member => members.pop() as Member;
  const publisher = nextMember();
  const silent = await Promise.all([0, 1].map(() => site.join({ funds: 0n, hasBonds: true })));
  const [anna, ben, poor] = await Promise.all([
    site.join({ hasBonds: true }).then((member) => site.startAgent(member)),
    site.join({ hasBonds: true }).then((member) => site.startAgent(member)),
    site.join({ funds: 0n, hasBonds: true }).then((member) => site.startAgent(member)),
  ]);
  const file = shareFile(utf8("a file that jobs share"));
  const { manifest, files } = getSquaresPackage();
  const withShared = (shared: Manifest["shared"]): OrderProgram =>
    toOrderProgram({ manifest: { ...manifest, shared: { ...manifest.shared, ...shared } }, files });
  const sharing = withShared({ "shared.txt": file.shared });
  const launcher = manifest.shared?.[manifest.program] ?? assert.fail("the script has no launcher");
  await publishOrderProgram(publisher.client, { jobOrders, program: sharing });
  for (const { cid, bytes } of file.blocks) await market.relays.putBlock(cid, bytes);
  await market.anvil.rpc("evm_setAutomine", false);
  await market.anvil.rpc("evm_setIntervalMining", 1);

  /** The cheater is listed first, and gets a turn before the honest agents. */
  const cheatOn = async (how: Cheat) => {
    const cheater = nextMember();
    const placed = await site.place(nextMember(), [cheater, anna, ben], { turn: 20, revealWindow: 20 });
    const outcome = await cheat(
      { client: cheater.client, jobOrders, relays: market.relays },
      placed,
      how,
      site.stop.signal,
    );
    const ended = await site.untilEnded(placed);
    assertDelivered(ended, placed);
    return { outcome, ended, gain: (await site.getBalance(cheater)) - FUNDS };
  };

  // The agents bring a one-file script's launcher themselves.
  await assert.rejects(market.relays.getBlock(launcher.cid), { code: "BLOCK_NOT_FOUND" });

  await Promise.all([
    t.test("the first keeper opens and delivers, and the consumer pays the job and the fee", async () => {
      const consumer = nextMember();
      const placed = await site.place(consumer, [anna, ben], { program: sharing });
      const ended = await site.untilEnded(placed);
      assertDelivered(ended, placed);
      assert.deepEqual([ended.keepers, ended.endedBy], [[anna.address], anna.address.toLowerCase()]);
      assert.equal(await site.getBalance(consumer), FUNDS - 2n * 900_000n - 50_000n - FEE);
      await untilLogged(anna, ({ event, orderId }) => event === "order_ended" && orderId === placed.orderId);
      assert.ok((anna.agent.status().keeper?.sent.deliver ?? 0) >= 1);
      const refused = await untilLogged(poor, ({ reasons }) => JSON.stringify(reasons ?? "").includes(placed.orderId));
      assert.match(JSON.stringify(refused.reasons), /ORDER_NOT_LISTED/);
    }),

    t.test("another keeper delivers the job of one that was killed after opening it", async () => {
      const victim = nextMember();
      // Its price keeps it off the panel.
      const kill = await site.spawnAgent(victim, { ...costly, keeper });
      const placed = await site.place(nextMember(), [victim, anna, ben], { turn: 20, revealWindow: 10 });
      await site.untilOpened(placed);
      await kill();
      const ended = await site.untilEnded(placed);
      assertDelivered(ended, placed);
      assert.equal(ended.keepers.length, 1);
      assert.notEqual(ended.endedBy, victim.address.toLowerCase());
      // Half of the fee is for opening, unless a slow machine let the next keeper do that.
      assert.equal(await site.getBalance(victim), FUNDS + (ended.keepers[0] === victim.address ? FEE / 2n : 0n));
    }),

    t.test("a keeper that is killed and restarted finishes its order with one job", async () => {
      const victim = nextMember();
      const kill = await site.spawnAgent(victim, { ...costly, keeper });
      const placed = await site.place(nextMember(), [victim, anna, ben]);
      await site.untilOpened(placed);
      await kill();
      await site.spawnAgent(victim, { ...costly, keeper });
      const ended = await site.untilEnded(placed);
      assertDelivered(ended, placed);
      assert.deepEqual([ended.keepers, await site.getBalance(victim)], [[victim.address], FUNDS + FEE]);
    }),

    t.test("a keeper can't swap the input", async () => {
      const { outcome, gain } = await cheatOn("input");
      assert.match(outcome, /ContentMismatch|too late/);
      assert.equal(gain, 0n);
    }),

    t.test("a keeper that spoils the keys pays for its job, and the next one delivers", async () => {
      const { outcome, ended, gain } = await cheatOn("keys");
      assert.deepEqual([ended.keepers.length, gain], outcome === "opened" ? [2, -2n * 90_000n - 50_000n] : [1, 0n]);
    }),

    t.test("a keeper can't forge or withhold the result", async () => {
      const { outcome, gain } = await cheatOn("result");
      assert.match(outcome, /ResultMismatch|too late/);
      assert.ok(gain <= FEE / 2n);
    }),

    t.test("a failing program ends its order", async () => {
      const placed = await site.place(nextMember(), [ben, anna], { count: 0 });
      const { status, keepers } = await site.untilEnded(placed);
      assert.deepEqual([status, keepers], ["program-failed", [ben.address]]);
    }),

    t.test("an agent without a stake logs the command that funds it, and then keeps the order", async () => {
      const consumer = nextMember();
      const placed = await site.place(consumer, [poor, ben]);
      const { fix } = await untilLogged(
        poor,
        ({ event, orderId }) => event === "keeper_lacks_stake" && orderId === placed.orderId,
      );
      assert.equal(fix, `quorate order deposit 2.05 --for ${poor.address} --token ${placed.order.terms.token}`);
      const { keeper: funds } = await (await site.createCli(poor))("provider", "status");
      const [{ balance: none, missing, orders: count }] = funds as [
        { balance: string; missing: string; orders: number },
      ];
      assert.deepEqual([none, missing, count >= 1], ["0", "9000000", true]);
      const cli = await site.createCli(consumer);
      const { balance } = await cli(...String(fix).split(" ").slice(1));
      assert.equal(balance, String(getOrderStake(placed.order.terms)));
      assert.deepEqual((await site.untilEnded(placed)).keepers, [poor.address]);
      const shown = await cli("order", "show", placed.orderId);
      assert.deepEqual([shown.status, shown.result], ["delivered", getSumOfSquares(placed.input)]);
      const { orders } = await cli("order", "list", "--consumer", consumer.address);
      assert.deepEqual(
        (orders as PlacedOrder[]).map(({ orderId }) => orderId),
        [placed.orderId],
      );
    }),
  ]);

  await t.test("a keeper uploads a shared file that the relay lost, and a reorg of its job costs nothing", async () => {
    await site.wipeRelay();
    await assert.rejects(market.relays.getBlock(file.shared.cid), { code: "BLOCK_NOT_FOUND" });
    const [consumer, before] = [nextMember(), await site.getBalance(anna)];
    // The other provider has no copy of the file.
    const placed = await site.place(consumer, [anna, poor], { program: sharing });
    await site.untilOpened(placed);
    const logs = await getOrderLogs(consumer.client, { jobOrders, ...placed });
    const openedIn = logs.find(({ eventName }) => eventName === "OrderOpened")?.blockNumber as number;
    await market.anvil.rpc("evm_setIntervalMining", 0);
    const head = Number(await market.anvil.public.getBlockNumber({ cacheTime: 0 }));
    await market.anvil.rpc("anvil_reorg", head - openedIn + 1, []);
    assert.equal((await site.getState(placed)).status, "waiting");
    await market.anvil.rpc("evm_setIntervalMining", 1);
    const ended = await site.untilEnded(placed);
    assertDelivered(ended, placed);
    assert.deepEqual(ended.keepers, [anna.address]);
    assert.equal(await site.getBalance(anna), before + FEE);
    assert.equal(await site.getBalance(consumer), FUNDS - 2n * 900_000n - 50_000n - FEE);
  });

  /** Opens an order's job with providers that never vote, and goes on keeping it. */
  const openWithSilentPanel = async () => {
    const own = nextMember();
    const placed = await site.place(own, [own, ...silent]);
    const steps: string[] = [];
    const onEvent = (event: KeeperEvent): void => void (event.type === "sent" && steps.push(event.step));
    const options = { signal: site.stop.signal, eager: true, onEvent };
    const ended = keepOrder({ client: own.client, jobOrders, relays: market.relays }, placed, options);
    const filter = { abi: jobMarketAbi, eventName: "JobAnnounced", fromBlock: BigInt(placed.blockNumber) } as const;
    const announced = await until(async () => (await market.anvil.public.getContractEvents(filter))[0], patience);
    for (const { account } of silent) await market.offerByHand(announced.args as TestJob, { account, agent: account });
    await site.untilOpened(placed);
    return { steps, ended };
  };

  await t.test("expired orders are refunded, even if their providers are gone or no agent wants them", async () => {
    const abandoned = await openWithSilentPanel();
    const consumer = nextMember();
    const lost = shareFile(utf8("nobody has this")).shared;
    const program = withShared({ "lost.txt": lost });
    await publishOrderProgram(consumer.client, { jobOrders, program });
    const kept = await site.place(consumer, [anna, ben], { program });
    // No agent works for nothing.
    const ignored = await site.place(consumer, [anna, ben], { keeperFee: 0n });
    await until(() => anna.agent.status().keeper?.failures.ORDER_PROGRAM_UNAVAILABLE, patience);
    await market.anvil.rpc("evm_increaseTime", 90_000);
    const { status, keepers } = await site.untilEnded(kept);
    assert.deepEqual([status, keepers, (await site.getState(ignored)).status], ["expired", [], "waiting"]);
    assert.equal((await abandoned.ended).status, "expired");
    assert.deepEqual(abandoned.steps, ["announce", "open", "settle", "fail"]);
    const cli = await site.createCli(consumer);
    assert.equal((await cli("order", "keep", ignored.orderId)).status, "expired");
    assert.equal((await cli("order", "withdraw", "all")).amount, String(FUNDS - FEE / 2n));
    assert.equal(await site.getBalance(consumer), 0n);
  });
});
