import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { type ChainProfile, chainOf } from "@quorate/chain/internal";
import { hashRequirements, requirementsOf, silentLogger, untilAborted } from "@quorate/core/internal";
import type { Outbox } from "@quorate/service/internal";
import { buildManifest, buildRequest, fakeClock, recordingLogger, until } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { createTestAgent, settledJob, subscribeTo } from "../../testing/agent.ts";
import { buildPolicy, FakeRelays, fakeReader, fakeSource } from "../../testing/ports.ts";
import { FINALITY, seated, TestAgent } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import type { AgentPorts } from "./agent-ports.ts";
import type { ChainReader } from "./chain-reader.ts";
import { PollingPolicy } from "./polling-policy.ts";

const chain = chainOf("optimism") as ChainProfile;
const outbox = { run: untilAborted, pending: () => [] } as unknown as Outbox;

function createPolicy(subject: TestAgent, changes: Record<string, unknown> = {}) {
  const clock = fakeClock();
  const ports = {
    chain,
    clock,
    outbox,
    policy: buildPolicy(changes),
    reader: fakeReader({ locked: async () => 0n }),
    sources: [],
    logger: silentLogger,
  };
  const host = {
    getState: () => subject.state,
    getFollower: () => undefined,
    isCaughtUp: () => true,
    applyHorizons() {},
  };
  const polling = new PollingPolicy({ ...ports, ...subject.world.settings } as unknown as AgentPorts, host);
  return { clock, polling, rests: () => polling.getFollowerOptions(chain).isCalm?.() };
}

function settle(): TestAgent {
  const subject = new TestAgent(new World());
  for (const entry of settledJob(subject.world)) subject.record(entry);
  return subject;
}

describe("the polling policy", () => {
  it("rests as soon as a settlement is final, unless the agent is a keeper", () => {
    const subject = settle();
    const { rests } = createPolicy(subject);

    subject.bury(FINALITY - 1);
    assert.equal(rests(), false);

    subject.mine();
    assert.equal(rests(), true);
    assert.equal(createPolicy(subject, { keeper: { enabled: true } }).rests(), false);
  });

  it("follows the chain while a redelivery waits for its pause to end", () => {
    const subject = settle();
    const { jobId } = subject.world;
    const { rests } = createPolicy(subject);
    subject.bury();

    subject.record({ kind: "result-redelivered", jobId, at: subject.world.now, askedAt: 1 });
    subject.send({ type: "redelivery-asked", jobId, askedAt: 2 });
    assert.equal(rests(), false);

    subject.mine();
    assert.deepEqual([subject.types(), rests()], [["deliver"], true]);
  });

  it("rests after an offer, unless the commit window is short", () => {
    for (const commitWindow of [599, 600]) {
      const subject = new TestAgent(new World({ commitWindow }));
      const { rests } = createPolicy(subject);
      subject.record(subject.world.offerFixed());
      assert.equal(rests(), commitWindow === 600);

      subject.mine([subject.world.opened()]);
      assert.equal(rests(), false);
    }
  });

  it("is dormant once no bond is locked, but not after a start or the notice of an on-chain request", async () => {
    const { clock, polling } = createPolicy(new TestAgent(new World()));
    const getIntervalAfter = (ms: number): number | undefined => {
      clock.advance(ms);
      return polling.getFollowerOptions(chain).calmPollIntervalMs?.();
    };

    await polling.checkLockedBonds(new AbortController().signal);
    assert.deepEqual([0, 300_000].map(getIntervalAfter), [60_000, 600_000]);

    polling.expectAnnouncement();
    assert.deepEqual([1_800_000, 1_800_000].map(getIntervalAfter), [60_000, 600_000]);
  });

  it("polls less often in the middle of a wait for finality, but never while seats commit", () => {
    const committed = seated();
    committed.mine([0, 1, 2].map((place) => committed.world.committed(place)));
    const listIntervals = (subject: TestAgent): readonly number[] => {
      const { polling } = createPolicy(subject, { finality: { seconds: 128 } });
      const { now } = subject.world;
      return [9, 60, 119].map((seconds) => {
        subject.mine([], now + seconds);
        return polling.getMinPollMs();
      });
    };

    assert.deepEqual(listIntervals(seated()), [0, 0, 0]);
    assert.deepEqual(listIntervals(committed), [0, 5_000, 0]);
    assert.deepEqual(listIntervals(settle()), [0, 5_000, 0]);
  });

  it("asks for finality only once an event or a missed deadline is deep enough", () => {
    for (const step of ["event", "deadline"]) {
      const subject = seated();
      const { world } = subject;
      const { polling } = createPolicy(subject);
      subject.bury();
      const final = subject.horizons().final ?? assert.fail();
      const isDueAfter = (blocks: number): boolean => {
        subject.bury(blocks);
        subject.send({ type: "chain", horizons: { ...subject.horizons(), final } });
        return polling.isFinalityDue();
      };

      if (step === "event") subject.mine([world.committed(0)]);
      else subject.mine([], world.now + 2 * world.terms.commitWindow);
      assert.deepEqual([isDueAfter(FINALITY - 1), isDueAfter(1)], [false, true], step);
    }
  });
});

/** Runs an agent until it has made an offer and gone idle. */
async function restWithOffer(t: TestContext) {
  const stop = new AbortController();
  const clock = fakeClock();
  const logger = recordingLogger();
  const calm = t.mock.method(PollingPolicy.prototype, "getFollowerOptions");
  const market: Required<Pick<ChainReader, "wasOpened" | "locked">> = {
    wasOpened: async () => false,
    locked: async () => 1n,
  };
  const requirements = requirementsOf(buildManifest());
  const request = buildRequest({ requirementsHash: hashRequirements(requirements), commitWindow: 3_600 });
  const envelope = { kind: "request", body: { request, requirements } } as Envelope;
  // One block per second, with block 0 at time 1000.
  let height = 200;
  const agent = createTestAgent({
    chain,
    clock,
    logger,
    outbox,
    sources: [fakeSource(() => height)],
    reader: fakeReader({
      wasOpened: (jobId) => market.wasOpened(jobId),
      locked: (...asked) => market.locked(...asked),
    }),
    policy: buildPolicy({ finality: { endpoints: 1 } }),
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal, [envelope]) },
  });
  const running = agent.run(stop.signal);
  t.after(() => {
    stop.abort(new Error("the test is over"));
    return running;
  });
  const listExpiries = () =>
    logger.entries.filter(({ event }) => event === "offer_fixed").map(({ fields }) => fields.expiry);
  const pass = (seconds: number): void => {
    height += seconds;
    clock.advance(seconds * 1_000);
  };

  await until(() => listExpiries().length === 1);
  const polling = calm.mock.calls[0]?.this as PollingPolicy;
  pass(62);
  await until(() => polling.isBehind(), { what: "the agent to rest" });
  return { agent, market, pass, listExpiries, polling };
}

describe("an idle agent with an unopened offer", () => {
  const answers = { "says that the job is open": async () => true, "can't be read": () => Promise.reject(new Error()) };
  for (const [name, answer] of Object.entries(answers)) {
    it(`catches up when the market ${name}`, async (t) => {
      const { agent, market, pass } = await restWithOffer(t);
      market.wasOpened = answer;
      pass(15);
      await until(() => agent.status().head?.number === 277);
    });
  }

  it("rests while an opened job has locked none of its bonds, and keeps asking", async (t) => {
    const { agent, market, pass, polling } = await restWithOffer(t);
    const locked = t.mock.method(market, "locked", async () => 0n);
    market.wasOpened = async () => true;
    pass(15);
    await until(() => locked.mock.callCount() === 1);
    assert.deepEqual(locked.mock.calls[0]?.arguments.at(-1), { anyEndpoint: true });
    assert.equal(polling.getFollowerOptions(chain).isCalm?.(), true);

    locked.mock.restore();
    pass(2);
    await until(() => agent.status().head?.number === 279);
  });

  it("renews it before it expires, from the current chain time", async (t) => {
    const { pass, listExpiries } = await restWithOffer(t);
    pass(180);
    await until(() => listExpiries().length === 2, { timeoutMs: 30_000 });
    assert.deepEqual(listExpiries(), [1_500, 1_742]);
  });
});
