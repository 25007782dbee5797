import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { FakeChain, hangUp, PAYER, signPayment } from "../../testing/fake-chain.ts";
import { isReplaced } from "./is-replaced.ts";

const [own, other] = [signPayment(1), signPayment(1, { value: 1n })];
const check = ({ keyClient }: FakeChain) => isReplaced(keyClient, PAYER, 1, [own.hash]);

test("finds the transaction that used a nonce in any block, among those of other nonces and accounts", async () => {
  const [earlier, foreign] = [signPayment(0), signPayment(1, { value: 2n })];
  for (let blockNumber = 1n; blockNumber <= 23n; blockNumber++) {
    for (const winner of [own, other]) {
      const chain = new FakeChain();
      chain.mine(earlier, { blockNumber });
      chain.mine(foreign, { blockNumber, from: testAddress(9) });
      chain.mine(winner, { blockNumber });
      assert.equal(await check(chain), winner === other, `block ${blockNumber}`);
    }
  }
});

test("a recent replacement is found without old state, but an old one can't be told", async () => {
  const chain = new FakeChain();
  const { getTransactionCount = hangUp } = chain.node;
  chain.node.getTransactionCount = (at) => (at.blockNumber < chain.head - 4n ? hangUp() : getTransactionCount(at));
  chain.mine(signPayment(0), { blockNumber: 1n });
  chain.mine(other);
  assert.equal(await check(chain), true);

  chain.head += 10n;
  assert.equal(await check(chain), undefined);
});

test("a block alone proves no replacement, if the endpoint's nonces contradict it", async (t) => {
  const chain = new FakeChain();
  chain.mine(other);
  for (const count of [1, 2]) {
    const read = t.mock.fn(async () => count);
    chain.node.getTransactionCount = read;
    assert.equal(await check(chain), undefined);
    assert.ok(read.mock.callCount() < 10, "the search ends at the first block");
  }
});
