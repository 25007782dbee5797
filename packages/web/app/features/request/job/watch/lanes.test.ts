import assert from "node:assert/strict";
import { it } from "node:test";
import { type JobFacts, JobStatus, Outcome, Verdict } from "@quorate/core/internal";
import { buildJobView, type JobView } from "@quorate/sdk/internal/steps";
import type { Address, Hex } from "viem";
import { getLanes, type Lane } from "./lanes.ts";

const provider = (place: number): Address => `0x${String(place + 1).repeat(40)}`;
const places = [0, 1, 2, 3].map((place) => ({ provider: provider(place), price: 10n }));
const terms = { seats: 3, spares: 1, quorum: 2, commitWindow: 100, revealWindow: 100, flags: 0, places };
const money = { bond: 5n, carrierFee: 1n, standbyBps: 500, calloutBps: 1_000 };
const reveal = (place: number, digit: string) => ({
  place,
  outcome: Outcome.Ok,
  resultHash: `0x${digit.repeat(64)}` as Hex,
});
const allCommitted = { committed: [0, 1, 2], lastCommitAt: 1_005 };
const outvoted = { ...allCommitted, openings: [reveal(0, "b"), reveal(1, "a"), reveal(2, "a")] };
const settle = (...verdicts: Verdict[]) =>
  ({
    settled: { status: JobStatus.Accepted, results: verdicts.map((verdict) => ({ verdict, paid: 0n })) },
  }) as unknown as Partial<JobFacts>;

/** A job with three seats and a spare, opened at 1,000. */
function view(changes: Partial<JobFacts>, timestamp = 1_010, heard: Partial<JobView["messages"]> = {}): JobView {
  const empty = { committed: [], declined: [], promotions: [], openings: [], lastCommitAt: 0, lastDeclineAt: 0 };
  const facts = { terms: { ...terms, ...money }, openedAt: 1_000, ...empty, ...changes } as JobFacts;
  const messages = { offers: 0, commitments: [], openings: [], deliveries: [], ...heard };
  return buildJobView({ jobId: "0x", facts, head: { number: 1, timestamp }, messages, help: [] });
}

const summarize = (lanes: readonly Lane[]): string[] => lanes.map(({ marks, text }) => `${marks.join(" ")}: ${text}`);

it("marks a commitment as done only once the chain has it", () => {
  assert.deepEqual(summarize(getLanes(view({ committed: [0] }, 1_010, { commitments: [0, 1] }))), [
    "done ahead ahead: Answer locked in",
    "sent ahead ahead: Locking in its answer",
    "current ahead ahead: Computing",
    "ahead ahead ahead: Spare, standing by",
  ]);
});

it("takes no side while two revealed answers differ", () => {
  const openings = outvoted.openings.slice(0, 2);
  const lanes = getLanes(view({ ...allCommitted, openings }, 1_010, { openings: [2] })).slice(0, 3);
  assert.deepEqual(summarize(lanes), [
    "done done current: Answer revealed",
    "done done current: Answer revealed",
    "done sent ahead: Revealing its answer",
  ]);
  assert.deepEqual(
    lanes.map(({ answer }) => answer),
    ["bbbbbb", "aaaaaa", undefined],
  );
});

it("shows the odd one out as soon as a quorum agrees, and after settlement", () => {
  const differs = "done done failed: Gave a different answer";
  assert.deepEqual(summarize(getLanes(view(outvoted))).slice(0, 2), [differs, "done done done: Agrees"]);
  const settled = view({ ...outvoted, ...settle(Verdict.Fault, Verdict.Aligned, Verdict.Aligned, Verdict.Standby) });
  assert.deepEqual(summarize(getLanes(settled)), [
    differs,
    "done done done: Agreed",
    "done done done: Agreed",
    "ahead ahead ahead: Spare, not needed",
  ]);
});

it("doesn't blame a provider that lost to a majority which contradicts the requester's run", () => {
  const settled = view({ ...outvoted, ...settle(Verdict.Fault, Verdict.Aligned, Verdict.Aligned, Verdict.Standby) });
  assert.deepEqual(
    getLanes(settled, [provider(1), provider(2)]).map(({ tone, text }) => `${tone}: ${text}`),
    [
      "neutral: Outvoted",
      "bad: Differs from your own run",
      "bad: Differs from your own run",
      "neutral: Spare, not needed",
    ],
  );
});

it("says that time is up only at the deadline, and names the provider that a spare replaces", () => {
  const waiting = { committed: [0, 2] };
  assert.equal(getLanes(view(waiting, 1_099))[1]?.text, "Computing");
  assert.equal(getLanes(view(waiting, 1_100))[1]?.text, "Time to answer is up");
  const lanes = getLanes(view({ ...waiting, promotions: [{ spare: 3, seat: 1, promotedAt: 1_101 }] }, 1_102));
  assert.deepEqual(
    lanes.map(({ text, replaces }) => [text, replaces]),
    [
      ["Answer locked in", undefined],
      ["Replaced by a spare", undefined],
      ["Answer locked in", undefined],
      ["Computing", provider(1)],
    ],
  );
});

it("tells a provider that never revealed from one that never committed", () => {
  const facts = { committed: [0, 1], ...settle(Verdict.Undecided, Verdict.Late, Verdict.Late, Verdict.Standby) };
  assert.deepEqual(summarize(getLanes(view({ ...facts, openings: [reveal(0, "a")] }, 2_000))).slice(0, 3), [
    "done done failed: Answered, but too few agreed",
    "done failed ahead: Didn't answer in time",
    "failed ahead ahead: Didn't answer in time",
  ]);
});
