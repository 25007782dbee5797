import assert from "node:assert/strict";
import { test } from "node:test";
import { Flag, Verdict } from "@quorate/core/internal";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import type { Address } from "viem";
import type { StoredLog } from "../data/log.ts";
import { type Entry, getLedger, sumEntries } from "./ledger.ts";
import { emptyModel, foldLogs } from "./model.ts";
import { allAligned, jobLog, markets, opened, queryLog, settled } from "./testing.ts";

const { token, requester, bond, carrierFee } = buildRequest();
const [first, second, third] = [testAddress(0x1000), testAddress(0x1001), testAddress(0x1002)];
const job = testHash(1);
/** Three seats at the highest price, and the settlement fee. */
const ESCROW = 3n * 902_000n + carrierFee;

const read = (logs: readonly StoredLog[], ...accounts: Address[]): readonly Entry[] =>
  getLedger(foldLogs(emptyModel, logs, markets), accounts, token);
const list = (logs: readonly StoredLog[], account: Address) =>
  read(logs, account).map(({ kind, amount }) => [kind, amount]);
const deposit = (amount: bigint, block: number, account = requester): StoredLog =>
  jobLog("Deposited", { token, account, payer: requester, amount }, block);

test("holds a running job's escrow, then shows it as a payment and a refund", () => {
  const running = [deposit(ESCROW, 1), opened(job, 2)];
  assert.deepEqual(list(running, requester), [
    ["deposited", ESCROW],
    ["escrow", -ESCROW],
  ]);
  const withdrawal = jobLog("Withdrawn", { token, account: requester, to: first, amount: 1_000n }, 4);
  const done = [...running, settled(job, 3, allAligned), withdrawal];
  assert.deepEqual(list(done, requester), [
    ["deposited", ESCROW],
    ["payment", -ESCROW],
    ["refund", 3_000n],
    ["withdrawn", -1_000n],
  ]);
  assert.equal(sumEntries(read(done, requester)), 2_000n);
});

test("names the job of a deposit only if both are in one transaction", () => {
  const logs = [deposit(5n, 1), deposit(ESCROW, 2), { ...opened(job, 2), logIndex: 1 }];
  assert.deepEqual(
    read(logs, requester).map(({ subject }) => subject?.id),
    [undefined, job, job],
  );
});

test("orders the entries of one block by their logs", () => {
  const logs = [opened(job, 1), { ...deposit(5n, 1), logIndex: 1 }, { ...opened(testHash(2), 1), logIndex: 2 }];
  assert.deepEqual(
    read(logs, requester).map(({ kind }) => kind),
    ["escrow", "deposited", "escrow"],
  );
});

test("leaves out other tokens and other accounts, and includes a batch's own account", () => {
  const payer = testAddress(7);
  const logs = [deposit(5n, 1, payer), opened(job, 2, { token: testAddress(9) })];
  assert.deepEqual(read(logs, requester), []);
  assert.equal(sumEntries(read(logs, requester, payer)), 5n);
});

test("pays a provider that was right, holds a wrong one's bond and burns a late one's", () => {
  const results = [
    { verdict: Verdict.Aligned, paid: 900_000n },
    { verdict: Verdict.Fault, paid: 0n },
    { verdict: Verdict.Late, paid: 0n },
  ];
  const logs = [
    opened(job, 1),
    jobLog("CommitmentPlaced", { jobId: job, place: 0, commitment: testHash(5) }, 2),
    jobLog("CommitmentOpened", { jobId: job, place: 0, outcome: 1, resultHash: testHash(0x42), salt: testHash(6) }, 3),
    jobLog("BondQuarantined", { provider: second, token, jobId: job, probation: 1, amount: bond }, 4),
    settled(job, 4, results),
  ];
  assert.deepEqual(list(logs.slice(0, 1), first), [["bondLocked", -bond]]);
  assert.deepEqual(list(logs, first), [
    ["bondPosted", -bond],
    ["bondReturned", bond],
    ["earning", 900_000n],
    ["fee", carrierFee],
  ]);
  assert.deepEqual(list(logs, third), [["bondLost", -bond]]);
  const release = (burnt: boolean) =>
    jobLog("QuarantineClaimed", { provider: second, token, probation: 1, amount: bond, burnt }, 9);
  assert.deepEqual(list([...logs, release(false)], second), [
    ["bondHeld", -bond],
    ["claimed", bond],
  ]);
  assert.deepEqual(list([...logs, release(true)], second), [
    ["bondHeld", -bond],
    ["burnt", 0n],
  ]);
  assert.equal(sumEntries(read(logs, requester, first, second, third)), -2n * bond, "only the two bonds are missing");
});

test("returns late providers' bonds if nobody revealed", () => {
  const late = Array(3).fill({ verdict: Verdict.Late, paid: 0n });
  const logs = [opened(job, 1), settled(job, 2, late, false)];
  assert.deepEqual(list(logs, third), [
    ["bondPosted", -bond],
    ["bondReturned", bond],
  ]);
  assert.equal(sumEntries(read(logs, requester)), -carrierFee);
});

test("returns a bond once: on declining, or at settlement if votes may come as a set", () => {
  const declined = jobLog("SeatDeclined", { jobId: job, provider: third, place: 2 }, 2);
  const end = settled(job, 3, allAligned.with(2, { verdict: Verdict.Declined, paid: 0n }));
  for (const [flags, block] of [
    [0, 2],
    [Flag.SetVotes, 3],
  ] as const) {
    const entries = read([opened(job, 1, { flags }), declined, end], third);
    assert.deepEqual(
      entries.map((entry) => [entry.amount, entry.block]),
      [
        [-bond, 1],
        [bond, block],
      ],
    );
  }
});

test("pays for an answered question, and refunds an expired one at the cost of the data provider's bond", () => {
  const parties = { id: testHash(11), asker: requester, provider: first, query: 0x42n };
  const terms = {
    dataset: testHash(1),
    root: 1n,
    verifier: third,
    verifierCodeHash: testHash(2),
    window: 60,
    expiry: 1,
  };
  const quote = { ...parties, ...terms, token, price: 25n, bond: 100n };
  const asked = queryLog("QuestionAsked", { ...parties, quote, deadline: 1 }, 1);
  const answered = [asked, queryLog("QuestionAnswered", { ...parties, cipher: 1n, nullifier: 1n }, 2)];
  const expired = [asked, queryLog("QuestionExpired", { ...parties, early: false }, 2)];
  assert.deepEqual(read([asked], requester)[0]?.subject, { kind: "question", id: testHash(0x42) });
  assert.deepEqual(list([asked], requester), [["escrow", -25n]]);
  assert.deepEqual(list([asked], first), [["bondLocked", -100n]]);
  assert.deepEqual(list(answered, requester), [["payment", -25n]]);
  assert.deepEqual(list(answered, first), [
    ["bondPosted", -100n],
    ["bondReturned", 100n],
    ["earning", 25n],
  ]);
  assert.deepEqual(list(expired, requester), [
    ["payment", -25n],
    ["refund", 25n],
  ]);
  assert.deepEqual(list(expired, first), [["bondLost", -100n]]);
});
