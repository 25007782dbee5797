import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { keepOrder, type PlacedOrder } from "@quorate/sdk/orders";
import { until } from "@quorate/testkit";
import { numberToHex, parseGwei } from "viem";
import { patience, Site } from "./order-site.ts";

test("keepers deliver a declined order once gas has fallen", async () => {
  await using site = await Site.start();
  const { anvil, token } = site.market;
  const setBaseFee = async (gwei: string): Promise<void> => {
    await anvil.rpc("anvil_setNextBlockBaseFeePerGas", numberToHex(parseGwei(gwei)));
    await anvil.mine();
  };
  await anvil.rpc("evm_setIntervalMining", 0);
  await anvil.rpc("evm_setAutomine", true);
  const [consumer, own] = [await site.join(), await site.join()];
  const members = [await site.join({ hasBonds: true }), await site.join({ hasBonds: true })];

  await setBaseFee("100");
  const tokens = { [token]: { prices: { base: "100000" }, bond: { most: "10000000" }, coinRate: "1000000000" } };
  const agents = await Promise.all(members.map((each) => site.startAgent(each, { tokens, keeper: { enabled: true } })));
  const fair = await site.place(consumer, members, { keeperFee: 1_500_000n });
  const isDeclined = ({ orderId }: PlacedOrder): boolean =>
    agents.every(({ log }) => log.some((line) => line.event === "order_declined" && line.orderId === orderId));
  await until(() => isDeclined(fair), patience);

  await setBaseFee("0.01");
  await anvil.rpc("evm_setIntervalMining", 1);

  // The SDK's keeper changes its mind too. Its request shows the agents the new price.
  let reason: string | undefined = "gas is expensive";
  const byHand = await site.place(consumer, [own, ...members]);
  const { status } = await keepOrder(site.toKeeper(own), byHand, {
    signal: site.stop.signal,
    decline: () => reason,
    onError: (error) => {
      if (isQuorateError(error, "ORDER_DECLINED")) reason = undefined;
    },
  });
  assert.deepEqual([status, reason], ["delivered", undefined]);

  await anvil.rpc("evm_increaseTime", 30);
  assert.equal((await site.untilEnded(fair)).status, "delivered");
});
