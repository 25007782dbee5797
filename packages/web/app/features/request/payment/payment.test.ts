import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { JobOptions, RunOptions, RunProposal, SecondPanelPlan } from "@quorate/sdk/internal/jobs";
import type { ResultPlan } from "@quorate/sdk/internal/links";
import type { JobRecord, OpenedJobs } from "@quorate/sdk/internal/steps";
import { testAddress, testHash } from "@quorate/testkit";
import { getAddress, type Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { takeOver } from "../../../data/handover.ts";
import type { TaskRun, TaskWork } from "../../../data/task-runs.ts";
import { getQuote } from "../terms/quote.ts";
import { allowQuote } from "./allowance.ts";
import { GAS_PER_JOB, getFunding, toBatchRequest } from "./batch-payment.ts";
import { type Consent, continueRun, type RunPorts } from "./continue-run.ts";
import { requireAsShown } from "./link-payment.ts";
import { getPaidElsewhere, type JobSources, mayHaveSecondPanel, requireNotPaidElsewhere } from "./paid-elsewhere.ts";
import { chooseJobStep, mayResumeBatch } from "./unattended.ts";

const [first, second, stranger] = [testAddress(0xa1), testAddress(0xb2), testAddress(0xc3)];
const options = { token: testAddress(9), priceCeiling: 1_400n, carrierFee: 70n } as JobOptions;

/** Continues a run, and returns what the SDK was given and what happened before. */
async function start(consent: Consent, page: Partial<RunPorts<RunOptions>> = {}) {
  const calls: string[] = [];
  const plans: SecondPanelPlan[] = [];
  const given = await continueRun(consent, {
    isBurner: false,
    canSend: true,
    hasForm: true,
    isConfirmed: () => true,
    signal: new AbortController().signal,
    refreshNetwork: async () => calls.push("refresh"),
    async resumeRun(runOptions) {
      calls.push("resume");
      return runOptions;
    },
    onWait() {},
    onEvent() {},
    onPlan: (plan) => plans.push(plan),
    ...page,
  });
  return { given, calls, plans };
}

async function pays(consent: Consent, escrow: bigint, providers = [first, second]) {
  const chosen = providers.map((provider) => ({ offer: { provider } }));
  const { given } = await start(consent);
  return await given.confirm?.({ escrow, selection: { chosen } } as unknown as RunProposal);
}

describe("a job's first panel", () => {
  it("is paid only after a press, and not one base unit above what was confirmed", async () => {
    const consent = { pay: { escrow: 100n } };
    assert.deepEqual(
      [await pays(consent, 99n), await pays(consent, 100n), await pays(consent, 101n)],
      [true, true, false],
    );
    assert.deepEqual([await pays({}, 0n), await pays({ secondPanel: true }, 1n)], [false, false]);
  });

  it("has only providers that were shown, in any letter case", async () => {
    const consent = { pay: { escrow: 100n, providers: [getAddress(second), first] } };
    assert.equal(await pays(consent, 100n), true);
    assert.equal(await pays(consent, 100n, [first, stranger]), false);
    assert.equal(await pays(consent, 100n, [stranger, first]), false);
  });

  it("may cost the checkout's limit without a second panel, and nothing before the offers were reviewed", async () => {
    const quote = getQuote([], { options, secondPanel: true, jobs: 1 });
    const consent = { pay: allowQuote(quote, false) };

    assert.deepEqual([await pays(consent, quote.maxCost), await pays(consent, quote.maxCost + 1n)], [true, false]);
    assert.equal(await pays({ pay: allowQuote(quote, true) }, 1n), false);
  });
});

describe("a second panel", () => {
  const plan = { options };
  const decide = async (consent: Consent, page: Partial<RunPorts<RunOptions>>, wanted: SecondPanelPlan = plan) => {
    const { given, plans } = await start(consent, page);
    return { isHired: await given.confirmSecondPanel?.(wanted), shown: plans };
  };
  const hired = { isHired: true, shown: [] };
  const waiting = { isHired: false, shown: [plan] };

  it("waits for its own press, with the requester's wallet", async () => {
    assert.deepEqual(await decide({ secondPanel: true }, {}), hired);
    assert.deepEqual(await decide({ pay: { escrow: 1n } }, {}), waiting);
    assert.deepEqual(await decide({ secondPanel: true }, { canSend: false }), waiting);
  });

  it("needs no press with the test wallet, in the tab that paid for the first", async () => {
    assert.deepEqual(await decide({}, { isBurner: true }), hired);
    assert.deepEqual(await decide({}, { isBurner: true, hasForm: false }), waiting);
    assert.deepEqual(await decide({}, { isBurner: true, isConfirmed: () => false }), waiting);
  });

  it("is left to the SDK when the budget is spent, and explained when providers are missing", async () => {
    assert.deepEqual(await decide({}, {}, { obstacle: "budget" }), hired);

    const short = { obstacle: "providers" } as const;
    assert.deepEqual(await decide({ secondPanel: true }, {}, short), { isHired: false, shown: [short] });
  });
});

describe("a run", () => {
  it("reads the market's founders again before any payment", async () => {
    assert.deepEqual((await start({ pay: { escrow: 1n } })).calls, ["refresh", "resume"]);
    assert.deepEqual((await start({ secondPanel: true })).calls, ["refresh", "resume"]);
    assert.deepEqual((await start({ secondPanel: false })).calls, ["resume"]);
  });

  it("neither sends a pending payment again nor prompts the wallet, unless the press says so", async () => {
    const read = ({ given }: { given: RunOptions }) => [given.pendingPayment, given.redelivery];
    assert.deepEqual(read(await start({})), [{ onlyLook: true }, false]);
    assert.deepEqual(read(await start({}, { isBurner: true })), [{ onlyLook: true }, true]);
    assert.deepEqual(read(await start({ pendingPayment: {}, redelivery: true })), [{}, true]);
  });
});

describe("without a press", () => {
  type Facts = Parameters<typeof chooseJobStep>[0];
  const toRecord = (purpose: string, askedWalletAt?: number) =>
    ({ transactions: [{ purpose }], askedWalletAt }) as unknown as Facts["record"];
  const choose = (facts: Partial<Facts>) =>
    chooseJobStep({
      stage: "published",
      record: undefined,
      canSend: true,
      isConfirmed: true,
      allowance: { escrow: 1n },
      ...facts,
    });

  it("only the tab in which Pay was pressed pays, with the requester's wallet and that press's allowance", () => {
    assert.equal(choose({}), "pay");
    for (const facts of [
      { isConfirmed: false },
      { canSend: false },
      { allowance: undefined },
      { stage: "reading" } as const,
    ])
      assert.equal(choose(facts), undefined);
  });

  it("anyone follows a paid job", () => {
    for (const stage of ["open", "settled"] as const) assert.equal(choose({ stage, canSend: false }), "follow");
  });

  it("a payment is followed once it's known to be sent, and otherwise the user is asked", () => {
    const steps = [toRecord("open"), toRecord("open", 5), toRecord("approve"), undefined].map((record) =>
      choose({ stage: "opening", record }),
    );
    assert.deepEqual(steps, ["follow", "ask", "ask", "ask"]);
  });

  it("a batch goes on only if it was confirmed here, or has nothing left to pay", () => {
    const ready = {
      canStart: true,
      isAwaitingHistory: false,
      isOver: false,
      isConfirmed: true,
      jobs: { all: 3, paid: 2 },
    };
    assert.equal(mayResumeBatch(ready), true);
    assert.equal(mayResumeBatch({ ...ready, isConfirmed: false, jobs: { all: 3, paid: 3 } }), true);
    for (const facts of [{ isConfirmed: false }, { canStart: false }, { isAwaitingHistory: true }, { isOver: true }])
      assert.equal(mayResumeBatch({ ...ready, ...facts }), false);
  });

  it("an earlier press counts only after a reload within a minute", () => {
    const left = { ids: ["a"], leftAt: 1_000_000 };
    assert.equal(takeOver(left, "reload", 1_059_999), left);
    assert.deepEqual(takeOver(left, "reload", 1_060_000), {});
    assert.deepEqual(takeOver(left, "navigate", 1_000_001), {});
  });
});

describe("a batch", () => {
  const work = { tasks: [] } as unknown as TaskWork;
  const run: TaskRun = {
    id: "b",
    label: "",
    createdAt: 0,
    owner: first,
    count: 25,
    perJob: 10,
    wishes: options,
    secondPanel: true,
    jobs: {},
    opened: [],
    costs: {},
  };
  const begun = { ...run, jobs: { 0: testHash(1) }, opened: [0] };

  it("funds only its unpaid jobs, and their second panels if the wallet can", () => {
    const { maxCost, maxTotal } = getQuote([], { options, secondPanel: true, jobs: 2 });
    assert.deepEqual(getFunding(begun, maxTotal, 3n), { amount: maxTotal, gas: 6n * GAS_PER_JOB });
    assert.equal(getFunding(begun, maxTotal - 1n, 3n).amount, maxCost);
    assert.equal(getFunding({ ...begun, secondPanel: undefined }, maxTotal, 3n).amount, maxCost);
  });

  it("runs on the terms that were shown", () => {
    const { id, fingerprint, perJob, options: terms, secondPanel, retry, earlier } = toBatchRequest(run, work, false);
    assert.deepEqual(
      [id, fingerprint, perJob, terms, secondPanel, retry, earlier],
      ["b", "b", 10, options, true, false, undefined],
    );
    assert.equal(toBatchRequest({ ...run, secondPanel: undefined }, work, false).secondPanel, false);
  });

  it("names what it has paid for and lost, also if an earlier release began it", () => {
    const progress = { lost: 7n } as TaskRun["progress"];
    const { earlier } = toBatchRequest({ ...begun, costs: { 0: 5n }, leftOut: [4], progress }, work, false);
    assert.deepEqual(earlier, { jobs: begun.jobs, costs: { 0: 5n }, lost: 7n, leftOut: { 4: "" } });
    assert.equal(toBatchRequest({ ...run, secondPanel: undefined }, work, false).earlier?.lost, 0n);
  });
});

describe("work that may have gone on in another browser", () => {
  const [own, replaced, later, other] = [testHash(1), testHash(2), testHash(3), testHash(4)];
  const terms = { id: "b", label: "May", createdAt: 100_000_000, owner: first, count: 3, perJob: 1, wishes: options };
  const direct: TaskRun = { ...terms, jobs: { 0: own }, requested: [replaced, own], opened: [0], costs: {} };
  const funded = { ...direct, purse: testHash(7) };
  const found = (...jobIds: Hex[]): OpenedJobs => ({ jobIds, isComplete: true });
  const incomplete = { jobIds: [], isComplete: false };

  const createSources = (opened: OpenedJobs, labels: Record<Hex, string> = {}): JobSources => ({
    findOpened: async () => opened,
    getRecord: async (jobId) => (labels[jobId] === undefined ? undefined : { label: labels[jobId], createdAtBlock: 5 }),
  });
  const ask = (run: TaskRun, sources: JobSources, accepted?: OpenedJobs, runs: TaskRun[] = []) =>
    requireNotPaidElsewhere(run, runs, sources, accepted).catch((error) => getPaidElsewhere(error) ?? error);

  it("stops a batch whose payer has paid for jobs that it doesn't list", async () => {
    for (const run of [direct, funded]) {
      assert.equal(await ask(run, createSources(found(own, replaced))), undefined);
      assert.deepEqual(await ask(run, createSources(found(own, later))), found(later));
    }
  });

  it("searches its payer's jobs from its first request, or from a day before it began", async () => {
    const searches: unknown[] = [];
    const findOpened: JobSources["findOpened"] = async (...search) => {
      searches.push(search);
      return found();
    };
    await ask(funded, { ...createSources(found(), { [replaced]: "May (1/3)" }), findOpened });
    await ask(direct, { ...createSources(found()), findOpened });

    assert.deepEqual(searches, [
      [privateKeyToAddress(funded.purse), { block: 5 }],
      [first, { time: 13_600 }],
    ]);
  });

  it("stops a batch that has only got its jobs' keys, but not for the wallet's other work", async () => {
    const sources = createSources(found(later, other), { [later]: "May (2/3)", [other]: "June" });
    assert.deepEqual(await ask(funded, sources), found(later, other));
    assert.deepEqual(await ask(direct, sources), found(later));
    assert.equal(await ask(direct, sources, undefined, [{ ...direct, id: "twin", requested: [later] }]), undefined);
    assert.equal(await ask({ ...funded, requested: undefined }, sources), undefined);
  });

  it("stops a batch after an incomplete search, and goes on only despite what the user was shown", async () => {
    assert.deepEqual(await ask(funded, createSources(incomplete)), incomplete);
    assert.deepEqual(await ask(funded, createSources(incomplete), found(later)), incomplete);
    assert.equal(await ask(funded, createSources(incomplete), incomplete), undefined);

    const sources = createSources(found(later, other));
    assert.deepEqual(await ask(funded, sources, found(later)), found(later, other));
    assert.equal(await ask({ ...funded, ignored: [other] }, sources, found(later)), undefined);
  });

  it("warns before a second panel, unless this browser has every job that was paid for since the first", async () => {
    const record = { request: { requester: first }, createdAtBlock: 5 } as JobRecord;
    const warns = (opened: OpenedJobs) => mayHaveSecondPanel(record, createSources(opened, { [own]: "May" }));
    assert.deepEqual(await Promise.all([found(own), found(own, later), incomplete].map(warns)), [false, true, true]);
  });
});

it("a link is paid for only if it lacks the result, and has the warnings that were shown", () => {
  const plan = { warnings: ["A recount."] } as unknown as ResultPlan;
  const published = { ...plan, published: {} } as ResultPlan;
  assert.equal(requireAsShown(plan, { ...plan }), plan);

  for (const [current, shown] of [
    [published, plan],
    [plan, { ...plan, warnings: [] }],
    [plan, undefined],
    [undefined, undefined],
  ])
    assert.throws(() => requireAsShown(current, shown), { code: "FORM_INCOMPLETE" });
});
