import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { encodeErrorResult, type Hex } from "viem";
import { failWith, hangUp, revertWith, rpcError, TOKEN } from "../../testing/fake-chain.ts";
import { DISTRIBUTOR, FakeDistributor, PROPOSED, REWARD } from "../../testing/fake-distributor.ts";
import { distributorAbi } from "./distributor.ts";
import { previewRewardClaim } from "./preview-reward-claim.ts";

const preview = (chain: FakeDistributor, reward = REWARD) =>
  previewRewardClaim(chain.keyClient, { distributor: DISTRIBUTOR, reward });
const refuse = (error: object) =>
  rpcError("execution reverted", 3, encodeErrorResult({ abi: distributorAbi, ...error } as never));

for (const [what, claimed, paid, status, payable, unpaid] of [
  ["the whole amount", 0n, 0n, "payable", 70n, 0n],
  ["what an earlier claim left", 30n, 30n, "payable", 40n, 0n],
  ["what others have left", 0n, 70n, "payable", 30n, 40n],
  ["nothing twice", 70n, 70n, "claimed", 0n, 0n],
  ["nothing after a larger amount", 80n, 80n, "claimed", 0n, 0n],
] as const) {
  test(`a claim would pay ${what}`, async () => {
    const chain = Object.assign(new FakeDistributor(), { claimed });
    chain.state.paid = paid;

    const reward = { ...REWARD, root: REWARD.root.toUpperCase() as Hex };
    assert.deepEqual(await preview(chain, reward), { status, token: TOKEN, claimed, payable, unpaid });
  });
}

test("a list that isn't the active one pays nothing", async () => {
  const chain = new FakeDistributor();
  assert.partialDeepStrictEqual(await preview(chain, PROPOSED), { status: "other-list", payable: 0n });

  chain.propose();
  assert.partialDeepStrictEqual(await preview(chain, PROPOSED), { status: "proposed", payable: 0n });
});

test("a claim that the contract would refuse pays nothing, and says why", async () => {
  const chain = new FakeDistributor();

  for (const [error, status] of [
    [refuse({ errorName: "NotInTheList", args: [REWARD.account, 1n] }), "other-list"],
    [refuse({ errorName: "TotalExceeded", args: [2n, 1n] }), "total-exceeded"],
    [revertWith("blocked"), "transfer-fails"],
    [rpcError("execution reverted", 3, "0x12345678"), "transfer-fails"],
  ] as const) {
    chain.node.simulateContract = failWith(error);
    assert.partialDeepStrictEqual(await preview(chain), { status, payable: 0n, unpaid: 70n });
  }

  chain.node.simulateContract = hangUp;
  await assertCode(preview(chain), "NODE_UNREACHABLE");
});
