import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { RetryableError } from "@quorate/core";
import { testAddress, testHash } from "@quorate/testkit";
import { failWith, revertWith, signPayment } from "../../../testing/fake-chain.ts";
import { ESCROW, JOB, OTHER_JOB, setUpUnpaidJobs, type UnpaidJob } from "../../../testing/unpaid-jobs.ts";
import type { RequesterContract } from "../context.ts";
import { openTogether } from "./open-together.ts";
import { PaymentQueue } from "./payment-queue.ts";

const BOTH = [JOB, OTHER_JOB];
const unknown = new RetryableError("TRANSACTION_UNKNOWN", "It may still be mined.");

function pay(queue: PaymentQueue, job: UnpaidJob, signal?: AbortSignal): ReturnType<PaymentQueue["pay"]> {
  return queue.pay(async () => ({ ...job, transactionCount: 0 }), signal);
}

test("jobs that are ready together are opened by one transaction, which each of them journals", async () => {
  const { context, chain } = await setUpUnpaidJobs();
  const queue = new PaymentQueue(context);
  const opened = await Promise.all(BOTH.map((job) => pay(queue, job)));

  assert.deepEqual(chain.listCalls(), ["multicall"]);
  assert.deepEqual(
    opened,
    BOTH.map(({ jobId }) => ({ jobId, hash: chain.sent[0]?.hash, escrow: ESCROW, resumed: false })),
  );
});

for (const [what, changes] of [
  ["has a transaction", { transactions: [signPayment()] }],
  ["has asked a wallet", { askedWalletAt: 1 }],
  ["is canceled", { canceledAt: 1 }],
  ["is paid in another token", { request: { ...JOB.record.request, token: testAddress(9) } }],
] as const) {
  test(`a job that ${what} joins no group`, async () => {
    const { context, chain } = await setUpUnpaidJobs(changes);
    assert.deepEqual([await openTogether(context, BOTH), chain.sent], [[], []]);
  });
}

test("nothing is prepared for a group of one, a contract or a wallet", async () => {
  const { context, chain, read } = await setUpUnpaidJobs();
  await openTogether(context, [JOB]);
  await openTogether({ ...context, contract: {} as RequesterContract }, BOTH);
  await openTogether({ ...context, client: chain.walletClient }, BOTH);
  assert.equal((await read()).selection, undefined);
});

test("the jobs of a group that fails are opened alone, unless its payment may still arrive", async (t) => {
  for (const [error, calls] of [
    [revertWith(""), ["open", "open"]],
    [unknown, []],
  ] as const) {
    const { context, chain } = await setUpUnpaidJobs();
    t.mock.method(chain.node, "call", failWith(error), { times: 1 });

    const queue = new PaymentQueue(context);
    await Promise.allSettled(BOTH.map((job) => pay(queue, job)));
    assert.deepEqual(chain.listCalls(), calls);
  }
});

test("if one caller aborts its group, only the other's job is paid for", async () => {
  const { context, chain, phases } = await setUpUnpaidJobs();
  const [queue, controller] = [new PaymentQueue(context), new AbortController()];
  chain.node.call = async () => ({ data: controller.abort(new Error("stop")) });

  await Promise.all([assert.rejects(pay(queue, JOB, controller.signal), /stop/), pay(queue, OTHER_JOB)]);
  assert.deepEqual([...phases.keys()], [OTHER_JOB.jobId]);
});

test("a panel that another process has begun to pay for isn't replaced", async () => {
  const deposit = { ...signPayment(), purpose: "deposit" } as const;
  const selection = { ...JOB.stored, offers: JOB.offers.slice(1) };
  const { context } = await setUpUnpaidJobs({ selection, transactions: [deposit] });
  assert.equal((await pay(new PaymentQueue(context), JOB)).escrow, ESCROW + 2n);
});

test("jobs that get ready during a group's payment wait for their own turn with the sending lock", async (t) => {
  const { context } = await setUpUnpaidJobs();
  const readsByTurn: boolean[] = [];
  const get = t.mock.method(context.keyStore, "get");
  const queue = new PaymentQueue(context, async (send) => {
    const result = await send();
    readsByTurn.push(get.mock.calls.some(({ arguments: [jobId] }) => jobId === testHash(1)));
    return result;
  });

  const [offers, other] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const prepare = (number: number) =>
    offers.promise.then(() => ({ ...JOB, jobId: testHash(number), transactionCount: 0 }));
  const later = Promise.allSettled([1, 2].map((number) => queue.pay(() => prepare(number), undefined)));
  const group = Promise.all(BOTH.map((job) => pay(queue, job)));
  await setImmediate();

  // The later jobs get ready behind another task, and the group stops waiting for them before that ends.
  const exclusive = queue.runExclusive(() => other.promise, undefined);
  offers.resolve();
  await setImmediate();
  t.mock.timers.runAll();
  t.mock.timers.reset();
  await setImmediate();
  other.resolve();

  await Promise.all([exclusive, group, later]);
  assert.deepEqual(readsByTurn, [false, false, false]);
});

test("a job that gets ready during a payment shares a transaction with one that begins before that ends", async () => {
  const { context, chain } = await setUpUnpaidJobs();
  const queue = new PaymentQueue(context);
  const [payment, offers] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const paying = queue.runExclusive(() => payment.promise, undefined);

  const first = pay(queue, JOB);
  await setImmediate();
  const second = queue.pay(() => offers.promise.then(() => ({ ...OTHER_JOB, transactionCount: 0 })), undefined);
  payment.resolve();
  await paying;
  await setImmediate();
  offers.resolve();

  await Promise.all([first, second]);
  assert.deepEqual(chain.listCalls(), ["multicall"]);
});
