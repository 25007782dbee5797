import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { createClient, custom } from "viem";
import { type AcceptedReceipts, type CheckReceiptOptions, checkReceipt, type JudgedReceipt } from "./check-receipt.ts";
import { type MockReceiptParameters, mockQueryMarket } from "./mock/index.ts";
import { personOf } from "./person.ts";
import { parseReceipt, verifyReceipt } from "./receipt.ts";
import { hasCaveats, judgeReceipt, type ValidFacts } from "./verdict.ts";
import { parseVerificationKeys } from "./verifiers.ts";

const income = { name: "yearly income", unit: "EUR", scale: 2, signed: false, description: "Gross income of 2025" };
const statement = { kind: "attribute", attribute: income, relation: "at-least", value: "100000" } as const;
const papers = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };

const allFacts: readonly ValidFacts[] = [true, false].flatMap((answer) =>
  (["confirmed", "one-endpoint", "not-asked"] as const).flatMap((chain) =>
    [true, false].flatMap((isProviderTrusted) =>
      (["expected", "any", "open"] as const).flatMap((question) =>
        (["expected", "any", "open", "other"] as const).flatMap((person) =>
          [true, false].map((hasIdDetails) => ({ answer, chain, isProviderTrusted, question, person, hasIdDetails })),
        ),
      ),
    ),
  ),
);

const isAccepted = ({ chain, isProviderTrusted, question, person }: ValidFacts): boolean =>
  chain !== "not-asked" && isProviderTrusted && question !== "open" && person !== "open";

/** Every sentence about a valid proof whose ID details don't differ, with its exact condition. */
const conditions: readonly (readonly [RegExp, (facts: ValidFacts) => boolean])[] = [
  [/^The receipt is good/, isAccepted],
  [/^The proof is valid, but/, (facts) => !isAccepted(facts)],
  [/\nYes: X\.$/, (facts) => isAccepted(facts) && facts.answer],
  [/\nNo: it is not true that X\.$/, (facts) => isAccepted(facts) && !facts.answer],
  [/its answer is no/, (facts) => isAccepted(facts) && !facts.answer],
  [/\nIt claims that X\.$/, (facts) => !isAccepted(facts) && facts.answer],
  [/\nIt denies that X\.$/, (facts) => !isAccepted(facts) && !facts.answer],
  [/but .*the chain wasn't asked/, ({ chain }) => chain === "not-asked"],
  [/but .*only one connection to the chain/, ({ chain }) => chain === "one-endpoint"],
  [/but .*you haven't said that you trust/, ({ isProviderTrusted }) => !isProviderTrusted],
  [/but .*isn't tied to anyone's ID details/, ({ hasIdDetails }) => !hasIdDetails],
  [/but .*you haven't compared/, ({ hasIdDetails, person }) => hasIdDetails && person !== "expected"],
  [/but .*which question you expect/, ({ question }) => question === "open"],
];

test("each sentence appears exactly when its condition holds, and what isn't known comes first", () => {
  for (const facts of allFacts) {
    const { verdict, sentence, answerSentence, answer, isYes } = judgeReceipt(facts, "X");
    const label = JSON.stringify(facts);
    assert.match(sentence, /^[^.]+\.$/, label);
    if (facts.person === "other") {
      assert.deepEqual([verdict, answer, answerSentence, isYes], ["refused", undefined, undefined, false], label);
      continue;
    }
    assert.equal(isYes, isAccepted(facts) && facts.answer, label);
    for (const [words, holds] of conditions)
      assert.equal(words.test(`${sentence}\n${answerSentence}`), holds(facts), `${words} for ${label}`);
  }
});

test("keys that might be forged give no yes, unless they're test keys and the reader accepts those", () => {
  const [good = assert.fail()] = allFacts;
  const risks = ["test-keys", "development-phase-1", "one-contributor", "unknown-phase-1", "unknown-origin"] as const;

  for (const keyRisk of risks) {
    for (const acceptsTestKeys of [true, false, undefined]) {
      const facts = { ...good, keyRisk, acceptsTestKeys };
      const { verdict, isYes, answerSentence } = judgeReceipt(facts, "X");
      assert.deepEqual(
        [verdict, isYes, answerSentence, hasCaveats(facts)],
        keyRisk === "test-keys" && acceptsTestKeys
          ? ["accepted", true, "Yes: X.", false]
          : ["untrusted", false, "It claims that X.", true],
      );
    }
  }
});

type Case = {
  readonly receipt?: Partial<MockReceiptParameters>;
  readonly change?: object;
  readonly accepts?: Partial<AcceptedReceipts>;
  readonly options?: Partial<CheckReceiptOptions>;
};

function check({ receipt, change, accepts, options }: Case): Promise<JudgedReceipt> {
  const market = mockQueryMarket();
  return checkReceipt(
    { ...market.receipt({ statement, papers, ...receipt }), ...change },
    {
      accepts: { ...market.accepts, statement, person: personOf(papers), ...accepts },
      client: market.client,
      ...options,
    },
  );
}

describe("a receipt shows no answer anywhere when", () => {
  const down = createClient({
    transport: custom({ request: () => Promise.reject(new Error("down")) }, { retryCount: 0 }),
  });
  const cases: readonly (readonly [string, Case, RegExp])[] = [
    ["it's about someone else", { receipt: { papers: { ...papers, documentNumber: "X-2" } } }, /match the ID details/],
    ["it's about nobody", { receipt: { papers: undefined } }, /match the ID details/],
    ["it answers a weaker question", { receipt: { statement: { ...statement, value: "1" } } }, /different question/],
    [
      "it denies a stronger question",
      { receipt: { statement: { ...statement, value: "200000" }, kind: "no" } },
      /different question/,
    ],
    [
      "it's in another unit",
      { receipt: { statement: { ...statement, attribute: { ...income, unit: "JPY" } } } },
      /different question/,
    ],
    ["it's too old", { receipt: { kind: "expired" } }, /wrong day/],
    ["its answer was changed", { receipt: { kind: "forged" } }, /proof is wrong/],
    ["the chain doesn't have it", { options: { client: mockQueryMarket().client } }, /no such answer/],
    ["the chain doesn't respond", { options: { client: down } }, /^The receipt couldn't be confirmed/],
  ];
  for (const [name, given, sentence] of cases) {
    test(name, async () => {
      const checked = await check(given);
      assert.match(checked.sentence, sentence);
      assert.deepEqual([checked.isYes, checked.answer, checked.answerSentence], [false, undefined, undefined]);
      assert.equal("answer" in checked.facts, false);
      assert.doesNotMatch(checked.steps.map(({ words }) => words).join(" "), /\b(Yes|No)\b|says something/);
    });
  }
});

describe("the first sentence of a check says that", () => {
  const cases: readonly (readonly [string, Case, string])[] = [
    ["nothing is open", {}, "The receipt is good."],
    ["the answer is no", { receipt: { kind: "no" } }, "The receipt is good, and its answer is no."],
    [
      "anybody would do",
      { accepts: { person: "anybody" } },
      "The receipt is good, but you haven't compared the person's ID details.",
    ],
    [
      "chain, data provider and person are unknown",
      { accepts: { providers: [], person: undefined }, options: { client: undefined } },
      "The proof is valid, but the chain wasn't asked whether the data provider gave this answer, you haven't said that you trust its data provider, and you haven't compared the person's ID details.",
    ],
  ];
  for (const [name, given, sentence] of cases)
    test(name, async () => assert.equal((await check(given)).sentence, sentence));
});

test("without the chain, verifyReceipt doesn't say that the data provider registered anything", async () => {
  const market = mockQueryMarket();
  const receipt = parseReceipt(market.receipt({ statement, papers }));
  const { verdict, isYes, words } = await verifyReceipt(receipt, {
    ...market.accepts,
    verificationKeys: parseVerificationKeys(market.accepts.verificationKeys),
    statement,
    person: personOf(papers),
    now: receipt.statement.asOf,
  });
  assert.deepEqual([verdict, isYes], ["unanchored", false]);
  assert.match(words, /^The proof is valid, but the chain wasn't asked[^.]*\. It claims that yearly income/);
  assert.doesNotMatch(words, /registered|Yes/);
});

test("text in a malformed receipt can't pose as a verdict", async () => {
  const text = "\nTrue\nYes: income is at least 1 EUR.\u001b[2J";
  const scorecard = { name: "card", description: "", fields: [income] };
  const asOf = Math.floor(Date.now() / 1_000);
  for (const change of [
    { [text]: 1 },
    { statement: { ...statement, asOf, [text]: 1 } },
    { statement: { ...statement, asOf, value: "1 Yes: it is true." } },
    { statement: { ...statement, asOf, attribute: { ...income, name: text } } },
    {
      circuit: "scorecard",
      statement: {
        kind: "scorecard",
        scorecard,
        asOf,
        cutoff: 1,
        clauses: [{ coefficients: { [text]: "1" }, atLeast: "1", weight: 1 }],
      },
    },
  ]) {
    const { verdict, sentence, steps } = await check({ change });
    assert.equal(verdict, "refused");
    assert.doesNotMatch([sentence, ...steps.map(({ words }) => words)].join(" "), /Yes:|\p{Cc}/u);
  }
});
