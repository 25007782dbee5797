import assert from "node:assert/strict";
import { test } from "node:test";
import { ZERO_HASH } from "@quorate/core/internal";
import { assertCode, testAddress } from "@quorate/testkit";
import { DISTRIBUTOR, FakeDistributor, PROPOSED, REWARD } from "../../testing/fake-distributor.ts";
import { isProposalDue, readDistributor } from "./read-distributor.ts";

const read = (chain: FakeDistributor) => readDistributor(chain.keyClient, DISTRIBUTOR);

test("an empty root or proposal is none", async () => {
  const chain = new FakeDistributor();
  const state = await read(chain);
  assert.deepEqual([state.root, state.proposal, isProposalDue(state)], [REWARD.root, undefined, false]);

  chain.state.root = ZERO_HASH;
  chain.propose();
  const { root, proposal } = await read(chain);
  assert.deepEqual(
    [root, proposal],
    [undefined, { root: PROPOSED.root, total: 110n, countsFrom: chain.timestamp, decideBy: undefined }],
  );
});

test("a proposal is due from its time on, unless an objection is open", async () => {
  const chain = new FakeDistributor();

  for (const [proposal, isDue] of [
    [{}, true],
    [{ secondsLeft: 1 }, false],
    [{ objector: testAddress(7) }, false],
  ] as const) {
    chain.propose(proposal);
    assert.equal(isProposalDue(await read(chain)), isDue);
  }
});

test("a distributor of another market, or a contract without its functions, isn't read", async () => {
  const [foreign, partial] = [new FakeDistributor(), new FakeDistributor()];
  foreign.state.market = testAddress(1);
  delete partial.views.sponsor;

  for (const chain of [foreign, partial]) await assertCode(read(chain), "REWARD_DISTRIBUTOR_MISSING");
});
