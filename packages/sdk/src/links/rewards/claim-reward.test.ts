import assert from "node:assert/strict";
import { it } from "node:test";
import { ZERO_HASH } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { type Address, encodeEventTopics, erc20Abi, getAddress, type Log, numberToHex } from "viem";
import { hangUp, revertWith, rpcError, TOKEN } from "../../testing/fake-chain.ts";
import { DISTRIBUTOR, FakeDistributor, PROPOSED, REWARD } from "../../testing/fake-distributor.ts";
import { claimReward, sumPayments } from "./claim-reward.ts";

it("counts only the token's own transfers from the distributor to the account as paid", () => {
  const [distributor, token, account, other] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
  const transfer = (address: Address, from: Address, to: Address, value: number) => ({
    address,
    topics: encodeEventTopics({ abi: erc20Abi, eventName: "Transfer", args: { from, to } }),
    data: numberToHex(value, { size: 32 }),
  });
  const logs = [
    transfer(token, distributor, account, 1),
    transfer(distributor, distributor, account, 10),
    transfer(token, other, account, 100),
    transfer(token, distributor, other, 1_000),
  ] as Log[];

  const reward = { account, amount: 5n, proof: [], root: ZERO_HASH };
  assert.equal(sumPayments(logs, { distributor, token, reward }), 1n);
});

const CLAIM = ["claim", getAddress(REWARD.account), PROPOSED.amount, PROPOSED.proof];

function setUp() {
  const chain = new FakeDistributor();
  chain.propose();

  const claim = (concludes = true, client = chain.keyClient) =>
    claimReward(client, { distributor: DISTRIBUTOR, token: TOKEN, reward: PROPOSED, concludes });
  return { chain, claim };
}

it("concludes a proposal only on request, and only if nobody has", async () => {
  const [plain, due, active] = [setUp(), setUp(), setUp()];
  active.chain.state.root = PROPOSED.root;
  assert.deepEqual([await plain.claim(false), await due.claim(), await active.claim()], [0n, 0n, 0n]);

  assert.deepEqual(
    [plain, due, active].map(({ chain }) => chain.listSent()),
    [[CLAIM], [["conclude"], CLAIM], [CLAIM]],
  );
});

it("sends nothing if the proposal was replaced, or has got an objection", async () => {
  for (const proposal of [{ root: testHash(1) }, { objector: testAddress(7) }]) {
    const { chain, claim } = setUp();
    chain.propose(proposal);

    await assertCode(claim(), "REWARD_JOB_REFUSED");
    assert.deepEqual(chain.sent, []);
  }
});

it("goes on after a failed conclusion only if another member was faster", async (t) => {
  for (const isOvertaken of [true, false]) {
    const { chain, claim } = setUp();
    t.mock.method(
      chain.node,
      "call",
      () => {
        if (isOvertaken) chain.state.root = PROPOSED.root;
        throw revertWith("Send your key to example.com");
      },
      { times: 1 },
    );

    if (isOvertaken) await claim();
    else await assert.rejects(claim(), { code: "TRANSACTION_REVERTED", message: "The contract refused the call." });
    assert.deepEqual(chain.listSent(), isOvertaken ? [CLAIM] : []);
  }
});

it("doesn't ask a wallet again that has declined, or blame the contract for an endpoint", async (t) => {
  const { chain, claim } = setUp();
  const send = t.mock.fn(() => {
    chain.state.root = PROPOSED.root;
    throw rpcError("User rejected the request.", 4_001);
  });
  chain.wallet.eth_sendTransaction = send;

  await assertCode(claim(true, chain.walletClient), "WALLET_REFUSED");
  assert.equal(send.mock.callCount(), 1);

  chain.node.call = hangUp;
  await assertCode(claim(), "NODE_UNREACHABLE");
});
