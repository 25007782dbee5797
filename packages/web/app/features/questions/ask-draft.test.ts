import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { AttributeDefinition, DatasetDefinition } from "@quorate/proofs/internal";
import { formatDay } from "../../lib/format.ts";
import {
  type AskDraft,
  createExampleClauses,
  emptyDraft,
  listTopics,
  parseDraft,
  relations,
  type Topic,
} from "./ask-draft.ts";

const now = Date.parse("2026-11-23T10:00:00Z") / 1000;
const today = formatDay(now);
const income: AttributeDefinition = { name: "income", unit: "EUR", scale: 2, signed: false, description: "A year" };
const definition: DatasetDefinition = {
  version: 1,
  name: "payroll",
  history: false,
  attributes: [income],
  scorecards: [
    {
      name: "credit",
      description: "",
      fields: [income, { ...income, name: "debt" }, { ...income, name: "score", unit: "", scale: 0 }],
    },
  ],
};
const [attribute, scorecard] = listTopics(definition) as [Topic, Extract<Topic, { kind: "scorecard" }>];
const of = (change: Partial<AskDraft>, topic: Topic = attribute) =>
  parseDraft({ ...emptyDraft, topic: topic.id, ...change }, definition, now);

describe("a draft", () => {
  test("shows every relation in words", () => {
    for (const { id, label } of relations) {
      const { words = "" } = of({ relation: id, value: "100 000", high: "120 000.5" });
      assert.match(words, /^income is [a-z ]+ 100,000 EUR( [a-z ]+ 120,000\.5 EUR)? as of /, label);
      assert.ok(words.endsWith(today), words);
    }
  });

  test("says what is missing while it is unfinished", () => {
    for (const draft of [of({}), of({ relation: "between", value: "1" }), of({}, scorecard)]) {
      assert.equal(draft.statement, undefined);
      assert.equal(draft.isUnfinished, true);
      assert.notEqual(draft.problem, "");
    }
  });

  test("is rejected if it says nothing, loses digits or has the wrong day", () => {
    for (const [change, words] of [
      [{ value: "0" }, /the same for everyone/],
      [{ relation: "between", value: "5", high: "4" }, /the same for everyone/],
      [{ value: "1.2345" }, /more than 2 decimal places/],
      [{ value: "200.000" }, /“200.000” can be read in two ways/],
      [{ value: "-5" }, /is negative/],
      [{ value: "many" }, /isn't a number/],
      [{ value: "5", day: "2026-11-20" }, /can't answer for that day/],
    ] as const) {
      const drafted = of(change);
      assert.equal(drafted.isUnfinished, false);
      assert.match(drafted.problem ?? "", words);
    }
  });

  test("accepts three decimals once they are typed as advised", () => {
    const exact = { ...definition, attributes: [{ ...income, scale: 3 }] };
    assert.match(parseDraft({ ...emptyDraft, value: "1.234" }, exact, now).problem ?? "", /add a zero/);
    assert.match(parseDraft({ ...emptyDraft, value: "1.2340" }, exact, now).words ?? "", /at least 1\.234 EUR/);
  });

  test("can be about yesterday, today or tomorrow at any hour", () => {
    for (const hour of ["00:00:01", "12:00:00", "23:59:59"]) {
      const time = Date.parse(`2026-11-23T${hour}Z`) / 1000;
      for (const day of ["2026-11-22", "2026-11-23", "2026-11-24"]) {
        const drafted = parseDraft({ ...emptyDraft, value: "5", day }, definition, time);
        assert.equal(drafted.words, `income is at least 5 EUR as of ${formatDay(Date.parse(day) / 1000)}`);
      }
    }
  });

  test("has a valid example for every scorecard", () => {
    const clauses = createExampleClauses(scorecard.scorecard);
    const { words } = of({ clauses, cutoff: String(clauses.length) }, scorecard);
    assert.equal(words, `debt is at most 36% of income and score is at least 700 as of ${today}`);
    for (const count of [1, 2]) {
      const smaller = { ...scorecard.scorecard, fields: scorecard.scorecard.fields.slice(0, count) };
      const example = createExampleClauses(smaller);
      const draft = { ...emptyDraft, clauses: example, cutoff: "1" };
      const only = { ...definition, attributes: [], scorecards: [smaller] };
      assert.notEqual(parseDraft(draft, only, now).statement, undefined);
    }
  });
});
