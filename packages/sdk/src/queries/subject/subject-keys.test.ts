import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { FatalError } from "@quorate/core";
import {
  type ConsentRequest,
  type IdentityDocument,
  personOf,
  type Subject,
  subjectFromSecret,
} from "@quorate/proofs/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import type { GivenConsent, SubjectState } from "../storage/subject-store.ts";
import type { EnrolledSubject } from "./subject-client.ts";
import { combineKeyedSubjects, type KeyedSubject } from "./subject-keys.ts";

const provider = testAddress(5);
const secret = new Uint8Array(32).fill(3);
const papers: IdentityDocument = { name: "Ada Byron", birthDate: "1985-12-10", documentNumber: "X1" };
const married: IdentityDocument = { ...papers, name: "Ada King", documentNumber: "Z7" };

type Reference = { readonly name: string; readonly papers?: IdentityDocument; code: string; key?: string };

/** A provider that binds each key to one reference, like the real one, and can be told to lose replies. */
class FakeProvider {
  readonly references: Reference[] = [];
  losesReply = false;
  messages = 0;

  register(name: string, seen?: IdentityDocument): string {
    const code = `CODE-${name}`;
    this.references.push({ name, code, ...(seen === undefined ? {} : { papers: seen }) });
    return code;
  }

  /** Returns a key's reference. */
  of(key: string): Reference | undefined {
    return this.references.find((reference) => reference.key === key);
  }

  enrol(key: string, code: string | undefined): Reference {
    this.messages += 1;
    const [known, wanted] = [this.of(key), this.references.find((reference) => reference.code === code)];
    if (known !== undefined && (wanted === undefined || wanted === known)) return known;
    if (wanted === undefined || (wanted.key !== undefined && known === undefined))
      throw new FatalError("CANNOT_ANSWER", "cannot answer");
    if (known !== undefined) throw new FatalError("SUBJECT_REFUSED", "bound", { details: { reason: "KEY_TAKEN" } });
    wanted.key = key;
    if (!this.losesReply) return wanted;
    this.losesReply = false;
    throw new FatalError("DOMAIN_UNREACHABLE", "the reply was lost");
  }
}

/** A subject's client on one machine. */
function createClient(
  fakeProvider: FakeProvider,
  stored: Map<string, SubjectState> = new Map(),
): ReturnType<typeof combineKeyedSubjects> {
  const dataset = testHash(1);
  return combineKeyedSubjects(secret, (own, others) => {
    const subject: Subject = subjectFromSecret(own, provider);
    const key = String(subject.publicKey[0]);
    const change = async (parts: Partial<SubjectState>): Promise<void> => {
      const before = stored.get(key) ?? { persons: {}, consents: [] };
      stored.set(key, { ...before, subjectKey: subject.publicKey, ...parts } as SubjectState);
    };
    const known = (): Reference => {
      const found = fakeProvider.of(key);
      if (found === undefined) throw new FatalError("CANNOT_ANSWER", "cannot answer");
      return found;
    };
    return {
      publicKey: subject.publicKey,
      state: async () => stored.get(key),
      keep: () => change({}),
      card: async () => ({ subjectKey: subject.publicKey }) as never,
      async enrol({ code, papers: given }): Promise<EnrolledSubject> {
        const { papers: seen } = fakeProvider.enrol(key, code);
        const person = seen === undefined ? 0n : personOf(seen);
        if (given !== undefined && person !== personOf(given)) throw new FatalError("ENROLMENT_MISMATCH", "others");
        await change({ persons: { [dataset]: person } });
        return { person, subjectId: 1n };
      },
      records: async () => [known().name] as never,
      accept: async (leaf) => fakeProvider.references.indexOf(known()) === Number(leaf),
      audit: async () => [{ quotedAt: fakeProvider.references.indexOf(known()) }] as never,
      review: async () => [known().name, await others()] as never,
      async consent(request) {
        await change({ consents: [{ query: BigInt(request.nonce) } as GivenConsent] });
        return known().name as never;
      },
    } satisfies KeyedSubject;
  });
}

describe("a person with several references at one provider", () => {
  test("has a key for each, sees all records, and old questions find the old key", async () => {
    const fakeProvider = new FakeProvider();
    const subject = createClient(fakeProvider);
    await subject.enrol({ code: fakeProvider.register("E1", papers), papers });
    const first = subject.publicKey;
    assert.deepEqual(first, subjectFromSecret(secret, provider).publicKey, "the key of earlier versions");
    const done = await subject.enrol({ code: fakeProvider.register("E1 since the wedding", married), papers: married });
    assert.equal(done.person, personOf(married));
    assert.notDeepEqual(subject.publicKey, first);
    assert.deepEqual((await subject.card()).subjectKey, subject.publicKey);
    assert.deepEqual(await subject.records(), ["E1 since the wedding", "E1"]);
    assert.deepEqual(await subject.audit(), [{ quotedAt: 1 }, { quotedAt: 0 }]);
    assert.deepEqual(
      [await subject.accept(0n), await subject.accept(1n), await subject.accept(2n)],
      [true, true, false],
    );
    assert.equal((await subject.states()).length, 2);
    const about = (subjectKey: typeof first, nonce = 1n): ConsentRequest => ({ subjectKey, nonce }) as ConsentRequest;
    assert.equal(await subject.consent(about(first), {} as never), "E1");
    assert.deepEqual(await subject.review(about(subject.publicKey)), ["E1 since the wedding", [{ query: 1n }]]);
    assert.deepEqual(await subject.review(about(first)), ["E1", []]);
  });

  test("recovers their keys on a new machine with a used code", async () => {
    const fakeProvider = new FakeProvider();
    const subject = createClient(fakeProvider);
    await subject.enrol({ code: fakeProvider.register("E1", papers), papers });
    const code = fakeProvider.register("E2", married);
    await subject.enrol({ code, papers: married });
    const elsewhere = createClient(fakeProvider);
    await elsewhere.enrol({ code, papers: married });
    assert.deepEqual(elsewhere.publicKey, subject.publicKey);
    assert.deepEqual(await elsewhere.records(), ["E2"]);
  });

  test("recovers all their keys without a code, even if the first was replaced", async () => {
    const fakeProvider = new FakeProvider();
    const subject = createClient(fakeProvider);
    await assertCode(subject.enrol({}), "CANNOT_ANSWER");
    assert.deepEqual(await subject.states(), []);
    for (const name of ["E1", "E2", "E3"]) await subject.enrol({ code: fakeProvider.register(name) });
    const recover = async (): Promise<unknown> => {
      const elsewhere = createClient(fakeProvider);
      await elsewhere.enrol({});
      return await elsewhere.records();
    };
    assert.deepEqual(await recover(), ["E3", "E2", "E1"]);
    fakeProvider.references.shift();
    assert.deepEqual(await recover(), ["E3", "E2"]);
  });

  test("gets the same key on retry after a lost reply, even without an identity document", async () => {
    const fakeProvider = new FakeProvider();
    const stored = new Map<string, SubjectState>();
    const subject = createClient(fakeProvider, stored);
    await subject.enrol({ code: fakeProvider.register("account 1") });
    const code = fakeProvider.register("account 2");
    fakeProvider.losesReply = true;
    await assertCode(subject.enrol({ code }), "DOMAIN_UNREACHABLE");
    const again = createClient(fakeProvider, stored);
    await again.enrol({ code });
    assert.deepEqual(await again.records(), ["account 2", "account 1"]);
    assert.equal(new Set(fakeProvider.references.map(({ key }) => key)).size, 2);
  });

  test("gets a clear error if no key works", async () => {
    const fakeProvider = new FakeProvider();
    const subject = createClient(fakeProvider);
    await assertCode(subject.enrol({ code: "NO-CODE" }), "CANNOT_ANSWER");
    await subject.enrol({ code: fakeProvider.register("E1", papers), papers });
    await assertCode(subject.enrol({ code: "NO-CODE", papers: married }), "ENROLMENT_MISMATCH");
    assert.deepEqual(await subject.records(), ["E1"]);
  });
});
