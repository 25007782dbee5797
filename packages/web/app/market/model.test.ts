import assert from "node:assert/strict";
import { test } from "node:test";
import { Verdict } from "@quorate/core/internal";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import { describeSeat, listSeatedProviders, listSeats } from "../parts/seats.ts";
import { chooseBucket, countActivity, countBy, jobOutcomes, payments, sumMoney } from "./figures.ts";
import { emptyModel, foldLogs } from "./model.ts";
import { describeStage } from "./stage.ts";
import { allAligned, BEGIN, jobLog, markets, opened, queryLog, settled } from "./testing.ts";

const { token } = buildRequest();
const job = testHash(1);
const other = testHash(2);

test("a job is opened, settled and counted, and folding in two steps gives the same as folding in one", () => {
  const logs = [opened(job, 1), settled(job, 5, allAligned), opened(other, 6)];
  const once = foldLogs(emptyModel, logs, markets);
  const twice = foldLogs(foldLogs(emptyModel, logs.slice(0, 1), markets), logs.slice(1), markets);
  assert.deepEqual(twice, once);
  assert.deepEqual(countActivity(once).jobs, { opened: 2, open: 1, accepted: 1, inconclusive: 0 });
  assert.equal(once.jobs.get(job)?.openedIn, testHash(0x7001));
  assert.equal(once.jobs.get(job)?.settledIn, testHash(0x7005));
  assert.equal(once.jobs.get(job)?.events.length, 2);
});

test("sums payments, escrow and bonds for one token", () => {
  const logs = [
    opened(job, 1),
    settled(job, 5, allAligned),
    opened(other, 6),
    opened(testHash(3), 7, { token: testAddress(9) }),
  ];
  const model = foldLogs(emptyModel, logs, markets);
  const money = sumMoney(model, token);
  assert.equal(money.paidForJobs, 900_000n + 901_000n + 902_000n + 10_000n);
  assert.equal(money.inEscrow, 3n * 902_000n + 10_000n);
  assert.equal(money.inBonds, 3n * 500_000n);
  assert.deepEqual(payments(model, token, 6), [{ at: BEGIN + 50, series: "jobs", value: 2.713 }]);
  assert.deepEqual(
    jobOutcomes(model).map(({ series }) => series),
    ["accepted", "open", "open"],
  );
});

test("deposits, withdrawals and quarantine become movements, and probations begin and end", () => {
  const provider = testAddress(0x1000);
  const model = foldLogs(
    emptyModel,
    [
      jobLog("Deposited", { account: provider, token, payer: provider, amount: 5n }, 1),
      jobLog("Withdrawn", { account: provider, token, to: provider, amount: 2n }, 2),
      jobLog("BondQuarantined", { provider, token, jobId: job, probation: 1, amount: 3n }, 3),
      jobLog("ProbationBegan", { provider, jobId: job, probation: 1 }, 3),
      jobLog("ProbationEnded", { provider, probation: 1, well: true }, 9),
      jobLog("QuarantineClaimed", { provider, token, probation: 1, amount: 3n, burnt: false }, 10),
    ],
    markets,
  );
  assert.deepEqual(
    model.movements.map(({ kind, amount, at }) => [kind, amount, at]),
    [
      ["deposited", 5n, BEGIN + 10],
      ["withdrawn", 2n, BEGIN + 20],
      ["quarantined", 3n, BEGIN + 30],
      ["claimed", 3n, BEGIN + 100],
    ],
  );
  assert.deepEqual(model.probations, [
    { provider, jobId: job, beganAt: BEGIN + 30, ended: { at: BEGIN + 90, well: true } },
  ]);
});

test("attributes each log to the market that emitted it", () => {
  const foreign = { ...opened(job, 1), address: testAddress(0x999) };
  assert.equal(foldLogs(emptyModel, [foreign], markets).jobs.size, 0);
  const dataset = testHash(7);
  const model = foldLogs(
    emptyModel,
    [
      queryLog(
        "DatasetRegistered",
        { dataset, provider: testAddress(5), definition: testHash(8), grace: 60, publisher: testAddress(5) },
        1,
      ),
    ],
    markets,
  );
  assert.equal(model.datasets.get(dataset)?.provider, testAddress(5));
});

test("lists a provider's places, and says what became of each bond", () => {
  const results = [
    allAligned[0] as (typeof allAligned)[number],
    { verdict: Verdict.Fault, paid: 0n },
    { verdict: Verdict.Late, paid: 0n },
  ] as const;
  const logs = [opened(job, 1), settled(job, 5, results), opened(other, 6)];
  const model = foldLogs(emptyModel, logs, markets);
  assert.deepEqual(listSeatedProviders(model), [0x1000, 0x1001, 0x1002].map(testAddress));
  assert.deepEqual(
    listSeats(model, testAddress(0x1001)).map((seat) => [seat.job.facts.jobId, seat.place, seat.role]),
    [
      [other, 1, "seat"],
      [job, 1, "seat"],
    ],
  );
  const facts = model.jobs.get(job)?.facts;
  assert.ok(facts);
  assert.equal(describeSeat(facts, 1, BEGIN).bond, "quarantined");
  assert.equal(describeSeat(facts, 2, BEGIN).bond, "burnt", "the settlement shows that place 0 revealed");
  assert.equal(describeSeat({ ...facts, openings: [] }, 2, BEGIN).bond, "returned", "nobody revealed");
});

test("the stage of a job follows the time of the chain", () => {
  const facts = foldLogs(emptyModel, [opened(job, 0)], markets).jobs.get(job)?.facts;
  assert.ok(facts);
  assert.deepEqual([describeStage(facts, BEGIN).title, describeStage(facts, BEGIN).until], ["Computing", BEGIN + 600]);
  assert.equal(describeStage(facts, BEGIN + 600).title, "Finishing", "nobody committed, so nothing can be opened");
  const committed = { ...facts, committed: [0] };
  assert.equal(describeStage(committed, BEGIN + 600).title, "Comparing answers");
  assert.equal(describeStage(committed, BEGIN + 900).title, "Finishing");
});

test("a finished job says how many agreed, unless all did", () => {
  const getTitle = (...verdicts: readonly Verdict[]): string => {
    const results = verdicts.map((verdict) => ({ verdict, paid: 0n }));
    const logs = [opened(job, 0, { spares: verdicts.length - 3 }), settled(job, 5, results)];
    return describeStage(foldLogs(emptyModel, logs, markets).jobs.get(job)?.facts ?? assert.fail(), BEGIN).title;
  };
  const { Aligned, Fault, Late } = Verdict;

  assert.equal(getTitle(Aligned, Aligned, Aligned), "Done");
  assert.equal(getTitle(Aligned, Fault, Aligned), "2 of 3 agreed");
  assert.equal(getTitle(Aligned, Late, Aligned), "2 of 3 agreed");
  assert.equal(getTitle(Aligned, Late, Aligned, Aligned), "Done", "a spare took the seat");
});

test("picks the smallest bucket that gives few bars, and sums by series", () => {
  const nameOf = (...times: readonly number[]): string => chooseBucket(times.map((at) => ({ at }))).title;
  assert.equal(nameOf(), "minute");
  assert.equal(nameOf(60 * 36, 0), "minute");
  assert.equal(nameOf(0, 5, 86_400), "hour");
  assert.equal(nameOf(0, 86_400 * 365 * 20), "30 days");
  assert.equal(chooseBucket(Array.from({ length: 200_000 }, (_, at) => ({ at }))).title, "6 hours");
  const events = [
    { at: 61, series: "a" as const, value: 1 },
    { at: 119, series: "a" as const, value: 2 },
    { at: 20, series: "b" as const, value: 4 },
  ];
  assert.deepEqual(countBy(events, 60), [
    { at: 0, series: "b", value: 4 },
    { at: 60, series: "a", value: 3 },
  ]);
});
