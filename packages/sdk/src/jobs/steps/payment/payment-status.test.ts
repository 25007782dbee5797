import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { hangUp, signPayment } from "../../../testing/fake-chain.ts";
import { JOB, OTHER_JOB, Phase, setUpUnpaidJobs, type UnpaidJobs } from "../../../testing/unpaid-jobs.ts";
import type { RequesterContract } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { readEscrowStatus } from "./escrow-status.ts";
import { assertMayOpen } from "./lost-payment.ts";
import { resolveVia } from "./resolve-via.ts";
import { restoreSharedTransaction } from "./shared-transaction.ts";
import { readPaymentStatus } from "./unpaid.ts";

const { jobId, stored: selection } = JOB;
const { expiry, packageHash } = JOB.record.request;
const payment = signPayment();
const deposit = { ...payment, purpose: "deposit" } as const;
const sent = { selection, transactions: [payment] };
const contract = {} as RequesterContract;

type State = Partial<JobRecord> & {
  readonly secondsLeft?: number;
  readonly phase?: number;
  readonly reverts?: boolean;
};

async function arrange({ secondsLeft = 300, phase = Phase.None, reverts, ...changes }: State): Promise<UnpaidJobs> {
  const jobs = await setUpUnpaidJobs(changes);
  jobs.chain.timestamp = expiry - secondsLeft;
  jobs.phases.set(jobId, phase);
  if (reverts) jobs.chain.mine(payment, { status: "reverted" });
  return jobs;
}

for (const [what, state, escrow, flags, loss] of [
  ["is a draft", { publishedAt: undefined }, "unpaid", ["isUnpaid"]],
  ["is published", {}, "unpaid", ["isUnpaid", "isLive", "isUsable"]],
  ["has little time left", { secondsLeft: 299 }, "unpaid", ["isUnpaid", "isLive"]],
  ["has no time left", { secondsLeft: 0 }, "unpaid", ["isUnpaid"]],
  ["is canceled", { canceledAt: 1 }, "unpaid", ["isUnpaid"], "JOB_CANCELED"],
  ["has only a deposit", { selection, transactions: [deposit] }, "unpaid", []],
  ["has a pending payment", sent, "pending", []],
  ["has a pending payment in its last second", { ...sent, secondsLeft: 0 }, "pending", ["isUnpaid"]],
  ["has expired with a payment", { ...sent, secondsLeft: -1 }, "unpaid", ["isUnpaid"], "REQUEST_EXPIRED"],
  ["is canceled with a payment", { ...sent, canceledAt: 1 }, "unpaid", ["isUnpaid"], "JOB_CANCELED"],
  ["has a reverted payment", { ...sent, reverts: true }, "unpaid", [], "TRANSACTION_REPLACED"],
  ["was opened by another payment", { ...sent, reverts: true, phase: Phase.Open }, "paid", []],
  ["has settled", { ...sent, secondsLeft: -1, phase: Phase.Accepted }, "settled", []],
] as const) {
  test(`the escrow of a request that ${what} is ${escrow}`, async () => {
    const { context, chain } = await arrange(state);
    assert.equal(await readEscrowStatus(context, jobId), escrow);

    const status = Object.entries(await readPaymentStatus(context, jobId));
    assert.deepEqual(
      status.flatMap(([name, value]) => (value === true ? name : [])),
      flags,
    );

    const watching = assertMayOpen(context, jobId, { number: 1, timestamp: chain.timestamp }, true);
    await (loss === undefined ? watching : assertCode(watching, loss));
  });
}

test("a payment may be pending for as long as the endpoint may lag", async () => {
  const { context } = await arrange({ ...sent, secondsLeft: -9 });
  assert.equal((await readPaymentStatus(context, jobId, { marginS: 10 })).isUnpaid, false);
});

test("without a journal, an escrow is pending from its panel until its expiry", async () => {
  const { context, chain } = await arrange({ selection });
  assert.equal(await readEscrowStatus({ ...context, contract }, jobId), "pending");
  assert.equal(await readEscrowStatus({ ...context, contract }, OTHER_JOB.jobId), "unpaid");
  assert.equal(await readEscrowStatus(context, testHash(1)), "pending");
  assert.equal(await readEscrowStatus(context, testHash(1), chain.timestamp - 1), "unpaid");
});

test("an escrow that is paid between two reads isn't written off", async () => {
  const { context, chain } = await arrange({ selection });
  const phases = [Phase.None, Phase.Open];
  chain.views.jobState = () => ({ phase: phases.shift() });
  assert.equal(await readEscrowStatus(context, jobId), "paid");
});

test("a watch goes on for somebody else's job, or if it can't or needn't check the payment", async () => {
  const { context, chain } = await arrange({ ...sent, reverts: true });
  const head = { number: 1, timestamp: chain.timestamp };
  await assertMayOpen(
    { ...context, logger: { ...context.logger, debug: assert.fail as never } },
    testHash(1),
    head,
    true,
  );
  await assertMayOpen(context, jobId, head, false);

  chain.node.getTransactionReceipt = hangUp;
  await assert.doesNotReject(assertMayOpen(context, jobId, head, true));
});

test("a shared transaction is copied from the job's leader or siblings, if it names the job", async () => {
  const shared = signPayment(1, { data: packageHash });
  const restore = async (changes: State, siblings?: readonly Hex[]) => {
    const { context, update } = await arrange(changes);
    await update({ transactions: [payment, shared] }, OTHER_JOB);
    return (await restoreSharedTransaction(context, jobId, siblings)).transactions;
  };

  const groupLeader = OTHER_JOB.jobId;
  assert.deepEqual(await restore({ selection, groupLeader, transactions: [deposit] }), [deposit, shared]);
  assert.deepEqual(await restore({ selection }, [testHash(1), groupLeader]), [shared]);
  assert.deepEqual(await restore({ ...sent, groupLeader }), [payment]);
  assert.deepEqual(await restore({ groupLeader }), []);
});

test("a contract announces on chain, unless a way is named", async () => {
  const { context } = await arrange({});
  const ways = ([{}, { contract }, { contract, via: "both" }] as const).map((more) =>
    resolveVia({ ...context, ...more }),
  );
  assert.deepEqual(await Promise.all(ways), ["relays", "chain", "both"]);
});
