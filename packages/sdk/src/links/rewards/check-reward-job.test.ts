import assert from "node:assert/strict";
import { test } from "node:test";
import { ZERO_HASH } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import type { ChosenOffer } from "../../market/trust/select-offers.ts";
import { failWith, hangUp, rpcError } from "../../testing/fake-chain.ts";
import { DISTRIBUTOR, FakeDistributor } from "../../testing/fake-distributor.ts";
import { checkRewardJob } from "./check-reward-job.ts";

/** Providers 1 to 5 are the distributor's. A shadow has no vote, so it may be anybody. */
function setUp() {
  const chain = new FakeDistributor();
  chain.views.numberOf = ([provider]) => (BigInt(provider) <= 5n ? BigInt(provider) : 0n);

  const check = ({ seats = [1, 2], spare = 3, quorum = 2, contentHash = `0x${"C".padStart(64, "0")}` as Hex } = {}) => {
    const roles = [...seats.map((index) => ["seat", index] as const), ["spare", spare], ["shadow", 9]] as const;
    const chosen = roles.map(([role, index]) => ({ role, offer: { provider: testAddress(index) } }) as ChosenOffer);
    return checkRewardJob(chain.keyClient, {
      distributor: DISTRIBUTOR,
      request: { contentHash, quorum },
      selection: { chosen },
    });
  };
  return { chain, check };
}

test("a job that the distributor would take passes", () => setUp().check());

for (const [what, state, job, message] of [
  ["on another market", { market: testAddress(1) }, {}, /job\. It takes results from another market/],
  ["before the sponsor's agreement", { agreedContent: ZERO_HASH }, { contentHash: ZERO_HASH }, /hasn't agreed/],
  ["with other content", {}, { contentHash: testHash(1) }, /The sponsor agreed on content/],
  ["with a lower quorum", {}, { quorum: 1 }, /at least 2, not 1/],
  ["with too many voters", {}, { seats: [1, 2, 4] }, /allows 3 seats and spares together, not 4/],
  ["with a stranger as its spare", {}, { spare: 6 }, /06 isn't one of its providers/],
] satisfies [string, object, object, RegExp][] as [string, object, object, RegExp][]) {
  test(`a job ${what} is refused before it's paid for`, async () => {
    const { chain, check } = setUp();
    Object.assign(chain.state, state);
    await assert.rejects(check(job), { code: "REWARD_JOB_REFUSED", message });
  });
}

test("nobody from the disputed job's panel may answer an objection", async () => {
  const { chain, check } = setUp();
  chain.views.panelOf = ([jobId]) => [ZERO_HASH, DISTRIBUTOR, jobId === testHash(0x70b) ? 0b11000n : 0n];
  chain.propose();
  await check({ spare: 4 });

  chain.propose({ objector: testAddress(7) });
  await check();
  await assert.rejects(check({ spare: 4 }), { code: "REWARD_JOB_REFUSED", message: /04 was on the panel/ });
});

test("a released distributor takes a panel of any size, but an endpoint's failure doesn't pass for one", async () => {
  const { chain, check } = setUp();
  chain.views.maxVoters = failWith(rpcError("execution reverted", 3, "0x12345678"));
  await check({ seats: [1, 2, 4] });

  chain.views.maxVoters = hangUp;
  await assertCode(check(), "NODE_UNREACHABLE");
});

test("an account isn't a distributor", async () => {
  const { chain, check } = setUp();
  chain.node.getCode = async () => undefined;
  await assertCode(check(), "REWARD_DISTRIBUTOR_MISSING");
});
