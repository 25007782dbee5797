import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Address, JobStatus, silentLogger, Verdict } from "@quorate/core/internal";
import { fakeClock, testAddress, testHash } from "@quorate/testkit";
import { buildPolicy } from "../../testing/ports.ts";
import { TestAgent } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import { getPanelRule, judgeOfferedPanel } from "../planning/judge-panel.ts";
import { isExposed } from "./exposure.ts";
import { listKnownAccounts } from "./known-accounts.ts";
import { ProvenNewcomers } from "./proven-newcomers.ts";

const policy = buildPolicy({ panel: { known: [{ organization: "Founder", providers: [testAddress(1)] }] } });

describe("proven newcomers", () => {
  it("are looked up for known requesters only, a few at a time, and count only for them", async () => {
    const [member, stranger] = [testAddress(2), testAddress(3)];
    const references = [1, 2, 3].map((block) => ({ jobId: testHash(block), openedIn: block, settledIn: block }));
    const claims = [10, 11, 12, 13, 14].map((index) => ({ provider: testAddress(index), references }));
    const checked: Address[] = [];
    const clock = fakeClock();
    const newcomers = new ProvenNewcomers({
      known: listKnownAccounts({ provider: testAddress(4), policy, members: [member] }, "others"),
      listClaims: async () => claims,
      verify: async ({ provider }) => {
        checked.push(provider);
        return provider === testAddress(14);
      },
      clock,
      logger: silentLogger,
    });

    await newcomers.refresh(stranger);
    assert.equal(checked.length, 0);

    await newcomers.refresh(member);
    await newcomers.refresh(member);
    assert.deepEqual([checked.length, newcomers.list(member)], [4, []]);

    clock.advance(600_000);
    await newcomers.refresh(member);
    assert.deepEqual([checked.length, newcomers.list(member), newcomers.list(stranger)], [5, [testAddress(14)], []]);
  });

  it("are judged again after an hour, although their claim is the same", async () => {
    const [member, provider] = [testAddress(2), testAddress(10)];
    const references = [1, 2, 3].map((block) => ({ jobId: testHash(block), openedIn: block, settledIn: block }));
    const verdicts = [false, true, false];
    const clock = fakeClock();
    const newcomers = new ProvenNewcomers({
      known: listKnownAccounts({ provider: testAddress(4), policy, members: [member] }, "others"),
      listClaims: async () => [{ provider, references }],
      verify: async () => verdicts.shift() === true,
      clock,
      logger: silentLogger,
    });

    for (const expected of [[], [provider], []]) {
      await newcomers.refresh(member);
      assert.deepEqual(newcomers.list(member), expected);
      clock.advance(3_600_000);
    }
  });
});

describe("an offer that counts newcomers as known", () => {
  function offer(subject: TestAgent, isWidened: boolean, lifetime: number): void {
    const { world } = subject;
    const entry = world.offerFixed();
    assert.ok(entry.kind === "offer-fixed");

    const panelRule = getPanelRule(policy, isWidened ? world.places.map(({ provider }) => provider) : []);
    subject.record({ ...entry, offer: { ...entry.offer, expiry: world.now + lifetime, panelRule } });
  }

  it("holds until it expires, through a stricter renewal and a restart", () => {
    const subject = new TestAgent(new World());
    const { jobId, terms, now } = subject.world;
    offer(subject, true, 100);
    offer(subject, false, 200);
    subject.restart();

    const job = subject.state.jobs.get(jobId) ?? assert.fail();
    const staysAt = (openedAt: number): boolean => judgeOfferedPanel(policy, job, { terms, openedAt }, 0).stays;
    assert.deepEqual([staysAt(now + 100), staysAt(now + 101)], [true, false]);
  });

  it("binds the agent although its policy is stricter, whatever an earlier offer said", () => {
    const { terms, places } = new World();
    const widened = {
      expiry: 9,
      panelRule: getPanelRule(
        policy,
        places.map(({ provider }) => provider),
      ),
    };
    const strict = { expiry: 9, panelRule: getPanelRule(policy) };
    const stays = (job: Parameters<typeof judgeOfferedPanel>[1]): boolean =>
      judgeOfferedPanel(policy, job, { terms, openedAt: 0 }, 0).stays;

    assert.equal(stays({ offer: widened, previousOffer: strict }), true);
    assert.equal(
      stays({ offer: { expiry: 9 }, previousOffer: { expiry: 9 } }),
      false,
      "without a rule, the policy decides",
    );
  });

  it("exposes no bond beside its own job, after its expiry, or if the job doesn't rely on newcomers", () => {
    const exposed = (
      play: (subject: TestAgent) => void,
      { isWidened = true, current = policy, provider = new World().settings.provider, except = testHash(1) } = {},
    ): boolean => {
      const subject = new TestAgent(new World());
      offer(subject, isWidened, 100);
      play(subject);
      return isExposed(subject.state, current, provider, except);
    };
    const wait = (seconds: number) => (subject: TestAgent) => subject.mine([], subject.world.now + seconds);
    const open = (subject: TestAgent) => subject.mine([subject.world.opened()]);
    const settle = (verdict: Verdict) => (subject: TestAgent) => {
      open(subject);
      subject.mine([{ eventName: "JobSettled", args: { status: JobStatus.Accepted, results: [{ verdict }] } }]);
    };
    const knowsOne = buildPolicy({
      panel: { known: [{ organization: "A", providers: [new World().places[1]?.provider] }] },
    });

    assert.deepEqual([exposed(wait(100)), exposed(wait(101))], [true, false]);
    assert.deepEqual([exposed(settle(Verdict.Fault)), exposed(settle(Verdict.Aligned))], [true, false]);
    for (const changes of [
      { except: new World().jobId },
      { isWidened: false },
      { current: knowsOne },
      { provider: testAddress(9) },
    ])
      assert.equal(exposed(open, changes), false, Object.keys(changes)[0]);
  });

  it("rules out a second one while it's live, or its job is open", () => {
    for (const isOpened of [false, true]) {
      const subject = new TestAgent(new World());
      const { world } = subject;
      const exposed = (): boolean => isExposed(subject.state, policy, world.settings.provider, testHash(1));

      offer(subject, true, 100);
      subject.mine(isOpened ? [world.opened()] : []);
      assert.equal(exposed(), true);

      subject.mine([], world.now + 200);
      assert.equal(exposed(), isOpened);
    }
  });
});
