import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, OfferFault } from "@quorate/core/internal";
import { assertCode, buildSignedOffer } from "@quorate/testkit";
import type { Hex } from "viem";
import type { TrustPolicy } from "../../../market/trust/policy.ts";
import { failWith, signPayment } from "../../../testing/fake-chain.ts";
import { ESCROW, JOB, OTHER_JOB, Phase, PROVIDERS, setUpUnpaidJobs } from "../../../testing/unpaid-jobs.ts";
import type { PanelRules } from "../offers/choose-panel.ts";
import type { JobRecord } from "../storage/record.ts";
import { JobOpener, type JobToOpen } from "./job-opener.ts";

const { jobId, stored } = JOB;
const [FIRST, SECOND, THIRD] = PROVIDERS;
const payment = signPayment();
const begun = { selection: stored, transactions: [{ ...payment, purpose: "deposit" }] } as const;
const refusal = new FatalError("OFFERS_REFUSED", "Refused.", { details: { providers: FIRST } });

/** `minOffers` has it wait for every offer. */
function createTask(changes: Partial<JobToOpen> = {}, rules: PanelRules = {}): JobToOpen {
  return { job: jobId, getRules: () => ({ minOffers: 3, ...rules }), ...changes };
}

const listPanel = ({ selection }: JobRecord) => selection?.offers.map(({ provider }) => provider);

test("a new request reserves its escrow, is paid without excluded providers, and is busy until it's released", async (t) => {
  const { context, read } = await setUpUnpaidJobs();
  const [opener, reserve] = [new JobOpener(context), t.mock.fn(async () => {})];
  await opener.open(createTask({ job: async () => jobId, reserve }, { exclude: [FIRST] }));
  assert.deepEqual(reserve.mock.calls[0]?.arguments, [jobId, ESCROW + 2n]);
  assert.deepEqual([listPanel(await read()), opener.isBusy], [[SECOND, THIRD], true]);

  opener.release(jobId);
  assert.equal(opener.isBusy, false);
});

test("a request that isn't published is neither paid for nor made again", async (t) => {
  const opener = new JobOpener((await setUpUnpaidJobs({ publishedAt: undefined })).context);
  await assertCode(opener.open(createTask()), "JOB_NOT_PUBLISHED");

  const job = t.mock.fn(failWith(refusal));
  await assertCode(opener.open(createTask({ job })), refusal.code);
  assert.equal(job.mock.callCount(), 1);
});

test("a refused panel gives way to two others, and any other error ends the attempt", async () => {
  const opener = new JobOpener((await setUpUnpaidJobs()).context);
  for (const [error, expected] of [
    [refusal, [ESCROW, ESCROW + 2n, ESCROW + 2n]],
    [new FatalError("WALLET_REFUSED", "No."), [ESCROW]],
  ] as const) {
    const escrows: bigint[] = [];
    const reserve = async (_: Hex, escrow: bigint): Promise<never> => {
      escrows.push(escrow);
      throw error;
    };
    await assertCode(opener.open(createTask({ reserve })), error.code);
    assert.deepEqual([escrows, opener.isBusy], [expected, false]);
  }
});

test("a job that another process opens during the offers counts as resumed", async () => {
  const { context, chain, phases } = await setUpUnpaidJobs();
  chain.views.checkOffers = () => {
    phases.set(jobId, Phase.Open);
    throw new FatalError("JOB_ALREADY_OPENED", "It's open.");
  };
  assert.deepEqual([(await new JobOpener(context).open(createTask())).resumed, chain.sent], [true, []]);
});

type Resumption = {
  /** Three seats, a spare and shadows. `n` is a newcomer, and `t` a trusted provider. */
  readonly places?: string;
  readonly quorum?: number;
  readonly welcomeNewcomers?: boolean;
  readonly policy?: Partial<TrustPolicy>;
  readonly rules?: PanelRules;
  readonly fitsBudget?: () => boolean;
};

const welcomeNewcomers = true;
const resumptions: readonly (readonly [string, Resumption, "paid" | "replaced"])[] = [
  ["is trusted", {}, "paid"],
  ["has a denied provider", { policy: { deny: [{ provider: FIRST }] } }, "replaced"],
  ["has an excluded provider", { rules: { exclude: [FIRST] } }, "replaced"],
  ["is over the budget", { fitsBudget: () => false }, "replaced"],
  ["has an unlisted spare", { places: "tttn" }, "replaced"],
  ["has an unlisted shadow", { places: "ttttn" }, "replaced"],
  ["is unlisted where anyone is accepted", { places: "nnnn", policy: { accept: "anyone" } }, "paid"],
  ["has a welcomed seat and shadow", { places: "ntttn", welcomeNewcomers }, "paid"],
  ["has two newcomers who may vote", { places: "nttn", welcomeNewcomers }, "replaced"],
  ["has two newcomers as shadows", { places: "ttttnn", welcomeNewcomers }, "replaced"],
  ["needs its newcomer for the quorum", { places: "nttt", quorum: 3, welcomeNewcomers }, "replaced"],
];

for (const [what, { places = "tttt", quorum = 2, policy, rules, fitsBudget, ...changes }, expected] of resumptions) {
  test(`a stored panel that ${what} is ${expected}`, async () => {
    const offers = [...places].map((kind) => buildSignedOffer(kind === "t" ? { provider: FIRST } : {}));
    const request = { ...JOB.record.request, seats: 3, quorum, spares: 1, shadows: 2 };
    const { context } = await setUpUnpaidJobs({
      ...begun,
      ...changes,
      request,
      selection: { ...stored, spares: 1, offers },
    });
    context.relays.subscribe = () => assert.fail("replaced");

    const opener = new JobOpener({ ...context, trustPolicy: { ...context.trustPolicy, ...policy } });
    const opening = opener.open(createTask({ fitsBudget, reserve: () => assert.fail("paid") }, rules));
    await assert.rejects(opening, { message: expected });
  });
}

test("a payment for a panel that is ruled out is waited for, but nothing is reserved or signed", async () => {
  const { context, chain, phases } = await setUpUnpaidJobs({ selection: stored, transactions: [payment] });
  const [opener, task] = [
    new JobOpener(context),
    createTask({ fitsBudget: () => false, onOffers: () => assert.fail() }),
  ];
  chain.onMined = (transaction) => Object.assign(transaction, { status: "reverted" });
  await assertCode(opener.open({ ...task, reserve: () => assert.fail() }), "TRANSACTION_REVERTED");

  phases.set(jobId, Phase.Open);
  assert.deepEqual([(await opener.open(task)).resumed, chain.sent.length], [true, 1]);
});

test("a stored panel that is refused gives way to a new one", async (t) => {
  const { context, chain } = await setUpUnpaidJobs({ ...begun, selection: { ...stored, offers: JOB.offers.slice(1) } });
  t.mock.method(chain.views, "checkOffers", () => [{ place: 0, fault: OfferFault.Expired }], { times: 1 });
  assert.equal((await new JobOpener(context).open(createTask())).escrow, ESCROW);
});

test("a resumed payment stops with its signal, and reserves nothing once it's canceled", async () => {
  const { context, chain, update } = await setUpUnpaidJobs(begun);
  const [opener, controller] = [new JobOpener(context), new AbortController()];
  chain.onMined = () => controller.abort(new Error("stop"));
  await assert.rejects(opener.open(createTask({ signal: controller.signal })), /stop/);

  await update({ canceledAt: 1 });
  await assertCode(opener.open(createTask({ reserve: () => assert.fail() })), "JOB_CANCELED");
});

test("a request that waits for spares doesn't ask the relays who else could offer", async (t) => {
  for (const waitForSpares of [true, false]) {
    const { context } = await setUpUnpaidJobs({ request: { ...JOB.record.request, spares: 1 } });
    const listProfiles = t.mock.method(context.relays, "listProfiles");
    const task = createTask({ onOffers: () => assert.fail("gathered") }, { minOffers: undefined, waitForSpares });

    await assert.rejects(new JobOpener(context).open(task), /gathered/);
    assert.equal(listProfiles.mock.callCount() === 0, waitForSpares);
  }
});

type Wait = {
  /** When the account's other job gets its panel, relative to this one's request. */
  readonly other?: "before" | "after" | "never";
  readonly releases?: boolean;
  readonly waitedMs?: number;
  readonly timeoutMs?: number;
  readonly secondsLeft?: number;
};

const waits: readonly (readonly [string, Wait, number])[] = [
  ["starts over while an earlier job runs", {}, 2],
  ["starts over if an earlier job has just ended", { releases: true }, 2],
  ["ends if no other job ran", { other: "never", releases: true }, 1],
  ["ends if a later request was served", { other: "after" }, 1],
  ["ends if everyone had answered by half time", { waitedMs: 60_000 }, 1],
  ["ends after the caller's own timeout", { timeoutMs: 120_000 }, 1],
  ["ends if the request is about to expire", { secondsLeft: 299 }, 1],
];

for (const [
  claim,
  { other = "before", releases, waitedMs = 60_001, timeoutMs, secondsLeft = 300 },
  expected,
] of waits) {
  test(`a wait without offers ${claim}`, async (t) => {
    const { context, chain } = await setUpUnpaidJobs();
    const opener = new JobOpener(context);
    chain.timestamp = JOB.record.request.expiry - secondsLeft;

    let paying: Promise<unknown> | undefined;
    const serveOther = (): Promise<void> =>
      new Promise((resolve, reject) => {
        paying = opener.open(createTask({ job: OTHER_JOB.jobId, approve: async () => resolve() })).catch(reject);
      });
    if (other === "before") await serveOther();

    let rounds = 0;
    const endWithoutOffers = async (): Promise<object> => {
      rounds += 1;
      if (other === "after" && rounds === 1) await serveOther();
      if (releases) opener.release(OTHER_JOB.jobId);
      return { done: true };
    };
    const { subscribe } = context.relays;
    const silence = { [Symbol.asyncIterator]: () => ({ next: endWithoutOffers }) } as never;
    context.relays.subscribe = (topic, options) => (topic === jobId ? silence : subscribe(topic, options));
    t.mock.method(performance, "now", () => (rounds === 0 ? 0 : waitedMs));

    await assert.rejects(
      opener.open(createTask({ onOffers: () => assert.fail("gathered") }, { timeoutMs })),
      /gathered/,
    );
    await paying;
    assert.equal(rounds, expected);
  });
}
