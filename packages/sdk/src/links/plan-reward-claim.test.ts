import assert from "node:assert/strict";
import { test } from "node:test";
import { DISTRIBUTOR, FakeDistributor, PROPOSED, REWARD } from "../testing/fake-distributor.ts";
import type { RewardAnnouncement } from "../verify/parse/reward-announcement.ts";
import { type LinkedRewards, planRewardClaim } from "./plan-reward-claim.ts";
import { readDistributor } from "./rewards/read-distributor.ts";

type Case = LinkedRewards & { readonly secondsLeft?: number; readonly claimed?: bigint; readonly paid?: bigint };

for (const [what, changes, expected] of [
  ["a due proposal that pays more", { claimed: 30n }, [true, 50n, 0n]],
  ["a due proposal for a newcomer", { active: undefined }, [true, 80n, 0n]],
  ["what others have left of a due proposal", { paid: 90n }, [true, 20n, 60n]],
  ["the active list before the proposal is due", { secondsLeft: 1 }, [false, 70n, 0n]],
  ["the active list if the link lacks the proposed one", { proposed: undefined }, [false, 70n, 0n]],
  ["the active list if the proposal pays the same", { proposed: { ...PROPOSED, amount: 70n } }, [false, 70n, 0n]],
  ["the active list if the proposal has nothing left to pay", { claimed: 80n }, [false, 0n, 0n]],
  ["nothing for an account in neither list", { active: undefined, proposed: undefined }, undefined],
  ["nothing for an amount of zero", { active: { ...REWARD, amount: 0n }, proposed: undefined }, undefined],
] as [string, Case, unknown][]) {
  test(`a link offers ${what}`, async () => {
    const { secondsLeft = 0, claimed = 0n, paid = 0n, ...rewards } = changes;
    const chain = Object.assign(new FakeDistributor(), { claimed });
    chain.state.paid = paid;
    chain.propose({ secondsLeft });

    const announcement = { distributor: DISTRIBUTOR } as RewardAnnouncement;
    const opened = { announcement, contract: await readDistributor(chain.keyClient, DISTRIBUTOR) };
    const plan = await planRewardClaim(chain.keyClient, opened, { active: REWARD, proposed: PROPOSED, ...rewards });

    assert.deepEqual(plan && [plan.concludes, plan.preview.payable, plan.preview.unpaid], expected);
    assert.equal(plan?.reward, plan && (plan.concludes ? PROPOSED : REWARD));
  });
}
