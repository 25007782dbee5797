import assert from "node:assert/strict";
import { test } from "node:test";
import { buildHolding } from "../../testing/holdings.ts";
import { judgeBacklog, judgeKeptSlot } from "./backlog.ts";
import type { Holding } from "./holdings.ts";

type Changes = Partial<Holding>;

const STRANGER: Changes = { requester: "stranger", isStranger: true };
const OTHER_STRANGER: Changes = { requester: "other", isStranger: true };
const RUNNING: Changes = { requester: "busy", stage: "running" };
/** A job that can't wait at all. */
const HURRIED: Changes = { commitWindow: 100 };

function judge(job: Changes, holdings: readonly Changes[], slots = 1, now = 0): string | undefined {
  return judgeBacklog(buildHolding(job), holdings.map(buildHolding), slots, now)?.code;
}

/** @param waitS How long a newcomer's first job can wait. */
function judgeKept(job: Changes, holdings: readonly Changes[], waitS: number, slots = 2): string | undefined {
  const first = buildHolding({ requester: "new", isStranger: true, startBy: 9_000, commitWindow: 2 * (waitS + 60) });
  return judgeKeptSlot(buildHolding(job), first, holdings.map(buildHolding), slots, 0)?.code;
}

test("a job that no worker can run is refused", () => {
  assert.equal(judge({}, [], 0), "WORKERS_BUSY");
});

test("a stranger gets the only slot for ten minutes at most", () => {
  assert.equal(judge({ ...STRANGER, seconds: 600 }, []), undefined);
  assert.equal(judge({ ...STRANGER, seconds: 601 }, []), "STRANGER_SLOTS");
  assert.equal(judge({ ...STRANGER, seconds: 601 }, [], 2), undefined);
  assert.equal(judge({ seconds: 601 }, []), undefined);
});

test("a job that has to wait must end within half of its commit window", () => {
  assert.equal(judge({ commitWindow: 240 }, [RUNNING]), undefined);
  assert.equal(judge({ commitWindow: 239 }, [RUNNING]), "WORKERS_BUSY");
  assert.equal(judge(HURRIED, [RUNNING], 2), undefined);
});

test("only running and accepted jobs of other requesters take a slot", () => {
  const stages = ["offered", "opened", "idle", "waiting", "running"] as const;

  for (const job of [{}, STRANGER])
    assert.deepEqual(
      stages.map((stage) => judge({ ...job, ...HURRIED }, [{ requester: "busy", stage }])),
      [undefined, undefined, undefined, "WORKERS_BUSY", "WORKERS_BUSY"],
    );
});

test("a stranger's own offers and unchecked jobs count against its next offer, but not against a paid job", () => {
  const judgeBeside = (job: Changes, stage: Holding["stage"]): string | undefined =>
    judge({ ...STRANGER, ...HURRIED, ...job }, [{ ...STRANGER, stage }]);

  assert.equal(judgeBeside({}, "offered"), "STRANGER_SLOTS");
  assert.equal(judgeBeside({}, "opened"), "STRANGER_SLOTS");
  assert.equal(judgeBeside({}, "idle"), undefined);
  assert.equal(judgeBeside({ stage: "opened" }, "offered"), undefined);
});

test("a known requester's own offers don't take a free slot", () => {
  assert.equal(judge(HURRIED, [{}]), undefined);
});

test("the strangers' share is named only when a stranger waits for a stranger", () => {
  assert.equal(judge({ ...STRANGER, ...HURRIED }, [{ ...RUNNING, ...OTHER_STRANGER }, RUNNING], 2), "STRANGER_SLOTS");
  assert.equal(judge(HURRIED, [{ ...RUNNING, ...OTHER_STRANGER }]), "WORKERS_BUSY");
});

test("a job may not make an accepted one late, unless that was late anyway", () => {
  const judgeBeside = (startBy: number): string | undefined =>
    judge({ startBy: 0 }, [RUNNING, { stage: "waiting", startBy }], 1, 1_000);

  assert.deepEqual([1_120, 1_119, 1_060, 1_059].map(judgeBeside), [
    undefined,
    "WORKERS_BUSY",
    "WORKERS_BUSY",
    undefined,
  ]);
});

test("a known requester's job may make a stranger's late, but a stranger's may make nobody's late", () => {
  const judgeBeside = (job: Changes, accepted: Changes): string | undefined =>
    judge({ ...job, startBy: 0 }, [RUNNING, { ...accepted, stage: "waiting", startBy: 100 }]);

  assert.equal(judgeBeside({}, OTHER_STRANGER), undefined);
  assert.equal(judgeBeside(STRANGER, OTHER_STRANGER), "STRANGER_SLOTS");
  assert.equal(judgeBeside(STRANGER, {}), "WORKERS_BUSY");
});

test("the time for a first job is kept only from strangers who already need a slot", () => {
  const stages = ["offered", "opened", "waiting", "running", "idle"] as const;

  assert.deepEqual(
    stages.map((stage) => judgeKept(STRANGER, [{ ...STRANGER, stage }], 0)),
    ["STRANGER_SLOTS", "STRANGER_SLOTS", "STRANGER_SLOTS", "STRANGER_SLOTS", undefined],
  );
  assert.equal(judgeKept(STRANGER, [{ ...RUNNING, ...OTHER_STRANGER }], 0), undefined);
  assert.equal(judgeKept({}, [{ stage: "running" }], 0, 1), undefined);
});

test("a first job must be able to wait for the longest of the strangers' jobs", () => {
  const holdings = [{ ...STRANGER, seconds: 600 }];

  assert.equal(judgeKept(STRANGER, holdings, 600), undefined);
  assert.equal(judgeKept(STRANGER, holdings, 599), "STRANGER_SLOTS");
});

test("strangers' jobs beyond their slots count as waiting, so a first job goes ahead of less urgent ones", () => {
  assert.equal(judgeKept({ ...STRANGER, seconds: 10 }, [STRANGER, { ...STRANGER, seconds: 600 }], 60, 4), undefined);
});

test("another stranger's job counts against the kept time once it's accepted", () => {
  const stages = ["offered", "opened", "idle", "waiting", "running"] as const;

  assert.deepEqual(
    stages.map((stage) => judgeKept(STRANGER, [STRANGER, { ...OTHER_STRANGER, stage, seconds: 600 }], 599)),
    [undefined, undefined, undefined, "STRANGER_SLOTS", "STRANGER_SLOTS"],
  );
});

test("a first job must also be able to wait for the strangers' jobs that are more urgent", () => {
  const judgeUrgent = (waitS: number): string | undefined =>
    judgeKept({ ...STRANGER, startBy: 1_000 }, [{ ...STRANGER, seconds: 600 }], waitS);

  assert.deepEqual([660, 659].map(judgeUrgent), [undefined, "STRANGER_SLOTS"]);
});
