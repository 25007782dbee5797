import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { datasetIdOf } from "@quorate/core/internal";
import {
  type AttributeStatement,
  definitionHash,
  evaluateStatement,
  type Statement,
} from "@quorate/receipt-check/internal/questions";
import { assertCode, seededRandom } from "@quorate/testkit";
import { verifyConsent } from "./consent.ts";
import type { AnsweredQuestion } from "./internal/combine-answers.ts";
import { countValues, findMatchingValues, remainingValues } from "./knowledge.ts";
import { queryOfQuestion } from "./query.ts";
import type { RecordData } from "./record.ts";
import {
  type ConsentRequest,
  consentRequestToJson,
  parseConsentRequest,
  type ReviewParameters,
  reviewConsent,
  signConsent,
} from "./review.ts";
import { subjectFromSecret } from "./subject.ts";
import {
  ASKER,
  AT_LEAST,
  buildIncomeRecord,
  buildProofParameters,
  buildReviewParameters,
  CARD,
  DATASET,
  INCOME,
  income,
  MARKET,
  NOW,
  PROVIDER,
  subject,
  TERMS,
} from "./testing/fixture.ts";

const fits = buildReviewParameters();
const asked = (...statements: readonly object[]): readonly AnsweredQuestion[] =>
  statements.map((rest) => ({ statement: income(rest), validFrom: TERMS.validFrom, asker: ASKER }));
const request = (over: Partial<ConsentRequest>): ReviewParameters => ({
  ...fits,
  request: { ...fits.request, ...over },
});
const card: RecordData = {
  kind: "scorecard",
  scorecard: CARD,
  values: [12_000_000n, 0n, 0n, 0n, 0n, 0n, 0n, 0n],
  ...TERMS,
};
const aboutIncome = (coefficient: string, atLeast: string): Statement => ({
  kind: "scorecard",
  scorecard: CARD,
  asOf: NOW,
  cutoff: 1,
  clauses: [{ coefficients: { [INCOME.name]: coefficient }, atLeast, weight: 1 }],
});
const codes = (parameters: ReviewParameters): readonly string[] =>
  reviewConsent(parameters).warnings.map(({ code }) => code);

describe("a renewed budget", () => {
  const lastYear = { asOf: NOW - 365 * 86_400 };
  const review = (acceptedBudget: number, earlier: readonly AnsweredQuestion[]): readonly string[] => {
    const stored = [buildIncomeRecord("120000", { budget: acceptedBudget })];
    return codes({ ...fits, record: { ...fits.record, stored }, earlier });
  };
  const old = asked({ ...AT_LEAST, ...lastYear });

  test("may grow by one answer for each consent of an earlier year", () => {
    assert.deepEqual(review(2, old), ["TELLS_NOTHING_NEW"]);
  });

  for (const [name, acceptedBudget, earlier] of [
    ["grows by more", 1, old],
    ["grows in the consent's own year", 2, asked(AT_LEAST)],
    ["grows for a consent about another record", 2, old.map((question) => ({ ...question, validFrom: 1 }))],
    ["shrinks", 4, old],
  ] as const) {
    test(`is a change if it ${name}`, () => {
      assert.throws(() => review(acceptedBudget, earlier), { code: "CONSENT_REFUSED_RECORD_CHANGED" });
    });
  }
});

describe("a review", () => {
  test("explains what is asked, by whom, and what it reveals", () => {
    const { words, answer, warnings } = reviewConsent(request({ askerName: "First Bank" }));
    assert.deepEqual(words, {
      statement: "yearly income is at least 100\u202f000 EUR on 2026-11-22",
      asker: `${ASKER}, who claims to be "First Bank"`,
      provider: `${PROVIDER}, dataset "payroll"`,
      date: "2026-11-22",
      record: "yearly income 120\u202f000 EUR; from 2026-10-23 to 2026-12-22, for 3 answers.",
      learns:
        "They learn whether it's true that yearly income is at least 100\u202f000 EUR on 2026-11-22. The answer will be yes.",
      together: "Nothing is known before this question. After it: yearly income is at least 100\u202f000 EUR.",
      forever: "They can prove the answer to anyone, forever. Once your consent is used, you can't take it back.",
    });
    assert.equal(answer, true);
    assert.deepEqual(warnings, []);
  });

  test("combines earlier answers into the remaining range", () => {
    const earlier = asked({ relation: "at-least", value: "100000" }, { relation: "at-most", value: "150000" });
    const { statement } = { statement: income({ relation: "at-least", value: "125000" }) };
    const { words } = reviewConsent({ ...buildReviewParameters(undefined, statement), earlier });
    assert.equal(
      words.together,
      "With 2 earlier consents of yours to 1 asker, all put together: yearly income is from 100\u202f000 EUR to 150\u202f000 EUR. After it: yearly income is from 100\u202f000 EUR to 124\u202f999.99 EUR.",
    );
  });

  test("returns the record and what is revealed as data too", () => {
    const earlier = asked({ relation: "at-least", value: "100000" }, { relation: "at-most", value: "110000" });
    const lost = asked({ relation: "at-least", value: "1" }).map((question) => ({ ...question, validFrom: 5 }));
    const parameters = buildReviewParameters(undefined, income({ relation: "at-least", value: "125000" }));
    const { record, revealed } = reviewConsent({ ...parameters, earlier: [...earlier, ...lost] });
    assert.deepEqual(record, parameters.record.record);
    assert.deepEqual(
      revealed.values.map(({ attribute, intervals }) => [attribute.name, intervals]),
      [["yearly income", [{ low: 11_000_001n, high: 12_499_999n }]]],
    );
    assert.deepEqual(
      revealed.earlier.map(({ answer }) => answer),
      [true, false, undefined],
    );
    assert.equal(revealed.uncounted, 1);
  });

  test("counts answers about an earlier record while the value is the same, and says which it does not count", () => {
    const before = { validFrom: 5, validUntil: TERMS.validFrom - 1 };
    const earlier = asked({ relation: "at-least", value: "120000" }).map((question) => ({ ...question, validFrom: 5 }));
    const togetherWith = (...stored: readonly RecordData[]) =>
      reviewConsent({ ...fits, earlier, record: { ...fits.record, stored: [...fits.record.stored, ...stored] } });
    const same = togetherWith(buildIncomeRecord("120000", before));
    assert.match(
      same.words.together,
      /^With 1 earlier consent of yours to 1 asker, .* is at least 120\u202f000 EUR\. After/,
    );
    // Nobody else knows that it's unchanged.
    assert.deepEqual(same.warnings, []);
    for (const other of [togetherWith(buildIncomeRecord("130000", before)), togetherWith()]) {
      assert.match(other.words.together, /^1 earlier consent about it isn't counted here: .* After it: /);
    }
    // The data provider has corrected it since.
    const corrected = asked({ relation: "at-least", value: "120000" }).map((question) => ({
      ...question,
      record: buildIncomeRecord("130000"),
    }));
    const { words } = reviewConsent({ ...fits, earlier: corrected });
    assert.match(words.together, /^1 earlier consent about it isn't counted here: .* After it: /);
  });

  test("counts what scorecards revealed about the same attribute, to the cent", () => {
    const [least, most] = [aboutIncome("1", "120000"), aboutIncome("-1", "-120000")];
    const given = (statement: Statement): AnsweredQuestion => ({ statement, validFrom: TERMS.validFrom, asker: ASKER });
    const second = reviewConsent({ ...buildReviewParameters(card, most), earlier: [given(least)] });
    assert.match(second.words.together, /After it: yearly income is exactly 120\u202f000 EUR\.$/);
    assert.deepEqual(
      second.warnings.map(({ code, text }) => [code, /exact value of yearly income/.test(text)]),
      [["REVEALS_VALUE", true]],
    );
    const stored = [...fits.record.stored, card];
    const third = reviewConsent({
      ...fits,
      earlier: [given(least), given(most)],
      record: { ...fits.record, stored },
    });
    assert.match(third.words.together, /all put together: yearly income is exactly 120\u202f000 EUR\./);
    assert.deepEqual(
      third.warnings.map(({ code }) => code),
      ["TELLS_NOTHING_NEW", "REVEALS_VALUE"],
    );
    const unseen = reviewConsent({ ...fits, earlier: [given(least), given(most)] });
    assert.match(unseen.words.together, /^2 earlier consents about it aren't counted here/);
  });

  test("says that questions about several attributes aren't counted", () => {
    const mixed: Statement = {
      ...aboutIncome("1", "100000"),
      clauses: [{ coefficients: { [INCOME.name]: "0.36", debt: "-1" }, atLeast: "0", weight: 1 }],
    } as Statement;
    const earlier = [{ statement: mixed, validFrom: TERMS.validFrom, asker: ASKER }];
    const record = { ...fits.record, stored: [...fits.record.stored, card] };
    const { words, warnings } = reviewConsent({ ...fits, earlier, record });
    assert.match(words.together, /^1 earlier consent about it isn't counted here: the question included other figures/);
    assert.deepEqual(warnings, []);
  });

  test("lists earlier answers about a scorecard", () => {
    const record: RecordData = {
      kind: "scorecard",
      scorecard: CARD,
      values: [100n, 5n, 710n, 0n, 0n, 0n, 0n, 0n],
      ...TERMS,
    };
    const statement: Statement = {
      kind: "scorecard",
      scorecard: CARD,
      clauses: [{ coefficients: { score: "1" }, atLeast: "700", weight: 1 }],
      cutoff: 1,
      asOf: NOW,
    };
    const parameters = buildReviewParameters(record, statement);
    assert.match(reviewConsent(parameters).words.together, /haven't agreed to any earlier question/);
    const earlier = [{ statement, validFrom: TERMS.validFrom, asker: ASKER }];
    const { words, answer } = reviewConsent({ ...parameters, earlier });
    assert.equal(answer, true);
    assert.match(words.together, /score is at least 700 on 2026-11-22: true/);
    assert.match(words.record, /^yearly income 1 EUR, debt 0.05 EUR, score 710; /);
  });

  test("can be signed only if it was computed here", async () => {
    const review = reviewConsent(fits);
    const consent = signConsent(review, subject, NOW + 60);
    assert.equal(consent.query, queryOfQuestion(fits.request));
    const { question } = buildProofParameters();
    verifyConsent({ consent, question, now: NOW });
    await assertCode(() => signConsent({ ...review }, subject, NOW + 60), "CONSENT_NOT_REVIEWED");
    await assertCode(() => signConsent({ ...review, query: 1n }, subject, NOW + 60), "CONSENT_NOT_REVIEWED");
    const other = subjectFromSecret(new Uint8Array(32), PROVIDER);
    await assertCode(() => signConsent(review, other, NOW + 60), "CONSENT_NOT_REVIEWED");
  });

  test("a request round-trips through JSON, and malformed ones are rejected", async () => {
    const json = JSON.parse(JSON.stringify(consentRequestToJson(fits.request))) as object;
    assert.deepEqual(parseConsentRequest(json), fits.request);
    for (const change of [
      { version: 2 },
      { k: "5" },
      { market: "0x1234" },
      { nonce: `${1n << 128n}` },
      { root: "-1" },
      { keyHash: 5 },
      { providerUrl: "javascript:alert(1)" },
      { askerName: "x".repeat(300) },
      { askerName: "Bank\u001b[2K" },
      { askerName: "Bank\u202e" },
      { subjectKey: ["1"] },
    ]) {
      await assertCode(() => parseConsentRequest({ ...json, ...change }), "CONSENT_REQUEST_INVALID");
    }
    await assertCode(() => parseConsentRequest(undefined), "CONSENT_REQUEST_INVALID");
  });
});

describe("a review refuses", () => {
  const key = fits.request.questionKey.key;
  const otherKey = (over: object): ReviewParameters =>
    request({ questionKey: { key: { ...key, ...over }, signature: "0x" } });
  const own = fits.record;
  const record = (over: Partial<typeof own>): ReviewParameters => ({ ...fits, record: { ...own, ...over } });
  const facts = (over: object): ReviewParameters => ({ ...fits, chainFacts: { ...fits.chainFacts, ...over } });
  const root = (over: object): ReviewParameters => facts({ root: { ...fits.chainFacts.root, ...over } });
  const renamed = { ...DATASET, name: "other" };
  const cases: readonly (readonly [string, ReviewParameters, string, RegExp])[] = [
    ["another market", request({ market: PROVIDER }), "MARKET", /which you do not use/],
    ["another chain", request({ chainId: 1 }), "MARKET", /on chain 1/],
    [
      "a description that is not registered",
      request({ definition: renamed }),
      "DATASET",
      /describes the data differently/,
    ],
    ["a one-time key of a stranger", facts({ keySignerOk: false }), "KEY", /isn't signed/],
    ["a one-time key for another asker", otherKey({ asker: MARKET }), "KEY", /another asker/],
    ["a one-time key of another provider", otherKey({ provider: MARKET }), "KEY", /another provider/],
    ["a one-time key for another dataset", otherKey({ dataset: `0x${"00".repeat(32)}` }), "KEY", /another dataset/],
    ["a one-time key that is over", otherKey({ expiry: NOW - 1 }), "KEY", /expired on/],
    [
      "another subject",
      request({ subjectKey: subjectFromSecret(new Uint8Array(32), PROVIDER).publicKey }),
      "SUBJECT",
      /someone else's key/,
    ],
    [
      "a verifier that says yes to everything",
      facts({ verifierCodeHash: `0x${"00".repeat(32)}` }),
      "VERIFIER",
      /known verifier for sealed-answer/,
    ],
    ["a root that was never published", root({ publishedAt: 0 }), "ROOT", /never published/],
    ["a revoked root", root({ revoked: true }), "ROOT", /revoked/],
    ["a root beyond its grace", root({ askable: false, supersededAt: NOW - 1 }), "ROOT", /too old/],
    ["a root that the record is not in", request({ root: 5n }), "PATH", /isn't in the provider's published data/],
    [
      "a path that is none",
      record({ path: { index: [9], siblings: [] } }),
      "PATH",
      /isn't in the provider's published data/,
    ],
    ["another person", request({ person: 5n }), "PERSON", /ID details don't match/],
    ["another nullifier key", record({ nk: 5n }), "NULLIFIER_KEY", /nullifier key/],
    [
      "a nullifier key that the provider hides",
      record({ nk: undefined, record: buildIncomeRecord("120000.01"), stored: [] }),
      "PATH",
      /isn't in the provider's published data/,
    ],
    [
      "another value than before",
      record({ stored: [buildIncomeRecord("110000")] }),
      "RECORD_CHANGED",
      /was 110.000 EUR and is 120.000 EUR now/,
    ],
    [
      "another budget than before",
      record({ stored: [buildIncomeRecord("120000", { budget: 2 })] }),
      "RECORD_CHANGED",
      /3 answers instead of 2/,
    ],
    [
      "another end than before",
      record({ stored: [buildIncomeRecord("120000", { validUntil: NOW + 1 })] }),
      "RECORD_CHANGED",
      /instead of 2026-11-22/,
    ],
    [
      "a statement that says nothing",
      buildReviewParameters(undefined, income({ relation: "at-least", value: "0" })),
      "STATEMENT",
      /says nothing/,
    ],
    [
      "a statement about long ago",
      buildReviewParameters(buildIncomeRecord("5", { validFrom: 0 }), { ...AT_LEAST, asOf: 5 }),
      "STATEMENT",
      /1970-01-01/,
    ],
    [
      "a statement in another unit",
      request({ statement: { ...AT_LEAST, attribute: { ...INCOME, unit: "USD" } } as Statement }),
      "STATEMENT",
      /doesn't describe/,
    ],
    [
      "a statement with lost digits",
      request({ statement: { ...AT_LEAST, value: "0.001" } as Statement }),
      "STATEMENT",
      /digits would be lost/,
    ],
    [
      "a record that is over",
      buildReviewParameters(buildIncomeRecord("5", { validUntil: NOW - 1 })),
      "RECORD",
      /ended on/,
    ],
  ];
  for (const [name, parameters, code, words] of cases) {
    test(`${name}: CONSENT_REFUSED_${code}`, async () => {
      const error = await assertCode(() => reviewConsent(parameters), `CONSENT_REFUSED_${code}`);
      assert.match(error.message, words);
      assert.match(error.message, /^Do not consent: /);
    });
  }

  test("another provider's dataset with the same definition", async () => {
    const dataset = datasetIdOf(MARKET, definitionHash(DATASET));
    await assertCode(() => reviewConsent(request({ dataset })), "CONSENT_REFUSED_DATASET");
  });
});

describe("a review warns", () => {
  test("of a record that is seen for the first time", () => {
    assert.deepEqual(codes({ ...fits, record: { ...fits.record, stored: [] } }), ["FIRST_SEEN"]);
  });

  test("of a record that was renewed early, even next to the stored copy", () => {
    const before = buildIncomeRecord("119000", { validFrom: TERMS.validFrom - 100, validUntil: TERMS.validFrom });
    const stored = [before, ...fits.record.stored];
    assert.deepEqual(codes({ ...fits, record: { ...fits.record, stored } }), ["RENEWED_EARLY"]);
    const inTime = [buildIncomeRecord("1", { validFrom: 5, validUntil: TERMS.validFrom - 1 }), ...fits.record.stored];
    assert.deepEqual(codes({ ...fits, record: { ...fits.record, stored: inTime } }), []);
  });

  test("when the answer would reveal the exact value", () => {
    const parameters = buildReviewParameters(undefined, income({ relation: "equal", value: "120000" }));
    assert.deepEqual(codes(parameters), ["EXACT_RELATION", "REVEALS_VALUE"]);
    const around = asked({ relation: "at-least", value: "120000" });
    const atMost = buildReviewParameters(undefined, income({ relation: "at-most", value: "120000" }));
    assert.deepEqual(codes({ ...atMost, earlier: around }), ["REVEALS_VALUE"]);
  });

  test("as soon as either answer would confine the value from both sides", () => {
    const warns = (...values: string[]): boolean => {
      const earlier = values.flatMap((value) => asked({ relation: "at-least", value }));
      return reviewConsent({ ...fits, earlier }).warnings.some(({ isClosingIn }) => isClosingIn);
    };
    assert.deepEqual([warns(), warns("100000"), warns("200000"), warns("50000")], [false, false, true, true]);
  });

  test("when the answer is known already, and when the budget is nearly used", () => {
    const twice = asked({ relation: "at-least", value: "110000" }, { relation: "at-most", value: "150000" });
    assert.deepEqual(codes({ ...fits, earlier: twice }), ["BUDGET_TIGHT", "TELLS_NOTHING_NEW"]);
  });

  test("of superseded data, and of a question about the past", () => {
    const old = { publishedAt: 1, supersededAt: 2, revoked: false, askable: true };
    assert.deepEqual(codes({ ...fits, chainFacts: { ...fits.chainFacts, root: old } }), ["ROOT_SUPERSEDED"]);
    const definition = { ...DATASET, history: true };
    const dataset = datasetIdOf(PROVIDER, definitionHash(definition));
    const made = buildReviewParameters(undefined, { ...AT_LEAST, asOf: NOW - 5 * 86_400 });
    const { key } = made.request.questionKey;
    const past = {
      ...made.request,
      definition,
      dataset,
      questionKey: { key: { ...key, dataset }, signature: "0x" as const },
    };
    assert.deepEqual(codes({ ...made, request: past }), ["ABOUT_THE_PAST"]);
  });
});

describe("what answers reveal together", () => {
  const known = (rest: object, answer: boolean) => ({ statement: income(rest) as AttributeStatement, answer });
  test("is the set of values that satisfies all of them", () => {
    const cents = (euros: number): bigint => BigInt(euros) * 100n;
    const left = remainingValues([
      known({ relation: "between", low: "10", high: "20" }, true),
      known({ relation: "equal", value: "15" }, false),
      known({ relation: "outside", low: "18", high: "19" }, true),
      known({ relation: "less-than", value: "11" }, false),
    ]);
    assert.deepEqual(left, [
      { low: cents(11), high: cents(15) - 1n },
      { low: cents(15) + 1n, high: cents(18) - 1n },
      { low: cents(19) + 1n, high: cents(20) },
    ]);
    assert.equal(countValues(left), cents(4) + cents(3) - 1n + cents(1));
  });

  test("is exactly the same for single-attribute scorecards as for attribute statements", () => {
    const random = seededRandom(20_261_218);
    const below = (limit: number): number => random.integer(0, limit - 1);
    for (let round = 0; round < 30; round++) {
      const clauses = Array.from({ length: 1 + below(4) }, () => ({
        coefficients: { score: `${below(2) === 0 ? "-" : ""}${1 + below(7)}` },
        atLeast: `${below(2_000) - 1_000}`,
        weight: below(7) - 3,
      }));
      const statement: Statement = { kind: "scorecard", scorecard: CARD, clauses, cutoff: below(7) - 3, asOf: NOW };
      const score = CARD.fields[2] as (typeof CARD.fields)[number];
      const holds = (value: bigint) => evaluateStatement(statement, [0n, 0n, value, 0n, 0n, 0n, 0n, 0n]);
      for (const answer of [true, false]) {
        const left = findMatchingValues(statement, score, answer);
        if (left === undefined) {
          assert.ok(clauses.every(({ weight }) => weight === 0));
          continue;
        }
        const isLeft = (value: bigint) => left.some(({ low, high }) => low <= value && value <= high);
        const ends = left.flatMap(({ low, high }) => [low - 1n, low, high, high + 1n]);
        for (const value of [...ends, BigInt(below(1_000))].filter((end) => end >= 0n && end < 1n << 64n)) {
          assert.equal(isLeft(value), holds(value) === answer, `${round}: ${value}`);
        }
      }
    }
  });

  test("is empty for contradictory answers, and the full range without answers", () => {
    const least = { relation: "at-least", value: "10" };
    assert.deepEqual(remainingValues([known(least, true), known(least, false)]), []);
    assert.equal(countValues(remainingValues([])), 1n << 64n);
  });
});
