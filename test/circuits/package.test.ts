// Tests @quorate/proofs against the real circuits: the inputs it builds have a witness with the predicted public
// signals, and the inputs it rejects have none.
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { babyjubjub } from "@noble/curves/misc.js";
import {
  type AttributeDefinition,
  type BuildInputsParameters,
  type BuiltInputs,
  buildInputs,
  type Clause,
  consentMessage,
  createTree,
  encodeValue,
  leafOf,
  openCipher,
  type Question,
  queryOfQuestion,
  type RecordData,
  type Statement,
  type Subject,
  subjectFromSecret,
  subjectIdOf,
  verifySignature,
} from "@quorate/proofs/internal";
import { mainOf, readConfig } from "../../scripts/circuits/config.ts";
import { hash } from "./support/reference.ts";
import { Circuit } from "./support/witness.ts";

const NOW = 1_750_000_000;
const PROVIDER = "0x00000000000000000000000000000000000000a1";
const INCOME: AttributeDefinition = {
  name: "yearly income",
  unit: "EUR",
  scale: 2,
  signed: false,
  description: "Gross income of the last calendar year",
};
const BALANCE: AttributeDefinition = { ...INCOME, name: "balance", signed: true };
const field = (name: string, over: Partial<AttributeDefinition> = {}): AttributeDefinition => {
  return { name, unit: "", scale: 0, signed: false, description: name, ...over };
};
const CARD = {
  name: "credit",
  description: "What a lender asks",
  fields: [field("income", { unit: "EUR", scale: 2 }), field("debt", { unit: "EUR", scale: 2 }), field("score")],
};
const SIGNED_CARD = { ...CARD, fields: [field("drift", { signed: true, scale: 1 }), ...CARD.fields] };

const subject = subjectFromSecret(new Uint8Array(32).fill(7), PROVIDER);
const PERSON = 4_711n;

const TERMS = { validFrom: NOW - 1000, validUntil: NOW + 1000, budget: 3 };
const makeRecord = (attribute: AttributeDefinition, value: string): RecordData => {
  return { kind: "attribute", attribute, value: encodeValue(value, attribute), ...TERMS };
};
const makeCard = (scorecard: typeof CARD, ...values: string[]): RecordData => {
  const encoded = scorecard.fields.map((definition, n) => encodeValue(values[n] ?? "0", definition));
  return {
    kind: "scorecard",
    scorecard,
    values: [...encoded, ...Array.from({ length: 8 - encoded.length }, () => 0n)],
    ...TERMS,
  };
};

/** All that a proof is made from, with a consent and a tree that fit. */
function getParameters(
  record: RecordData,
  statement: Statement,
  i = 0,
  questionOver: Partial<Question> = {},
  holder: Pick<Subject, "publicKey" | "nk" | "sign"> = subject,
): BuildInputsParameters {
  const question: Question = {
    chainId: 31_337,
    market: "0x00000000000000000000000000000000000000b2",
    provider: PROVIDER,
    asker: "0x00000000000000000000000000000000000000c3",
    verifier: "0x00000000000000000000000000000000000000d4",
    nonce: 99n,
    subjectKey: holder.publicKey,
    subjectNonce: 1_234n,
    person: PERSON,
    statement,
    k: (1n << 247n) + 5n,
    ...questionOver,
  };
  const leaf = leafOf(record, { subjectId: subjectIdOf(holder.publicKey, PERSON), nk: holder.nk });
  const tree = createTree();
  for (let n = 1n; n < 20n; n++) tree.insert(n);
  const path = tree.path(tree.insert(leaf));
  const query = queryOfQuestion(question);
  const signature = holder.sign(consentMessage(query, leaf));
  return {
    question,
    record,
    subjectKey: holder.publicKey,
    person: PERSON,
    nk: holder.nk,
    consent: { query, leaf, notAfter: NOW + 60, signature },
    path,
    root: tree.root,
    i,
    now: NOW,
  };
}

const about = (attribute: AttributeDefinition, rest: object): Statement => {
  return { kind: "attribute", attribute, asOf: NOW, ...rest } as Statement;
};

const circuits = new Map<string, Circuit>();
before(async () => {
  for (const instance of readConfig().instances) circuits.set(instance.name, await Circuit.of(mainOf(instance)));
});

/** Runs the circuit, and asserts that its signals are the predicted ones. */
async function prove(built: BuiltInputs, { question }: BuildInputsParameters): Promise<boolean> {
  const circuit = circuits.get(built.circuit);
  assert.ok(circuit !== undefined);
  assert.deepEqual(await circuit.outputs(built.inputs as never), built.signals);
  assert.equal(openCipher(built.signals[0], question.k, built.signals[3]), built.answer);
  return built.answer;
}

async function answerTo(record: RecordData, statement: Statement): Promise<boolean> {
  const parameters = getParameters(record, statement);
  return await prove(buildInputs(parameters), parameters);
}

describe("inputs that the package builds, in the real circuits", () => {
  const threshold = "100000";
  const cases: readonly (readonly [value: string, relations: Readonly<Record<string, boolean>>])[] = [
    ["99999.99", { "at-least": false, "at-most": true, "less-than": true, "greater-than": false, equal: false }],
    ["100000", { "at-least": true, "at-most": true, "less-than": false, "greater-than": false, equal: true }],
    ["100000.01", { "at-least": true, "at-most": false, "less-than": false, "greater-than": true, equal: false }],
  ];
  for (const [value, relations] of cases) {
    test(`an income of ${value} compares correctly with 100000 under every relation`, async () => {
      for (const [relation, expected] of Object.entries(relations)) {
        const answer = await answerTo(makeRecord(INCOME, value), about(INCOME, { relation, value: threshold }));
        assert.equal(answer, expected, relation);
      }
      const unequal = about(INCOME, { relation: "not-equal", value: threshold });
      assert.equal(await answerTo(makeRecord(INCOME, value), unequal), relations.equal === false);
    });
  }

  test("ranges include their bounds", async () => {
    for (const [value, inside] of [
      ["99.99", false],
      ["100", true],
      ["200", true],
      ["200.01", false],
    ] as const) {
      const range = { low: "100", high: "200" };
      assert.equal(await answerTo(makeRecord(INCOME, value), about(INCOME, { relation: "between", ...range })), inside);
      assert.equal(
        await answerTo(makeRecord(INCOME, value), about(INCOME, { relation: "outside", ...range })),
        !inside,
      );
    }
  });

  test("negative values sort below zero, and the extremes fit", async () => {
    const atLeastZero = about(BALANCE, { relation: "at-least", value: "0" });
    assert.equal(await answerTo(makeRecord(BALANCE, "-0.01"), atLeastZero), false);
    assert.equal(await answerTo(makeRecord(BALANCE, "0"), atLeastZero), true);
    assert.equal(await answerTo(makeRecord(BALANCE, "-92233720368547758.08"), atLeastZero), false);
    assert.equal(await answerTo(makeRecord(BALANCE, "92233720368547758.07"), atLeastZero), true);
    const top = about(INCOME, { relation: "at-most", value: "184467440737095516.14" });
    assert.equal(await answerTo(makeRecord(INCOME, "184467440737095516.15"), top), false);
  });

  const clauses: readonly Clause[] = [
    { coefficients: { income: "0.36", debt: "-1" }, atLeast: "0", weight: 1 },
    { coefficients: { score: "1" }, atLeast: "700", weight: 1 },
  ];
  const lender = (over: object = {}): Statement => {
    return { kind: "scorecard", scorecard: CARD, clauses, cutoff: 2, asOf: NOW, ...over } as Statement;
  };

  test("a scorecard is answered correctly at both bounds", async () => {
    assert.equal(await answerTo(makeCard(CARD, "50000", "18000", "700"), lender()), true);
    assert.equal(await answerTo(makeCard(CARD, "50000", "18000.01", "700"), lender()), false);
    assert.equal(await answerTo(makeCard(CARD, "50000", "17999.99", "699"), lender()), false);
    assert.equal(await answerTo(makeCard(CARD, "50000", "18000.01", "700"), lender({ cutoff: 1 })), true);
  });

  test("signed fields count with their sign in a scorecard", async () => {
    const rising: Statement = {
      kind: "scorecard",
      scorecard: SIGNED_CARD,
      clauses: [{ coefficients: { drift: "-2.5", score: "0.1" }, atLeast: "3.2", weight: 3 }],
      cutoff: 3,
      asOf: NOW,
    };
    // −2.5 · −1.2 + 0.1 · 2 = 3.2
    assert.equal(await answerTo(makeCard(SIGNED_CARD, "-1.2", "0", "0", "2"), rising), true);
    assert.equal(await answerTo(makeCard(SIGNED_CARD, "-1.1", "0", "0", "2"), rising), false);
    assert.equal(await answerTo(makeCard(SIGNED_CARD, "-1.2", "0", "0", "1"), rising), false);
  });

  test("first and last second of a record are provable, and so is each use of its budget", async () => {
    const record = makeRecord(INCOME, "5");
    for (const [asOf, i] of [
      [NOW - 1000, 0],
      [NOW + 1000, 2],
    ] as const) {
      const parameters = getParameters(record, { ...about(INCOME, { relation: "at-least", value: "5" }), asOf }, i);
      assert.equal(await prove(buildInputs(parameters), parameters), true);
    }
    const longest = { ...record, validFrom: NOW, validUntil: 2 ** 40 - 1, budget: 65_535 };
    const last = getParameters(longest, about(INCOME, { relation: "at-least", value: "5" }), 65_534);
    assert.equal(await prove(buildInputs(last), last), true);
  });

  // A provider that quotes what it can't prove loses its bond, so unusual keys must not be able to cause that.
  for (const [what, scalar, torsion] of [
    ["the key of scalar 1", 1n, [0n, 1n]],
    ["a key with a part of order 2", 987_654_321_987_654_321n, [0n, babyjubjub.Point.Fp.ORDER - 1n]],
    ["the last key, with a part of order 2", babyjubjub.Point.Fn.ORDER - 1n, [0n, babyjubjub.Point.Fp.ORDER - 1n]],
  ] as const) {
    test(`${what} signs what verifies, and what verifies has a witness`, async () => {
      const { Point } = babyjubjub;
      const [x, y] = torsion;
      const { x: Ax, y: Ay } = Point.BASE.multiply(scalar).add(Point.fromAffine({ x, y })).toAffine();
      const sign: Subject["sign"] = (message) => {
        const nonce = 123_456_789n;
        const { x: R8x, y: R8y } = Point.BASE.multiply(nonce).toAffine();
        const challenge = hash(R8x, R8y, Ax, Ay, message);
        return { R8x, R8y, S: (nonce + challenge * 8n * scalar) % Point.Fn.ORDER };
      };
      const holder = { publicKey: [Ax, Ay] as const, nk: subject.nk, sign };
      const statement = about(INCOME, { relation: "at-least", value: "5" });
      const parameters = getParameters(makeRecord(INCOME, "5"), statement, 0, {}, holder);
      const { query, leaf, signature } = parameters.consent;
      assert.equal(verifySignature(holder.publicKey, consentMessage(query, leaf), signature), true);
      assert.equal(await prove(buildInputs(parameters), parameters), true);
    });
  }
});
