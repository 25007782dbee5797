import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { Address } from "@quorate/core/internal";
import { AGENT_KEY, TestPerformer } from "../../testing/performer.ts";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import type { PerformPorts } from "../performing/perform-ports.ts";
import { awaitRoom } from "./accepting.ts";

const OWN = 1;
const NO_WORKERS = { slots: () => 0, answer: () => assert.fail() };

/** A job that was opened 24 seconds ago, with a commit window of 400 seconds. */
const open = (changes: Partial<PerformPorts> = {}): Promise<TestPerformer> =>
  new TestPerformer(new World({ own: OWN, callbackGas: 63_000 }), changes).open();

/** Returns whether the agent stays, followed by its reasons' codes. */
async function judge(subject: TestPerformer): Promise<readonly unknown[]> {
  await subject.perform({ type: "judge-panel", place: OWN });

  const { panel } = subject.agent.state.jobs.get(subject.agent.world.jobId) ?? {};
  return panel === undefined ? [] : [panel.stays, ...panel.reasons.map(({ code }) => code)];
}

/** Opens another job with the provider on its panel. */
function addJob({ agent }: TestPerformer, nonce: bigint, stays?: boolean, laterS = 0): void {
  const world = new World({ own: OWN, nonce, callbackGas: 6_300 });
  for (const entry of [world.offerFixed(), ...world.mine([world.opened()], world.now + 12 + laterS)])
    agent.record(entry);
  if (stays !== undefined)
    agent.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays, reasons: [] });
}

test("a paid job is declined for a backlog only if that outlasts the grace period", async () => {
  for (const [busySeconds, graceSeconds, expected] of [
    [0, 135, [undefined, 0]],
    [5, 135, [undefined, 5]],
    [600, 135, ["busy", 135]],
    [5, -10, ["busy", 0]],
  ] as const) {
    let waited = 0;
    const findBacklog = () => (waited < busySeconds ? "busy" : undefined);
    const backlog = await awaitRoom(findBacklog, graceSeconds, async () => void waited++);
    assert.deepEqual([backlog, waited], expected);
  }
});

test("stays on a panel only if it knows enough of the others, wherever its own place is", async () => {
  const judgeKnowing = async (...places: readonly number[]) => {
    const providers = places.map((place) => new World().places[place]?.provider);
    return judge(await open({ policy: buildPolicy({ panel: { known: [{ organization: "Known", providers }] } }) }));
  };

  assert.deepEqual([await judgeKnowing(0), await judgeKnowing(2)], [[true], [true]]);
  assert.deepEqual(await judgeKnowing(OWN), [false, "PANEL_VETO"]);
});

test("stays in a job whose offer it has lost, since another machine may vote, and says so", async () => {
  const policy = buildPolicy({ panel: { unknown: "no-veto" } });
  const [lost, known] = [new TestPerformer(new World({ own: OWN }), { policy }), await open()];
  lost.agent.mine([lost.agent.world.opened()]);

  assert.deepEqual([await judge(lost), await judge(known)], [[true, "UNKNOWN_OFFER"], [true]]);
  const listEvents = ({ logger }: TestPerformer) => logger.entries.map(({ event }) => event);
  assert.deepEqual([listEvents(lost), listEvents(known)], [["offer_unknown", "panel_judged"], ["panel_judged"]]);
});

test("doesn't judge a job that a reorg has removed", async () => {
  const subject = await open();
  subject.agent.record(subject.agent.world.rollBack(3));

  assert.deepEqual(await judge(subject), []);
});

test("declines unless its key's balance pays for this job and the accepted ones, with their callbacks", async () => {
  const judgeWith = async (getBalance: () => bigint) => {
    const gasBalance = async (account: Address) => (account === AGENT_KEY.address ? getBalance() : 0n);
    const reader = fakeReader({ gasBalance, dataFeePerGas: async () => 1n });
    const subject = await open({ reader, workers: { ...NO_WORKERS, slots: () => 9 } });
    for (const [index, stays] of [true, false, undefined].entries()) addJob(subject, BigInt(index + 2), stays);
    return [...(await judge(subject)), subject.logger.entries[0]?.fields.overloaded];
  };

  assert.deepEqual(await judgeWith(() => 4_140_800n), [true, false]);
  assert.deepEqual(await judgeWith(() => 4_140_799n), [false, "OVERLOADED", true]);
  assert.deepEqual(await judgeWith(() => assert.fail("the endpoint is down")), [true, false]);
});

test("declines a job that would wait too long for its own sandbox, but not if workers have room", async () => {
  const judgeBeside = async (workers: PerformPorts["workers"]) => {
    const subject = await open({ workers, policy: buildPolicy({ maxConcurrentJobs: 1 }) });
    for (let nonce = 2n; nonce < 40n; nonce++) addJob(subject, nonce, true);
    subject.agent.mine([], subject.agent.world.now + 26);
    return judge(subject);
  };

  assert.deepEqual(await judgeBeside(undefined), [false, "OVERLOADED"]);
  assert.deepEqual(await judgeBeside({ ...NO_WORKERS, slots: () => 40 }), [true]);
});

test("declines a job that would make an accepted one late", async () => {
  const judgeAhead = async (count: bigint) => {
    const subject = await open();
    for (let nonce = 2n; nonce < 2n + count; nonce++) addJob(subject, nonce, true, 1);
    subject.agent.mine([], subject.agent.world.now + 26);
    return judge(subject);
  };

  assert.deepEqual([await judgeAhead(24n), await judgeAhead(25n)], [[true], [false, "OVERLOADED"]]);
});

test("waits for a free worker until an eighth of the window has passed, unless it declines anyway", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const countWaits = async (policy = buildPolicy()): Promise<number> => {
    let isJudged = false;
    const judging = judge(await open({ workers: NO_WORKERS, policy })).finally(() => (isJudged = true));

    let seconds = 0;
    for (await setImmediate(); !isJudged && seconds < 99; await setImmediate(), seconds++) t.mock.timers.tick(1_000);
    assert.equal((await judging).at(-1), "OVERLOADED");
    return seconds;
  };

  assert.deepEqual([await countWaits(), await countWaits(buildPolicy({ panel: { unknown: "no-veto" } }))], [26, 0]);
});
