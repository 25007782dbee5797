import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { AttributeDefinition, DatasetDefinition } from "@quorate/proofs/internal";
import { formatDay } from "../../lib/format.ts";
import {
  type AskDraft,
  changeDraft,
  createExampleClauses,
  emptyDraft,
  listTopics,
  parseDraft,
  readDraft,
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

  test("names the fields that are still empty", () => {
    const drafts = [of({}), of({ relation: "between", value: "1" }), of({}, scorecard)];
    assert.deepEqual(
      drafts.map(({ missing }) => Object.keys(missing)),
      [["value"], ["high"], ["clauses", "cutoff"]],
    );
    for (const { statement, errors } of drafts) assert.deepEqual([statement, errors], [undefined, {}]);
  });

  test("has an error at the field that says nothing, loses digits or has the wrong day", () => {
    for (const [change, field, words] of [
      [{ value: "0" }, "value", /the same for everyone/],
      [{ relation: "between", value: "5", high: "4" }, "value", /the same for everyone/],
      [{ relation: "between", value: "", high: "1.2345" }, "high", /more than 2 decimal places/],
      [{ value: "200.000" }, "value", /like this: 1,234\.50/],
      [{ value: "$100,000" }, "value", /amount in EUR/],
      [{ value: "-5" }, "value", /is negative/],
      [{ value: "5", day: "2026-11-20" }, "day", /can't answer for that day/],
    ] as const) {
      const { errors, statement } = of(change);
      assert.deepEqual([Object.keys(errors), statement], [[field], undefined]);
      assert.match(errors[field] ?? "", words);
    }
  });

  test("has a rule's errors at that rule's fields", () => {
    const clause = { coefficients: { income: "1" }, atLeast: "100,000", weight: "1" };
    const clauses = [clause, { coefficients: { debt: "half" }, atLeast: "100.000", weight: "1" }];
    assert.deepEqual(Object.keys(of({ clauses, cutoff: "1" }, scorecard).errors), ["1.coefficients.debt", "1.atLeast"]);
    assert.match(of({ clauses: [clause], cutoff: "1" }, scorecard).words ?? "", /at least 100,000 EUR/);
  });

  test("loses its title when the person changes, and only then", () => {
    const draft = { ...emptyDraft, name: "Alex Above", title: "Loan 4711" };
    for (const field of ["card", "name", "birthDate", "documentNumber"])
      assert.equal(changeDraft(draft, { [field]: "1" }).title, "", field);
    assert.equal(changeDraft(draft, { name: draft.name, value: "5" }).title, "Loan 4711");
  });

  test("of release 0.6.0 keeps the asker's own title, but not an automatic one", () => {
    const stored = [{ label: "Loan 4711" }, { label: "About Alex Above" }, { title: "About the loan" }];
    assert.deepEqual(
      stored.map((draft) => readDraft(draft).title),
      ["Loan 4711", "", "About the loan"],
    );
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
