import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testHash } from "@quorate/testkit";
import { parseGwei } from "viem";
import { CALL, FakeChain, PAYER, payerKey, signPayment } from "../../testing/fake-chain.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { bumpFee, bumpFeeInWallet } from "./bump-fee.ts";
import { limitFees } from "./fee-limit.ts";
import { withNonceLock } from "./nonce-lock.ts";

test("a fee may reach the limit, but not exceed it, with or without a base fee", async () => {
  const client = { ...new FakeChain().keyClient, maxFeePerGas: 100n };
  for (const fees of [{ gasPrice: 100n }, { maxFeePerGas: 100n, maxPriorityFeePerGas: 1n }]) {
    const planned = { gas: 1n, ...fees };
    assert.deepEqual(limitFees(client, planned), planned);
    await assertCode(() => limitFees({ ...client, maxFeePerGas: 99n }, planned), "FEE_ABOVE_LIMIT");
  }
});

test("a chain has its own limit and range of tips, and an unknown one the defaults", async () => {
  const getTip = (chainId: number, baseFee: string, tip: string): bigint => {
    const planned = {
      gas: 1n,
      maxFeePerGas: parseGwei(baseFee) + parseGwei(tip),
      maxPriorityFeePerGas: parseGwei(tip),
    };
    return limitFees({ chainId } as MarketClient, planned).maxPriorityFeePerGas / parseGwei("1");
  };
  assert.deepEqual([getTip(137, "300", "1"), getTip(137, "1", "500"), getTip(424_242, "1", "500")], [25n, 100n, 2n]);
  await assertCode(() => getTip(424_242, "200", "1"), "FEE_ABOVE_LIMIT");
});

const legacy = { maxFeePerGas: undefined, maxPriorityFeePerGas: undefined, gasPrice: 1n };
const generous = { maxFeePerGas: parseGwei("3"), maxPriorityFeePerGas: parseGwei("2") };

for (const [claim, fees, rates, expected] of [
  ["that pays the going rate stays", {}, {}, "enough"],
  ["whose maximum is too low is replaced", { maxFeePerGas: 109n }, {}, "sent"],
  ["whose tip is too low is replaced", { maxPriorityFeePerGas: 9n }, {}, "sent"],
  [
    "follows a modest tip above the base fee",
    { maxFeePerGas: 900n, maxPriorityFeePerGas: 100n },
    { tip: 200n },
    "sent",
  ],
  [
    "follows a high tip below the base fee",
    { ...generous, maxFeePerGas: parseGwei("30") },
    { baseFee: parseGwei("9"), tip: parseGwei("5") },
    "sent",
  ],
  ["doesn't follow an excessive tip", generous, { tip: parseGwei("50") }, "enough"],
  ["isn't raised above the limit", {}, { baseFee: parseGwei("201") }, "too expensive"],
  ["stays on a chain without a base fee", { maxPriorityFeePerGas: 1n }, { baseFee: null }, "enough"],
  ["with a plain gas price stays", legacy, {}, "enough"],
] as const) {
  test(`a pending transaction ${claim}`, async () => {
    const { keyClient, sent } = Object.assign(new FakeChain(), rates) as FakeChain;
    const outgoing = { nonce: 7, versions: [signPayment(7, fees).raw], signedAt: 0 };
    const outcome = await withNonceLock(keyClient, PAYER, (lock) => bumpFee(keyClient, payerKey, lock, outgoing, {}));

    assert.equal(outcome, expected);
    assert.deepEqual(
      sent.map(({ nonce, input }) => [nonce, input]),
      expected === "sent" ? [[7, CALL.data]] : [],
    );
  });
}

test("a wallet is asked to speed up only a transaction that is known, pending and underpriced", async () => {
  const chain = new FakeChain();
  const { wallet: _, ...readOnly } = chain.walletClient;
  const mined = chain.mine(signPayment(0, { maxFeePerGas: 50n }));
  const [cheap, fair] = [chain.add(signPayment(1, { maxFeePerGas: 50n })), chain.add(signPayment(2))];

  for (const hash of [testHash(9), mined.hash, fair.hash])
    assert.equal(await bumpFeeInWallet(chain.walletClient, hash), undefined);
  assert.equal(await bumpFeeInWallet(readOnly, cheap.hash), undefined);

  const hash = await bumpFeeInWallet(chain.walletClient, cheap.hash);
  assert.partialDeepStrictEqual(chain.sent, [{ hash, nonce: 1 }]);
});
