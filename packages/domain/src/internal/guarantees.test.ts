import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { nullifierOf, personOf, type Subject, subjectFromSecret } from "@quorate/proofs/internal";
import { createLogger } from "@quorate/service/internal";
import { assertCode, recordingLogger } from "@quorate/testkit";
import { day, incomeTopic, papers, startS, World } from "../testing/world.ts";
import { domainStatus } from "./offline.ts";
import { createRecords } from "./storage/records.ts";
import { createSubjects } from "./storage/subjects.ts";

const from = day(startS - 86_400 * 30);
const until = day(startS + 86_400 * 30);
const otherPapers = { ...papers, documentNumber: "Y-9", name: "Second Person" };
const getSubject = (world: World, secret: number): Subject =>
  subjectFromSecret(new Uint8Array(32).fill(secret), world.identity.provider);

/** Registers a second subject with a similar record, and returns their code. */
async function registerSecond(world: World): Promise<string> {
  world.close();
  await world.importCsv(`employee,income,from,until,budget\nE2,40000,${from},${until},3\n`);
  const { code } = await world.register("E2", otherPapers);
  await world.open();
  return code;
}

/** A question about the second subject. */
async function aboutSecond(world: World, second: Subject): Promise<Parameters<World["quote"]>[0]> {
  const { records, root } = await world.records(second);
  return { subject: second, leaf: records[0]?.leaf as bigint, root: root as bigint, person: personOf(otherPapers) };
}

/** Asks until the agent refuses, and answers each question. */
async function askAll(world: World, changes: Parameters<World["quote"]>[0] = {}): Promise<(string | undefined)[]> {
  const states: (string | undefined)[] = [];
  for (let n = 0; n < 8; n += 1) {
    const quoted = await world.quote(changes).catch(() => undefined);
    if (quoted === undefined) return states;
    world.ask(quoted.quote);
    await world.work();
    states.push(world.market.statusOf(quoted.quote)?.status);
  }
  throw new Error("the agent never refuses");
}

const used = (world: World): unknown[] =>
  world.state.db
    .prepare("SELECT i FROM use ORDER BY i")
    .all()
    .map(({ i }) => i);

describe("enrollment", () => {
  const issueCode = (world: World, lifeS = 86_400): string =>
    createSubjects(world.state).createCode(1, startS, lifeS).code;
  const enroll = async (world: World, subject: Subject, code?: string): Promise<string> => {
    const reply = await world.speak("enrol", { nk: subject.nk, papers, ...(code && { code }) }, subject);
    return reply.kind === "refused" ? reply.code : reply.kind;
  };

  it("refuses a wrong or expired code even with a known key", async () => {
    using world = await World.start();
    await assertCode(enroll(world, world.subject, "0000-0000-0000-0000"), "CANNOT_ANSWER");
    await assertCode(enroll(world, world.subject, issueCode(world, -1)), "CANNOT_ANSWER");
    assert.equal(await enroll(world, world.subject), "enrolled");
  });

  it("repeats a lost reply after the code's expiry, but only to the key that used it", async () => {
    using world = await World.start();
    const code = issueCode(world);
    await enroll(world, getSubject(world, 8), code);
    world.state.db.exec("UPDATE enrolment_code SET expiry = 0");

    assert.equal(await enroll(world, getSubject(world, 8), code), "enrolled");
    await assertCode(enroll(world, getSubject(world, 9), code), "CANNOT_ANSWER");
  });

  it("refuses a replaced key, and leaves the code valid", async () => {
    using world = await World.start();
    const renewed = getSubject(world, 8);
    await enroll(world, renewed, issueCode(world));

    const code = issueCode(world);
    assert.equal(await enroll(world, world.subject, code), "KEY_RETIRED");
    await assertCode(world.records(), "CANNOT_ANSWER");
    assert.equal(await enroll(world, renewed, code), "enrolled");
  });
});

describe("a nullifier key", () => {
  it("of another subject is refused like an unknown code, and invalidates the code", async () => {
    const logger = recordingLogger();
    using world = await World.start({ logger });
    const code = await registerSecond(world);
    const second = getSubject(world, 99);
    const unknown = await assertCode(
      world.speak("enrol", { code: "0000-0000-0000-0000", nk: second.nk, papers: otherPapers }, second),
      "CANNOT_ANSWER",
    );
    const foreign = { code, nk: world.subject.nk, papers: otherPapers };
    const refused = await assertCode(world.speak("enrol", foreign, second), "CANNOT_ANSWER");
    assert.equal(refused.message, unknown.message);
    assert.equal(logger.entries.filter(({ event }) => event === "nullifier_key_foreign").length, 1);
    // If the code still worked with another key, the refusal would reveal that the first key is known here.
    await assertCode(world.speak("enrol", { ...foreign, nk: second.nk }, second), "CANNOT_ANSWER");
    assert.equal(world.domain.status().subjects.enrolled, 1);
    world.close();
    const { code: another } = await world.register("E2");
    await world.open();
    const enrolled = await world.speak("enrol", { ...foreign, code: another, nk: second.nk }, second);
    assert.equal(enrolled.kind, "enrolled");
  });

  it("stays reserved after its subject abandons it", async () => {
    using world = await World.start();
    world.close();
    const { code: renewing } = await world.register("E1");
    await world.open();
    const renewed = getSubject(world, 8);
    assert.equal((await world.speak("enrol", { code: renewing, nk: renewed.nk, papers }, renewed)).kind, "enrolled");
    const code = await registerSecond(world);
    const second = getSubject(world, 99);
    const asFirst = { code, nk: world.subject.nk, papers: otherPapers };
    await assertCode(world.speak("enrol", asFirst, second), "CANNOT_ANSWER");
    // Someone who also holds the public key is the same person, and is told to create a new one.
    world.close();
    const { code: another } = await world.register("E2");
    await world.open();
    const reply = await world.speak("enrol", { ...asFirst, code: another });
    assert.deepEqual([reply.kind, reply.kind === "refused" && reply.code], ["refused", "KEY_RETIRED"]);
  });

  it("shared by two subjects from an earlier version costs no bond, and they share a budget until one rekeys", async () => {
    const logger = recordingLogger();
    using world = await World.start({ logger });
    await registerSecond(world);
    const second = getSubject(world, 99);
    const subjects = createSubjects(world.state);
    const { id } = subjects.byReference("E2") as { id: number };
    createRecords(world.state).rekey(world.domain.datasets, subjects.enroll(id, second.publicKey, world.subject.nk));
    await world.restart();
    assert.deepEqual(logger.entries.findLast(({ event }) => event === "nullifier_key_shared")?.fields, {
      subjects: [1, 2],
    });
    world.publish();
    const changes = await aboutSecond(world, second);
    // Ask both at once, then the rest: three answers in total, and none owed.
    const [one, two] = [await world.quote(), await world.quote(changes)];
    for (const { quote } of [one, two]) world.ask(quote);
    await world.work();
    assert.deepEqual(
      [one, two].map(({ quote }) => world.market.statusOf(quote)?.status),
      ["answered", "answered"],
    );
    assert.deepEqual(await askAll(world, changes), ["answered"]);
    assert.deepEqual(await askAll(world), []);

    world.close();
    assert.deepEqual((await domainStatus({ dataDir: world.dataDir, account: world.account })).sharing, [["E1", "E2"]]);
    const { code } = await world.register("E1");
    await world.open();
    const old = await world.speak("enrol", { code, nk: world.subject.nk, papers });
    assert.equal(old.kind === "refused" && old.code, "KEY_TAKEN", "the shared key does not come back");
    const renewed = getSubject(world, 8);
    assert.equal((await world.speak("enrol", { code, nk: renewed.nk, papers }, renewed)).kind, "enrolled");
    world.publish();
    assert.deepEqual(createSubjects(world.state).sharing(), []);
    const { records, root } = await world.records(renewed);
    const again = { subject: renewed, leaf: records[0]?.leaf as bigint, root: root as bigint };
    assert.equal((await world.quote(again)).quote.root, root);
  });
});

describe("a quote", () => {
  const nullifierAt = (world: World, i: number): bigint =>
    nullifierOf({
      nk: world.subject.nk,
      nullifierTopic: incomeTopic,
      validFrom: Date.parse(`${from}T00:00:00Z`) / 1000,
      i,
    });

  it("isn't issued for answers that are on chain but missing from a restored backup", async () => {
    using world = await World.start();
    for (const i of [0, 1]) world.market.useNullifier(nullifierAt(world, i));
    assert.deepEqual(await askAll(world), ["answered"]);
    assert.deepEqual(used(world), [0, 1, 2]);
  });

  it("costs at most one bond if its last nullifier was used in the meantime, and that use is stored", async () => {
    using world = await World.start();
    const { quote } = await world.quote();
    for (const i of [0, 1, 2]) world.market.useNullifier(nullifierAt(world, i));
    world.ask(quote);
    await world.work();
    assert.equal(world.market.statusOf(quote)?.status, "expired");
    assert.deepEqual(used(world), [0, 1, 2]);
    await assertCode(world.quote(), "CANNOT_ANSWER");
  });

  it("is issued for a certain index when endpoints disagree, without storing their claims", async () => {
    using world = await World.start();
    const disputed = nullifierAt(world, 0);
    world.market.judge = (nullifier) => (nullifier === disputed ? "unsure" : undefined);
    const { quote } = await world.quote();
    assert.deepEqual(used(world), [1]);
    // No endpoint gives a useful response when the answer is due, but it's still sent.
    world.market.judge = () => "unsure";
    world.ask(quote);
    await world.work();
    assert.equal(world.market.statusOf(quote)?.status, "answered");
    await assertCode(world.quote(), "CANNOT_ANSWER");
    world.market.judge = () => undefined;
    await world.quote();
    assert.deepEqual(used(world), [0, 1]);
  });

  it("is refused like any other when an endpoint fails, without logging its API key", async () => {
    const lines: string[] = [];
    const logger = createLogger({ stream: { write: (line: string) => lines.push(line) } });
    using world = await World.start({ logger });
    world.market.judge = () => {
      throw new Error("HTTP request failed.\n\nURL: https://node.example/v3/hunter2");
    };
    const error = await assertCode(world.quote(), "CANNOT_ANSWER");
    assert.equal(error.message, "cannot answer");
    assert.match(lines.join(""), /"code":"INTERNAL".*HTTP request failed/);
    assert.doesNotMatch(lines.join(""), /hunter2/);
  });

  it("is honored whatever endpoints say about its answer, while there is time", async () => {
    using world = await World.start();
    const { quote } = await world.quote();
    world.ask(quote);
    for (const refusal of ["VerifierFailed", "AnswerTooLate", "ProofRefused", "NullifierUsed"]) {
      world.market.refuses = refusal;
      for (let round = 0; round < 3; round += 1) {
        await world.domain.step(new AbortController().signal);
        world.outbox.deliver(world.market);
        world.clock.advance(30_000);
      }
    }
    world.market.refuses = undefined;
    world.clock.advance(60_000);
    await world.work();
    assert.equal(world.market.statusOf(quote)?.status, "answered");
  });

  const gasOfOne = 520_000n * 2n * 10n ** 9n;
  it("needs gas for its answer and for those of all open questions", async () => {
    const logger = recordingLogger();
    using world = await World.start({ logger });
    const reason = (): unknown => logger.entries.findLast(({ event }) => event === "question_refused")?.fields.code;
    world.market.gasBalance = gasOfOne - 1n;
    await assertCode(world.quote(), "DOMAIN_BUSY");
    assert.equal(reason(), "GAS_SHORT");
    world.market.gasBalance = 2n * gasOfOne - 1n;
    const { quote } = await world.quote();
    await assertCode(world.quote(), "DOMAIN_BUSY");
    world.ask(quote);
    await assertCode(world.quote(), "DOMAIN_BUSY");
    await world.work();
    await world.quote();
    world.market.gasPrice = 201n * 10n ** 9n;
    world.market.gasBalance = 10n ** 30n;
    await assertCode(world.quote(), "DOMAIN_BUSY");
    assert.equal(reason(), "GAS_PRICE_HIGH");
  });

  it("quotes nothing while it's leaving", async () => {
    let isLeaving = true;
    using world = await World.start({ isLeaving: () => isLeaving });
    await assertCode(world.quote(), "CANNOT_ANSWER");

    isLeaving = false;
    await world.quote();
  });

  it("counts a duplicate endpoint only once", () => {
    const { rpcUrls } = new World({
      dataDir: "unused",
      config: { rpcUrls: ["http://a.example", "http://a.example"] },
    }).config();
    assert.deepEqual(rpcUrls, ["http://a.example"]);
  });

  it("never exceeds the balance or the policy, however many ask at once", async () => {
    const logger = recordingLogger();
    using world = await World.start({ logger, slowSigner: true });
    world.market.free = 9_999n;
    const prepared = await Promise.all([world.prepare(), world.prepare(), world.prepare()]);
    const quoted = await Promise.allSettled(prepared.map(({ message }) => world.domain.question(message)));
    assert.deepEqual(quoted.map(({ status }) => status).sort(), ["fulfilled", "rejected", "rejected"]);

    const maxLockedBonds = { [world.config().offers[0]?.token as string]: "5000" };
    using limited = await World.start({ logger, config: { maxLockedBonds } });
    const { quote } = await limited.quote();
    limited.ask(quote);
    await assertCode(limited.quote(), "DOMAIN_BUSY");
    assert.equal(logger.entries.findLast(({ event }) => event === "question_refused")?.fields.code, "BOND_LIMIT");
    await limited.work();
    await limited.quote();
  });
});
