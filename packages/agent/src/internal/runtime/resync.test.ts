import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { CheckedJob } from "@quorate/chain/internal";
import { JobStatus, longestLock, Outcome } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { encodeAbiParameters, keccak256, parseAbiParameters } from "viem";
import { buildPolicy, FakeRelays, fakeReader } from "../../testing/ports.ts";
import { seated, TestAgent } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import { isPaymentUnknown } from "../journal/state.ts";
import { explainJob } from "../monitoring/explain.ts";
import type { OrderKeeper } from "../orders/order-keeper.ts";
import type { Unstamped } from "../performing/perform-ports.ts";
import type { AgentPorts } from "./agent-ports.ts";
import { JobStats } from "./agent-status.ts";
import { resyncAgent } from "./resync.ts";

const MONTH_S = 30 * 86_400;
const NOTHING = {
  committed: [],
  declined: [],
  promotions: [],
  openings: [],
  lastCommitAt: 0,
  lastDeclineAt: 0,
  bySet: false,
};
const ACCEPTED = { phase: "accepted", outcome: Outcome.Ok, resultHashPrefix: `0x${"a".repeat(54)}` } as const;

/** Has the agent find its job in this state, at the next block. */
async function resync(
  subject: TestAgent,
  state: Partial<CheckedJob>,
  { locked = 0n, messages = [] as object[], ports: changes = {}, keeper = undefined as OrderKeeper | undefined } = {},
) {
  const { world } = subject;
  const block = world.head.number + 1;
  const checked = { block, phase: "none", outcome: 0, resultHashPrefix: "0x", agreeing: 0, ...state } as CheckedJob;
  const relays = new FakeRelays();
  relays.messages.push(...(messages as Envelope[]));

  const reader = fakeReader({
    job: async () => checked,
    locked: async (token, owner) => (BigInt(token) === 0x70cen && owner === world.settings.provider ? locked : 0n),
  });
  const ports = { ...world.settings, policy: buildPolicy(), reader, relays: relays.client(), ...changes };
  const host = {
    keeper,
    getState: () => subject.state,
    record: (entry: Unstamped) => subject.record({ ...entry, at: world.now }),
    mayHaveBondsLocked: () => true,
  };
  return await resyncAgent(ports as unknown as AgentPorts, host, {
    from: block,
    block,
    blockMs: 2_000,
    logRange: 10_000,
  });
}

function offered(): TestAgent {
  const subject = new TestAgent(new World());
  subject.record(subject.world.offerFixed());
  return subject;
}

function passMonth(subject: TestAgent): void {
  subject.mine([], subject.world.now + MONTH_S);
  subject.bury();
}

const getJob = (subject: TestAgent) => subject.state.jobs.get(subject.world.jobId) ?? assert.fail();
const getOpenedAt = ({ world }: TestAgent) => world.factsAt()?.openedAt ?? assert.fail();
const explain = (subject: TestAgent) => explainJob(subject.world.settings.provider, subject.journal)?.summary ?? "";
const openAt = (openedAt: number, progress = {}) =>
  ({ phase: "open", progress: { ...NOTHING, openedAt, ...progress } }) as const;
const cursorAt = (timestamp: number) => ({ number: 1, hash: testHash(1), timestamp });

describe("an agent that is back after a gap", () => {
  it("closes an offer that nobody took, and reads only the last minutes", async () => {
    const subject = offered();
    const plan = await resync(subject, {});
    passMonth(subject);

    assert.deepEqual(
      [plan.lookbackBlocks, plan.needsEvents?.(cursorAt(subject.world.now - MONTH_S - 600))],
      [450, false],
    );
    assert.equal(subject.find("close")?.why, "offer-expired");
  });

  it("looks for a taken offer's opening until the offer's expiry, and then for the job's end", async () => {
    const subject = offered();
    const { world } = subject;
    const { expiry } = getJob(subject).offer ?? assert.fail();
    const { needsEvents } = await resync(subject, { ...ACCEPTED, block: 1_000 });
    assert.deepEqual(
      [expiry - 1, expiry].map((time) => needsEvents?.(cursorAt(time))),
      [true, false],
    );

    subject.mine([world.opened()]);
    const end = world.now + longestLock(world.terms) + 3_600;
    assert.deepEqual(
      [end - 1, end].map((time) => needsEvents?.(cursorAt(time))),
      [true, false],
    );

    const results = world.places.map(() => ({ verdict: 1, paid: 7n }));
    subject.mine([
      { eventName: "JobSettled", args: { status: JobStatus.Accepted, outcome: 1, resultHash: testHash(0xa), results } },
    ]);
    assert.equal(needsEvents?.(cursorAt(world.now)), false);
    assert.equal(isPaymentUnknown(getJob(subject)), false);
  });

  it("reports an open job whose opening is pruned, until somebody settles it", async () => {
    const subject = offered();
    const { world } = subject;
    const stats = new JobStats(world.settings.provider, () => subject.state);
    await resync(subject, openAt(world.now));
    assert.deepEqual(stats.takeNewUnknown(), []);

    passMonth(subject);
    assert.deepEqual(stats.takeNewUnknown(), [
      { jobId: world.jobId, token: world.request.token, bond: world.request.bond },
    ]);
    assert.deepEqual([stats.takeNewUnknown(), subject.types()], [[], []]);
    assert.match(explain(subject), /its bond is locked until/);

    await resync(subject, openAt(world.now));
    assert.equal(subject.journal.filter(({ kind }) => kind === "job-checked").length, 1);

    subject.mine([{ eventName: "JobSettled", args: { status: JobStatus.Inconclusive, results: [] } }]);
    subject.restart();
    assert.deepEqual([stats.listUnknown(), subject.types()], [[], []]);
    subject.bury();
    assert.partialDeepStrictEqual(subject.find("close"), { why: "settled", pruned: true });
    assert.equal(isPaymentUnknown(getJob(subject)), true);
  });

  it("settles an abandoned job with the terms from its journal, and doesn't vote", async () => {
    const subject = seated();
    const openedAt = getOpenedAt(subject);
    await resync(subject, openAt(openedAt, { committed: [1], lastCommitAt: openedAt + 50 }));
    passMonth(subject);

    assert.deepEqual(subject.types(), ["follow-messages", "transact/settle"]);
    assert.deepEqual(subject.transaction("settle")?.call.terms, subject.world.terms);
  });

  for (const [vote, delivers] of [
    [0xa, true],
    [0xb, false],
  ] as const) {
    it(`${delivers ? "delivers" : "doesn't deliver"} for a job that was settled unseen ${delivers ? "with" : "against"} its vote`, async () => {
      const subject = seated();
      subject.vote(`0x${vote.toString(16).repeat(64)}`);
      await resync(subject, ACCEPTED);
      passMonth(subject);

      assert.deepEqual(subject.types(), delivers ? ["delete-keys", "deliver"] : ["delete-keys"]);
      assert.equal(isPaymentUnknown(getJob(subject)), true);
      assert.match(explain(subject), /verdict and payment are unknown/);
    });
  }

  for (const hasAll of [true, false]) {
    it(`reveals in a running job, ${hasAll ? "with the relays' commitments in the chain's order" : "even if commitments are missing"}`, async () => {
      const subject = seated();
      const { world } = subject;
      subject.vote();
      const onChain = [2, 0, 1].map((place) => ({ place, commitment: world.commitmentOf(place) }));
      const link = parseAbiParameters("bytes32, uint256, bytes32");
      const commitmentChain = onChain.reduce(
        (chain, { place, commitment }) => keccak256(encodeAbiParameters(link, [chain, BigInt(place), commitment])),
        world.jobId,
      );
      const claims = [{ place: 1, commitment: testHash(0xbad) }, onChain[0], ...(hasAll ? [onChain[2]] : [])];
      const messages = claims.map((body) => ({ kind: "commitment", topic: world.jobId, body }));

      const state = openAt(getOpenedAt(subject), { committed: [0, 1, 2], lastCommitAt: world.now });
      await resync(subject, { ...state, terms: { hash: testHash(1), commitmentChain } }, { messages });

      // After a second gap, the relays have nothing, and a peer has revealed.
      const openings = [{ place: 1, outcome: Outcome.Ok, resultHash: testHash(0) }];
      await resync(subject, {
        ...state,
        progress: { ...state.progress, openings },
        terms: { hash: testHash(1), commitmentChain },
      });
      subject.mine([], world.now + 200);
      subject.bury();

      assert.ok(subject.find("publish-opening"));
      const call = subject.transaction("reveal")?.call;
      assert.deepEqual(call?.name === "reveal" && call.commitments, hasAll ? onChain : [onChain[1]]);
    });
  }

  it("forgets a check whose block a reorg replaces", async () => {
    const subject = seated();
    await resync(subject, ACCEPTED);
    subject.mine();
    subject.record(subject.world.rollBack(1));

    assert.equal(isPaymentUnknown(getJob(subject)), false);
  });

  it("reads as far back as a job can last only if more is locked than its journal explains", async () => {
    const lookBack = async (extra: bigint) => {
      const subject = seated(new World({ token: testAddress(0x70ce) }));
      const locked = subject.world.request.bond + extra;
      return (await resync(subject, openAt(getOpenedAt(subject)), { locked })).lookbackBlocks;
    };

    assert.deepEqual([await lookBack(0n), await lookBack(1n)], [450, 7 * 43_200]);
  });
});

describe("what a gap's check reads", () => {
  const TERMS = { hash: testHash(1), commitmentChain: testHash(2) };
  const settle = { eventName: "JobSettled", args: { status: JobStatus.Inconclusive, results: [] } } as const;
  const countChecks = ({ journal }: TestAgent): number => journal.filter(({ kind }) => kind === "job-checked").length;

  it("every job whose settlement isn't final, and it journals only what has changed", async (t) => {
    const subject = seated();
    await resync(subject, openAt(getOpenedAt(subject)));
    assert.equal(countChecks(subject), 0);

    const job = t.mock.fn(async () => ({ phase: "inconclusive", block: 99 }) as CheckedJob);
    const ports = { reader: fakeReader({ job }) };
    subject.mine([settle]);
    await resync(subject, {}, { ports });
    subject.bury();
    await resync(subject, {}, { ports });

    assert.deepEqual(
      job.mock.calls.map((call) => call.arguments),
      [[subject.world.jobId, 6, subject.world.terms]],
    );
    await assert.rejects(resync(seated(), {}, { ports: { reader: fakeReader() } }), /can't read jobs/);
  });

  it("several jobs, each for itself", async () => {
    const subject = offered();
    const other = new World({ nonce: 2n });
    subject.record(other.offerFixed());
    await resync(subject, ACCEPTED);

    const checked = subject.journal.filter(({ kind }) => kind === "job-checked").map(({ jobId }) => jobId);
    assert.deepEqual(checked, [subject.world.jobId, other.jobId]);
  });

  it("the end of a job whose opening is pruned", async () => {
    const subject = offered();
    await resync(subject, openAt(subject.world.now));
    await resync(subject, ACCEPTED);

    assert.deepEqual(
      Object.entries(getJob(subject).checked ?? {}).filter(([key]) => /phase|commitments/.test(key)),
      [["phase", "accepted"]],
    );
  });

  it("events until the keeper's last deadline, but none before the first block", async () => {
    const keeper = { getLastDeadline: () => 500 } as OrderKeeper;
    const { needsEvents } = await resync(offered(), {}, { keeper });

    assert.deepEqual(
      [cursorAt(499), cursorAt(500), undefined].map((cursor) => needsEvents?.(cursor)),
      [true, false, false],
    );
  });

  it("no events for a job that went to others, was closed meanwhile, or no longer exists", async () => {
    const needs = async (subject: TestAgent, state: Partial<CheckedJob>, then = () => {}, ports = {}) => {
      const { needsEvents } = await resync(subject, state, { ports });
      then();
      return needsEvents?.(cursorAt(0));
    };
    const [closed, undone] = [seated(), seated()];

    assert.equal(await needs(seated(), ACCEPTED), true);
    assert.equal(await needs(seated(), ACCEPTED, undefined, { provider: testAddress(9) }), false);
    assert.equal(
      await needs(closed, ACCEPTED, () => closed.send({ type: "rested", jobIds: [closed.world.jobId] })),
      false,
    );
    assert.equal(await needs(undone, {}, () => undone.record(undone.world.rollBack(3))), false);
  });

  it("the relays only if its own commitment is on chain, and some are missing", async (t) => {
    const find = async (
      subject: TestAgent,
      committed: number[],
      changes: { terms?: undefined; provider?: string } = {},
    ) => {
      const list = t.mock.fn(async () => []);
      const state = { ...openAt(1, { committed }), terms: TERMS, ...changes } as Partial<CheckedJob>;
      await resync(subject, state, { ports: { relays: { list }, ...changes } });
      return [list.mock.callCount(), getJob(subject).checked?.commitments?.map(({ place }) => place)];
    };
    const voted = (subject = seated(), seen: readonly number[] = []): TestAgent => {
      subject.vote();
      subject.mine(seen.map((place) => subject.world.committed(place)));
      return subject;
    };

    assert.deepEqual(await find(voted(seated(), [2]), [0, 1, 2]), [1, [2, 0]]);
    assert.deepEqual(await find(voted(seated(), [0]), [0, 1]), [1, [0]]);
    for (const found of [
      await find(voted(seated(), [0]), [0]),
      await find(voted(), [1]),
      await find(seated(), [0]),
      await find(voted(offered()), [0]),
      await find(voted(), [0], { terms: undefined }),
    ])
      assert.deepEqual(found, [0, undefined]);
  });

  it("further back if a bond is locked that only a settled job or another token's could explain", async () => {
    const lookBack = async (subject: TestAgent, state: Partial<CheckedJob>) =>
      (await resync(subject, state, { locked: subject.world.request.bond })).lookbackBlocks;
    const open = openAt(1);

    assert.equal(await lookBack(offered(), open), 450);
    assert.equal(await lookBack(seated(), ACCEPTED), 7 * 43_200);
    assert.equal(await lookBack(seated(new World({ token: testAddress(9) })), open), 7 * 43_200);
  });
});
