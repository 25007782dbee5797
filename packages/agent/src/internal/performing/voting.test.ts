import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import {
  commitmentSetDigest,
  contentHashOf,
  createSemaphore,
  derivePackageKeys,
  encodePackage,
  encryptPackage,
  Flag,
  type Hex,
  hashTerms,
  Outcome,
  openingOf,
  ReportCode,
  recoverSigner,
  signedCommitmentDigest,
  untilAborted,
  utf8,
  ZERO_HASH,
} from "@quorate/core/internal";
import { buildPackage, testDomain, testHash } from "@quorate/testkit";
import type { Envelope, EnvelopeBodies } from "@quorate/wire/internal";
import { AGENT_KEY, createTestGuard, OK_ANSWER, TestPerformer } from "../../testing/performer.ts";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { RunQueue } from "../capacity/schedule.ts";
import { reportTime } from "../planning/committing.ts";
import { type AnswerProgress, report, type WorkersPort } from "./answer.ts";
import type { PerformPorts } from "./perform-ports.ts";
import type { Answer } from "./vote-guard.ts";

/** Not the first place, so that a mix-up with a default shows. */
const OWN = 1;
const REPORT = { outcome: Outcome.Report, resultHash: ZERO_HASH };
const OK = { outcome: Outcome.Ok, resultHash: OK_ANSWER.resultHash };
const OTHER = { outcome: Outcome.Ok, resultHash: testHash(0xb) };
const ANSWER = { type: "answer", place: OWN, seen: [] } as const;

async function setUp(changes: Partial<PerformPorts> = {}, recipient?: Hex) {
  const world = new World({ own: OWN, flags: Flag.SetVotes });
  const { jobId } = world;
  const subject = await new TestPerformer(world, changes).open(recipient);

  const getCommitment = (answer: Answer): Hex => createTestGuard(world).fix(jobId, answer).commitment;
  const buildSet = (first = testHash(1)): Hex[] => [first, getCommitment(OK), testHash(3)];
  const seeSet = (place: number, commitments: readonly Hex[]): void =>
    subject.agent.send({ type: "peer-set", jobId, signed: { place, commitments, signature: "0x" } });
  const getBodies = <Kind extends keyof EnvelopeBodies>(wanted: Kind) =>
    subject.relays.messages.filter(({ kind }) => kind === wanted).map(({ body }) => body as EnvelopeBodies[Kind]);

  return { world, jobId, subject, getCommitment, buildSet, seeSet, getBodies };
}

describe("answering", () => {
  it("stores the result and records the vote in the guard and the journal", async () => {
    const { jobId, subject, getCommitment } = await setUp();
    const usage = { fuel: 1, elapsedMs: 2, outputBytes: 3 };
    subject.compute = async () => ({ ...OK_ANSWER, usage });

    await subject.perform(ANSWER);

    assert.deepEqual(subject.list("vote-fixed"), [{ ...OK, commitment: getCommitment(OK), usage }]);
    assert.equal(subject.guard.get(jobId)?.commitment, getCommitment(OK));
    assert.deepEqual(subject.store.getResult(jobId), utf8("42"));
  });

  it("runs the package in one of its own slots, or in one of the workers'", async (t) => {
    const [packageKey, plaintext] = [new Uint8Array(32), encodePackage(buildPackage())];
    const { root, blocks } = encryptPackage(plaintext, packageKey);
    const contentHash = contentHashOf(derivePackageKeys(packageKey).contentKey, plaintext);
    const usage = { fuel: 1, memoryBytes: 1, outputBytes: 2, elapsedMs: 3 };
    const run = async () => ({ kind: "ok", output: utf8("42"), usage, diagnostics: "" }) as const;
    const [enter, slots] = [t.mock.fn(async () => () => {}), t.mock.fn(() => 1)];
    const queued = t.mock.method(RunQueue.prototype, "enter");
    const remote: WorkersPort = {
      slots,
      answer: async (_, ports) => {
        await ports.enter?.(ports.signal);
        return OK_ANSWER;
      },
    };

    for (const workers of [undefined, remote]) {
      const sandbox = { supports: () => true, run };
      const world = new World({ own: 3, spares: 1, packageHash: root, contentHash });
      const subject = await new TestPerformer(world, {
        workers,
        sandbox,
        places: { ...createSemaphore(1), enter },
      }).open();
      for (const { cid, bytes } of blocks) subject.relays.blocks.set(cid, bytes);
      subject.agent.mine([{ eventName: "SparePromoted", args: { seat: 0, spare: 3 } }]);

      await subject.perform({ ...ANSWER, place: 3 });
      assert.equal(subject.guard.get(world.jobId)?.outcome, Outcome.Ok);
      assert.deepEqual([enter.mock.callCount(), slots.mock.callCount() > 0], [1, workers !== undefined]);

      const { startBy, seconds } = queued.mock.calls.at(-1)?.arguments[0] ?? assert.fail();
      assert.equal(startBy + seconds, reportTime(world.now, 400), "a spare's time starts with its promotion");
    }
  });

  it("limits the package to the policy's size", async (t) => {
    const answer = t.mock.fn<WorkersPort["answer"]>(async () => OK_ANSWER);
    const policy = buildPolicy({ limits: { packageBytes: 123_456 } });
    const { subject } = await setUp({ policy, workers: { slots: () => 1, answer } });

    await subject.perform(ANSWER);

    assert.equal(answer.mock.calls[0]?.arguments[0].maxPackageBytes, 123_456);
  });

  it("refuses a result that differs from any commitment published before a restore", async () => {
    for (const earlier of [[OTHER], [OK, OTHER], [OTHER, OK]]) {
      const { jobId, subject, getCommitment } = await setUp();

      await assert.rejects(subject.perform({ ...ANSWER, seen: earlier.map(getCommitment) }), { code: "VOTE_CONFLICT" });
      assert.deepEqual([subject.guard.get(jobId), subject.list("vote-fixed")], [undefined, []]);
    }
  });

  it("refuses a result if its earlier vote arrives from a relay while the program runs", async () => {
    const { jobId, subject, getCommitment } = await setUp();
    const commitment = getCommitment(REPORT);
    subject.compute = async () => {
      subject.agent.send({ type: "peer-commitment", jobId, commitment: { place: OWN, commitment, signature: "0x" } });
      return OK_ANSWER;
    };

    await assert.rejects(subject.perform(ANSWER), { code: "VOTE_CONFLICT" });

    await subject.perform({ ...ANSWER, seen: [commitment] });
    assert.deepEqual(subject.list("vote-fixed"), [{ ...REPORT, commitment }]);
  });

  it("recovers a vote by computing the same result, without waiting for the relays", async (t) => {
    const list = t.mock.fn(async () => []);
    const { subject, getCommitment } = await setUp({ relays: { list } as unknown as PerformPorts["relays"] });

    await subject.perform({ ...ANSWER, seen: [getCommitment(OK)] });

    assert.deepEqual(subject.list("vote-fixed"), [{ ...OK, commitment: getCommitment(OK) }]);
    assert.equal(list.mock.callCount(), 0);
  });

  it("asks the relays before a failed run becomes a report", async () => {
    const { jobId, subject, getCommitment } = await setUp();
    const body = { place: OWN, commitment: getCommitment(OK) };
    subject.relays.messages.push({ kind: "set-commitment", topic: jobId, sender: AGENT_KEY.address, body } as Envelope);
    subject.compute = async () => report(ReportCode.HostFailure, "crashed");

    await assert.rejects(subject.perform(ANSWER), { code: "VOTE_CONFLICT" });
  });

  it("journals a report's code and the start of its detail", async () => {
    const { subject, getCommitment } = await setUp();
    subject.compute = async () => report(ReportCode.WallTime, "x".repeat(501));

    await subject.perform(ANSWER);

    const details = { reportCode: ReportCode.WallTime, detail: "x".repeat(500) };
    assert.deepEqual(subject.list("vote-fixed"), [{ ...REPORT, commitment: getCommitment(REPORT), ...details }]);
  });

  it("runs nothing if the guard has the vote, or a published commitment is a report", async (t) => {
    const [guarded, reported] = [await setUp(), await setUp()];
    const compute = t.mock.fn(async () => OK_ANSWER);
    guarded.subject.compute = reported.subject.compute = compute;
    const { commitment } = guarded.subject.guard.fix(guarded.jobId, OTHER);
    const seen = [reported.getCommitment(REPORT)];

    await guarded.subject.perform(ANSWER);
    await reported.subject.perform({ ...ANSWER, seen });

    assert.deepEqual(guarded.subject.list("vote-fixed"), [{ ...OTHER, commitment }]);
    assert.deepEqual(reported.subject.list("vote-fixed"), [{ ...REPORT, commitment: seen[0] }]);
    assert.equal(compute.mock.callCount(), 0);
  });

  it("recovers no vote that contradicts a second published commitment", async () => {
    const { subject, getCommitment } = await setUp();
    const seen = [REPORT, OK].map(getCommitment);

    await assert.rejects(subject.perform({ ...ANSWER, seen }), { code: "VOTE_CONFLICT" });
    await assert.rejects(subject.perform({ type: "recall-vote", seen, answers: [OK] }), { code: "VOTE_CONFLICT" });
  });

  it("keeps the first of a result and a timeout report that race", async () => {
    const late = await setUp();
    late.subject.compute = async () => {
      await late.subject.perform({ type: "report", place: OWN, seen: [] });
      return OK_ANSWER;
    };
    await late.subject.perform(ANSWER);

    assert.equal(late.subject.guard.get(late.jobId)?.outcome, Outcome.Report);
    assert.equal(late.subject.store.getResult(late.jobId), undefined);

    const { subject, getCommitment } = await setUp();
    await subject.perform(ANSWER);
    await subject.perform({ type: "report", place: OWN, seen: [] });

    assert.deepEqual(subject.list("vote-fixed").at(-1), { ...OK, commitment: getCommitment(OK) });
  });

  it("doesn't vote once the answer is no longer wanted", async () => {
    const { jobId, subject } = await setUp();
    subject.compute = async () => {
      subject.stop.abort(new Error("no longer wanted"));
      return OK_ANSWER;
    };

    await assert.rejects(subject.perform(ANSWER), /no longer wanted/);
    assert.equal(subject.guard.get(jobId), undefined);
  });

  it("names the step that ran out of time in its report", async () => {
    const cases = [
      ["missing", ReportCode.PackageUnavailable],
      ["running", ReportCode.WallTime],
    ] as const;

    for (const [phase, code] of cases) {
      const phases = new Map<Hex, AnswerProgress>();
      const { jobId, subject } = await setUp({ phases });
      phases.set(jobId, phase);

      await subject.perform({ type: "report", place: OWN, seen: [] });
      assert.equal(subject.agent.state.jobs.get(jobId)?.vote?.reportCode, code);
    }
  });

  it("does nothing for a job that a reorg has removed, or that is closed", async () => {
    const { world, jobId, subject } = await setUp();
    subject.agent.record(world.rollBack(3));
    await subject.perform(ANSWER);

    subject.agent.record({ kind: "job-closed", jobId, at: world.now, why: "offer-expired" });
    await subject.perform(ANSWER);

    assert.equal(subject.guard.get(jobId), undefined);
  });
});

describe("a key wrap that doesn't open", () => {
  /** Answers a job whose opening names this key, and returns the vote's report code and the logged reasons. */
  async function answerWith(getKey: (own: Hex) => Hex | undefined, hasSeed = true) {
    const asked: unknown[] = [];
    const offerKey = async (...args: unknown[]): Promise<Hex | undefined> => {
      asked.push(...args);
      void setImmediate().then(() => subject.stop.abort());
      return getKey(subject.offerKey);
    };
    const { world, jobId, subject } = await setUp({ reader: fakeReader({ offerKey }) }, testHash(9));
    subject.agent.mine([world.committed(0)]);
    if (!hasSeed) subject.store.deleteSeed(jobId);

    await subject.perform(ANSWER).catch((error: Error) => assert.equal(error.name, "AbortError"));

    assert.deepEqual(asked, [world.blocks[1]?.facts[0]?.transactionHash, jobId, world.settings.provider]);
    const reasons = subject.logger.entries.filter(({ event }) => event === "offer_unknown");
    const code = subject.agent.state.jobs.get(jobId)?.vote?.reportCode;
    return { code, reason: reasons.map(({ fields }) => fields.reason).join() };
  }

  it("is reported at once if the job was opened with this machine's offer", async () => {
    assert.deepEqual(await answerWith((own) => own), { code: ReportCode.PackageMismatch, reason: "" });
  });

  it("isn't reported early if another machine may answer", async () => {
    const foreign = await answerWith(() => testHash(9));
    const unknown = await answerWith(() => undefined);
    const keyless = await answerWith(() => undefined, false);

    assert.deepEqual([foreign.code, unknown.code, keyless.code], [undefined, undefined, undefined]);
    assert.match(foreign.reason, /a different offer/);
    assert.match(unknown.reason, /Either its requester spoiled it/);
  });
});

describe("publishing a vote", () => {
  const PUBLISH = { place: OWN, validUntil: 2_000_000 };
  const TYPES = ["publish-commitment", "publish-set-commitment", "publish-opening"] as const;

  it("signs the recorded commitment for the job's terms, and reveals its salt only in the opening", async () => {
    const { world, jobId, subject, getBodies } = await setUp();
    const { provider } = world.settings;
    const vote = subject.guard.fix(jobId, OK);
    const { commitment } = vote;

    for (const type of TYPES) await subject.perform({ type, ...PUBLISH });

    assert.deepEqual(
      subject.relays.messages.map(({ kind }) => kind),
      ["commitment", "set-commitment", "opening"],
    );
    const { signature, ...signed } = getBodies("commitment")[0] ?? assert.fail();
    const termsHash = hashTerms(world.terms);
    const digest = signedCommitmentDigest({ jobId, termsHash, provider, commitment }, testDomain);
    assert.equal((await recoverSigner(digest, signature))?.toLowerCase(), AGENT_KEY.address.toLowerCase());
    assert.deepEqual([signed, ...getBodies("set-commitment")], Array(2).fill({ provider, place: OWN, commitment }));
    assert.deepEqual(getBodies("opening"), [{ provider, opening: openingOf(OWN, vote) }]);
  });

  it("publishes nothing without a recorded vote", async () => {
    const { subject } = await setUp();

    for (const type of TYPES) await assert.rejects(subject.perform({ type, ...PUBLISH }), { code: "VOTE_MISSING" });
    assert.deepEqual(subject.relays.messages, []);
  });

  it("restores a lost guard from the journal, unless its secret gives another commitment", async () => {
    const restore = async (commitment?: Hex, guarded?: Answer) => {
      const { world, jobId, subject, getCommitment, getBodies } = await setUp();
      if (guarded !== undefined) subject.guard.fix(jobId, guarded);
      const vote = { ...OK, commitment: commitment ?? getCommitment(OK) };
      subject.agent.record({ kind: "vote-fixed", jobId, at: world.now, ...vote });

      await subject.perform({ type: "publish-opening", ...PUBLISH });
      return [subject.guard.get(jobId)?.resultHash, getBodies("opening")[0]?.opening.resultHash];
    };

    assert.deepEqual(await restore(), [OK.resultHash, OK.resultHash]);
    assert.deepEqual(await restore(undefined, OTHER), [OTHER.resultHash, OTHER.resultHash], "the guard's vote wins");
    await assert.rejects(restore(testHash(7)), { code: "VOTE_CONFLICT" });
  });
});

describe("signing a set", () => {
  const SIGN = { type: "publish-set-signature", place: OWN, validUntil: 2_000_000 } as const;

  it("records the set, and signs it for the job's terms", async () => {
    const { world, jobId, subject, buildSet, seeSet, getBodies } = await setUp();
    const commitments = [...buildSet(), ZERO_HASH];
    subject.guard.fix(jobId, OK);
    seeSet(0, buildSet(testHash(2)));

    await subject.perform({ type: "fix-set", commitments });
    assert.deepEqual([subject.list("set-fixed"), subject.relays.messages], [[{ commitments }], []]);
    assert.equal(subject.logger.entries.find(({ event }) => event === "set_fixed")?.fields.members, 3);

    await subject.perform(SIGN);
    const [{ signature, ...signed } = assert.fail()] = getBodies("set-signature");
    const digest = commitmentSetDigest({ jobId, termsHash: hashTerms(world.terms), commitments }, testDomain);
    assert.deepEqual(signed, { provider: world.settings.provider, place: OWN, commitments });
    assert.equal((await recoverSigner(digest, signature))?.toLowerCase(), AGENT_KEY.address.toLowerCase());
    assert.equal(subject.relays.messages.length, 1);
  });

  it("neither records nor signs a set if a relay has its signature over another", async () => {
    for (const isJournaled of [false, true]) {
      const { world, jobId, subject, buildSet, seeSet } = await setUp();
      const commitments = buildSet();
      subject.guard.fix(jobId, OK);
      if (isJournaled) subject.agent.record({ kind: "set-fixed", jobId, at: world.now, commitments });
      seeSet(OWN, commitments);
      seeSet(OWN, buildSet(testHash(2)));

      const effect = isJournaled ? SIGN : ({ type: "fix-set", commitments } as const);
      await assert.rejects(subject.perform(effect), { code: "SET_CONFLICT" });
      assert.deepEqual([subject.guard.setOf(jobId), subject.relays.messages], [undefined, []]);
    }
  });

  it("journals the guard's set after a crash, even if a reorg has removed the job", async () => {
    const { world, jobId, subject, buildSet } = await setUp();
    subject.guard.fix(jobId, OK);
    const { commitments } = subject.guard.fixSet(jobId, buildSet());
    subject.agent.record(world.rollBack(3));

    await subject.perform({ type: "fix-set", commitments: buildSet(testHash(2)) });

    assert.deepEqual(subject.list("set-fixed"), [{ commitments }]);
  });

  it("signs only a set that both the journal and the guard have", async () => {
    const { world, jobId, subject, buildSet } = await setUp();
    subject.guard.fix(jobId, OK);
    subject.guard.fixSet(jobId, buildSet());
    await assert.rejects(subject.perform(SIGN), { code: "VOTE_MISSING" });

    subject.agent.record({ kind: "set-fixed", jobId, at: world.now, commitments: buildSet(testHash(2)) });
    await assert.rejects(subject.perform(SIGN), { code: "SET_CONFLICT" });
  });

  it("restores a lost guard's vote from the journal first", async () => {
    for (const isJournaled of [false, true]) {
      const { world, jobId, subject, buildSet, getCommitment } = await setUp();
      const [commitments, at] = [buildSet(), world.now];
      subject.agent.record({ kind: "vote-fixed", jobId, at, ...OK, commitment: getCommitment(OK) });
      if (isJournaled) subject.agent.record({ kind: "set-fixed", jobId, at, commitments });

      await subject.perform(isJournaled ? SIGN : { type: "fix-set", commitments });
      assert.deepEqual(subject.guard.setOf(jobId)?.commitments, commitments);
    }
  });
});

describe("after a job", () => {
  it("the offer's seed is deleted first, and the result on closing", async () => {
    const { jobId, subject } = await setUp();
    await subject.perform(ANSWER);

    await subject.perform({ type: "delete-keys" });
    assert.deepEqual([subject.store.getSeed(jobId), subject.store.getResult(jobId)], [undefined, utf8("42")]);

    subject.store.saveSeed(jobId, new Uint8Array(32));
    await subject.perform({ type: "close", why: "settled" });
    assert.deepEqual([subject.store.getSeed(jobId), subject.store.getResult(jobId)], [undefined, undefined]);
  });
});

it("following a job's messages subscribes to its topic, and doesn't vote", async () => {
  const topics: unknown[] = [];
  const subscribe = async function* (topic: Hex, { signal }: { readonly signal: AbortSignal }) {
    topics.push(topic);
    subject.stop.abort();
    await untilAborted(signal);
    yield* [];
  };
  const { jobId, subject } = await setUp({ relays: { subscribe } as unknown as PerformPorts["relays"] });

  await subject.perform({ type: "follow-messages" });

  assert.deepEqual([topics, subject.list("vote-fixed")], [[jobId], []]);
});
