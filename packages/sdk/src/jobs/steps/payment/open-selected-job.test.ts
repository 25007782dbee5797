import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { FatalError, OfferFault } from "@quorate/core/internal";
import { assertCode } from "@quorate/testkit";
import { encodeErrorResult } from "viem";
import { decodeContractError } from "../../../chain/errors/errors.ts";
import { signPayment } from "../../../testing/fake-chain.ts";
import { ESCROW, JOB, Phase, PROVIDERS, setUpUnpaidJobs, toSelection } from "../../../testing/unpaid-jobs.ts";
import type { RequesterContract } from "../context.ts";
import { openSelectedJob, prepareOpening } from "./open-selected-job.ts";
import { findRefusedProviders } from "./refusals.ts";

const { jobId, selection, stored, offers } = JOB;
const payment = signPayment();

test("a job is paid for once, however often it's opened", async () => {
  const { context, chain } = await setUpUnpaidJobs();
  const opened = await openSelectedJob(context, jobId, selection);
  assert.deepEqual(opened, { jobId, hash: chain.sent[0]?.hash, escrow: ESCROW, resumed: false });
  assert.deepEqual(await openSelectedJob(context, jobId, selection), { ...opened, resumed: true });
  assert.deepEqual(chain.listCalls(), ["open"]);
});

test("a journaled payment is sent again, instead of a new one", async () => {
  const { context, chain } = await setUpUnpaidJobs({ selection: stored, transactions: [payment] });
  assert.deepEqual(await openSelectedJob(context, jobId), { jobId, hash: payment.hash, escrow: ESCROW, resumed: true });
  assert.equal(chain.sent.length, 1);
});

test("a job that was opened elsewhere has no hash here", async () => {
  const { context, phases } = await setUpUnpaidJobs({ transactions: [{ ...payment, purpose: "deposit" }] });
  phases.set(jobId, Phase.Open);
  assert.deepEqual(await openSelectedJob(context, jobId), { jobId, escrow: 0n, resumed: true });
});

const panelRule = { deny: [], require: [PROVIDERS[2]] };
const unwilling = { ...selection, chosen: selection.chosen.map((place) => ({ ...place, panelRule })) };

for (const [what, changes, panel, code] of [
  ["without a panel", {}, undefined, "SELECTION_MISSING"],
  ["for an incomplete panel", {}, { ...selection, complete: false }, "SELECTION_INCOMPLETE"],
  ["for a panel that its members would decline", {}, unwilling, "OFFERS_REFUSED"],
  ["for a canceled job", { canceledAt: 1, transactions: [payment] }, selection, "JOB_CANCELED"],
] as const) {
  test(`nothing is sent ${what}`, async () => {
    const { context, chain } = await setUpUnpaidJobs(changes);
    await assertCode(openSelectedJob(context, jobId, panel), code);
    assert.deepEqual(chain.sent, []);
  });
}

test("nothing is sent for a job that is canceled during its simulation", async () => {
  const { context, chain, update } = await setUpUnpaidJobs({ selection: stored });
  chain.node.call = () => update({ canceledAt: 1 }).then(() => ({}));
  await assertCode(openSelectedJob(context, jobId), "JOB_CANCELED");
  assert.deepEqual(chain.sent, []);
});

test("nothing is sent while the relays lack any block of the package", async (t) => {
  const { context, chain } = await setUpUnpaidJobs({ selection: stored });
  const { signal } = t;
  const getBlock = t.mock.method(context.relays, "getBlock");
  for (const { cid } of JOB.blocks) {
    context.relays.faults.loseBlock = (asked) => asked === cid;
    await assertCode(openSelectedJob(context, jobId, undefined, { signal }), "PACKAGE_NOT_ON_RELAYS");
  }
  assert.deepEqual([chain.sent, getBlock.mock.calls[0]?.arguments[1]], [[], { signal }]);
});

test("a call that only looks says what became of the payment, and sends no other", async () => {
  for (const [transactions, mined, code] of [
    [[], payment, "JOB_NOT_OPEN"],
    [[payment], payment, "TRANSACTION_REVERTED"],
    [[payment], signPayment(0, { value: 1n }), "TRANSACTION_REPLACED"],
  ] as const) {
    const { context, chain } = await setUpUnpaidJobs({ selection: stored, transactions });
    chain.mine(mined, { status: "reverted" });
    await assertCode(openSelectedJob(context, jobId, undefined, { onlyLook: true }), code);
    assert.deepEqual(chain.sent, []);
  }
});

for (const [code, phase, isResumed] of [
  ["JOB_ALREADY_OPENED", Phase.Open, true],
  ["TRANSACTION_REPLACED", Phase.Open, true],
  ["TRANSACTION_REPLACED", Phase.None, false],
  ["WALLET_REFUSED", Phase.Open, false],
] as const) {
  test(`${code} in phase ${phase} ${isResumed ? "means that the job is open" : "is an error"}`, async () => {
    const { context, phases } = await setUpUnpaidJobs({ selection: stored });
    const open = (): never => {
      phases.set(jobId, phase);
      throw new FatalError(code, "It failed.");
    };

    const opening = openSelectedJob({ ...context, contract: { open } as unknown as RequesterContract }, jobId);
    if (isResumed) assert.deepEqual(await opening, { jobId, escrow: ESCROW, resumed: true });
    else await assertCode(opening, code);
  });
}

test("the stored key wraps are kept only for exactly the same panel", async () => {
  const request = { ...JOB.record.request, spares: 1, shadows: 1 };
  for (const [before, panel, isKept] of [
    [stored, selection, true],
    [stored, toSelection(offers.toSpliced(1, 1)), false],
    [stored, toSelection(offers), false],
    [{ ...stored, offers }, toSelection(offers, 1), false],
  ] as const) {
    const { context, read } = await setUpUnpaidJobs({ request, selection: before });
    await prepareOpening(context, await read(), panel, undefined);
    assert.equal((await read()).selection?.offers[0]?.keyWrap === offers[0]?.keyWrap, isKept);
  }
});

test("a refusal names its providers by place or by address", () => {
  const args = [[1, 9].map((place) => ({ place, fault: OfferFault.Expired }))] as const;
  const reverted = decodeContractError(encodeErrorResult({ abi: jobMarketAbi, errorName: "BadOffers", args }));
  const named = new FatalError("OFFERS_REFUSED", "Refused.", { details: { providers: PROVIDERS[1] } });
  for (const error of [reverted, named]) assert.deepEqual(findRefusedProviders(error, selection), [PROVIDERS[1]]);
});
