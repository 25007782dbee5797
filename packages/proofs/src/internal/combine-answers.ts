// Works out what several answers reveal together. The subject can't know who shares what, so all earlier consents count
// as answered, and all askers as one.

import {
  type AttributeDefinition,
  attributeOf,
  describeStatement,
  describeValue,
  encodeStatement,
  evaluateStatement,
  type Statement,
  VALUE_LIMIT,
} from "@quorate/receipt-check/internal/questions";
import type { Address } from "viem";
import {
  ALL_VALUES,
  countValues,
  findMatchingValues,
  type Interval,
  intersectIntervals,
  listAttributes,
} from "../knowledge.ts";
import { type RecordData, topicOf, valuesOf } from "../record.ts";

/** An earlier question that the subject consented to. */
export type AnsweredQuestion = {
  readonly statement: Statement;
  /** The start of the record that it was about, in Unix seconds. */
  readonly validFrom: number;
  /** That record, if the data provider has corrected it since. */
  readonly record?: RecordData | undefined;
  readonly asker: Address;
};

/** What the subject's client knows when it assesses an answer. */
export type KnowledgeParameters = {
  /** The record that the question is about. */
  readonly record: RecordData;
  /** All records that the client has stored. */
  readonly stored: readonly RecordData[];
  readonly earlier: readonly AnsweredQuestion[];
};

/** What an answer reveals together with earlier ones. */
export type Revealed = {
  /** The values that remain possible, for each attribute that the answers narrow down on its own. */
  readonly values: readonly { readonly attribute: AttributeDefinition; readonly intervals: readonly Interval[] }[];
  /** Earlier questions about the same attributes. The answer is undefined if the client no longer has the record. */
  readonly earlier: readonly { readonly statement: Statement; readonly answer: boolean | undefined }[];
  /** How many of them `values` leaves out, because they included other attributes or were about another record. */
  readonly uncounted: number;
};

/** What is known after an answer. */
export type Knowledge = {
  readonly revealed: Revealed;
  /** For the subject: what was known before, and what will be. */
  readonly words: string;
  /** Whether earlier answers already imply this one. */
  readonly isOld: boolean;
  /** Whether a yes or a no would confine a value from both sides, or many different questions were asked about it. */
  readonly isClosingIn: boolean;
  /** Names of the attributes whose exact value would be revealed. */
  readonly exact: readonly string[];
};

/** An earlier answer about one attribute. */
type EarlierAnswer = {
  readonly question: AnsweredQuestion;
  /** The values that it leaves possible. Undefined if it can't be combined with other answers. */
  readonly left: readonly Interval[] | undefined;
  /** Whether its record covers the date of the current question. */
  readonly isCurrent: boolean;
};

/** From this many different questions on, a search may hide behind scorecards, or a value that changed a little. */
const MANY_THRESHOLDS = 3;

/**
 * Combines a new answer with earlier ones about the same attributes: from this record, from scorecards that include the
 * attribute, and from earlier records with the same value.
 */
export function combineAnswers(statement: Statement, parameters: KnowledgeParameters): Knowledge {
  const { record } = parameters;
  const answer = evaluateStatement(statement, valuesOf(record));
  const used = listAttributes(statement);
  const fields = listFields(record).filter(({ attribute }) => used.has(attributeOf(attribute)));

  const figures = fields.map(({ attribute, value }) => {
    const told = findEarlierAnswers(attribute, value, statement.asOf, parameters);
    const known = intersectAnswers(told);
    const now = findMatchingValues(statement, attribute, answer);
    const sure = intersectAnswers(told.filter(({ isCurrent }) => isCurrent));
    return {
      attribute,
      told,
      known,
      after: now === undefined ? known : intersectIntervals(known, now),
      isOld: now !== undefined && countValues(intersectIntervals(sure, now)) === countValues(sure),
      // Someone who heeds a warning that depends on the answer would give the answer away.
      mayBeConfined: [true, false].some((each) =>
        isConfined(intersectIntervals(known, findMatchingValues(statement, attribute, each) ?? ALL_VALUES)),
      ),
      isTold: now !== undefined,
    };
  });

  const [only] = figures;
  const related = parameters.earlier.filter((question) =>
    [...listAttributes(question.statement)].some((number) => used.has(number)),
  );
  const uncounted = figures.flatMap(({ told }) => told.filter(({ left }) => left === undefined));

  const revealed: Revealed = {
    values: figures
      .filter(({ isTold, told }) => isTold || told.some(({ left }) => left !== undefined))
      .map(({ attribute, after }) => ({ attribute, intervals: after })),
    earlier: related.map((question) => {
      const about = findRecord(question, [record, ...parameters.stored]);
      return { statement: question.statement, answer: about && evaluateStatement(question.statement, valuesOf(about)) };
    }),
    uncounted: new Set(uncounted.map(({ question }) => question)).size,
  };

  return {
    revealed,
    words:
      statement.kind === "attribute" && only !== undefined ? describeAttribute(only) : describeList(related, revealed),
    isOld: figures.length === 1 && only?.isOld === true,
    isClosingIn:
      figures.some(({ mayBeConfined }) => mayBeConfined) || rankThreshold(statement, related) >= MANY_THRESHOLDS,
    exact: figures
      .filter(({ isTold, after }) => isTold && countValues(after) === 1n)
      .map(({ attribute }) => attribute.name),
  };
}

/**
 * Numbers the different questions about a statement's attributes from 1, and returns the statement's number. A
 * question that's repeated on another day keeps its number.
 *
 * @param earlier Oldest first.
 */
export function rankThreshold(statement: Statement, earlier: readonly Pick<AnsweredQuestion, "statement">[]): number {
  const used = listAttributes(statement);
  const related = earlier
    .map((question) => question.statement)
    .filter((other) => [...listAttributes(other)].some((number) => used.has(number)));

  const toKey = (each: Statement): string => {
    const { topic, params } = encodeStatement({ ...each, asOf: 0 });
    return `${topic}/${params}`;
  };
  return [...new Set([...related, statement].map(toKey))].indexOf(toKey(statement)) + 1;
}

function isConfined(intervals: readonly Interval[]): boolean {
  return (
    intervals.length > 0 && intervals.every(({ low, high }) => low === high || (low > 0n && high < VALUE_LIMIT - 1n))
  );
}

type AttributeKnowledge = {
  readonly attribute: AttributeDefinition;
  readonly told: readonly EarlierAnswer[];
  readonly known: readonly Interval[];
  readonly after: readonly Interval[];
  readonly isTold: boolean;
};

/** Lists a record's attributes and values. */
function listFields(
  record: RecordData,
): readonly { readonly attribute: AttributeDefinition; readonly value: bigint | undefined }[] {
  const attributes = record.kind === "attribute" ? [record.attribute] : record.scorecard.fields;
  return attributes.map((attribute, n) => ({ attribute, value: valuesOf(record)[n] }));
}

/** Earlier answers that depend on an attribute. */
function findEarlierAnswers(
  attribute: AttributeDefinition,
  value: bigint | undefined,
  asOf: number,
  { record, stored, earlier }: KnowledgeParameters,
): readonly EarlierAnswer[] {
  const number = attributeOf(attribute);
  return earlier.flatMap((question) => {
    const { statement } = question;
    if (!listAttributes(statement).has(number)) return [];
    const about = findRecord(question, [record, ...stored]);
    // The value was different then, so that answer says nothing about the current one.
    const isSame =
      about !== undefined &&
      listFields(about).some((field) => attributeOf(field.attribute) === number && field.value === value);
    const left = isSame
      ? findMatchingValues(statement, attribute, evaluateStatement(statement, valuesOf(about)))
      : undefined;
    return [{ question, left, isCurrent: about !== undefined && about.validFrom <= asOf && asOf <= about.validUntil }];
  });
}

/** The record that a question was about, if it's known. */
function findRecord(
  { statement, validFrom, record }: AnsweredQuestion,
  records: readonly RecordData[],
): RecordData | undefined {
  if (record !== undefined) return record;
  const topic = encodeStatement(statement).nullifierTopic;
  return records.find((kept) => kept.validFrom === validFrom && topicOf(kept) === topic);
}

function intersectAnswers(told: readonly EarlierAnswer[]): readonly Interval[] {
  return told.reduce((known, { left }) => (left === undefined ? known : intersectIntervals(known, left)), ALL_VALUES);
}

function describeAttribute({ attribute, told, known, after }: AttributeKnowledge): string {
  const counted = told.flatMap(({ question, left }) => (left === undefined ? [] : [question]));
  const outlook = `${describeUncounted(told)}After it: ${describeIntervals(after, attribute)}.`;
  if (told.length === 0) return `Nothing is known before this question. ${outlook}`;
  if (counted.length === 0) return outlook.trim();

  return `With ${describeConsentCount(counted)}, all put together: ${describeIntervals(known, attribute)}. ${outlook}`;
}

function describeList(related: readonly AnsweredQuestion[], { values, earlier }: Revealed): string {
  const fixed = values.map(({ attribute, intervals }) => describeIntervals(intervals, attribute));
  const then = fixed.length === 0 ? "" : ` After it: ${fixed.join("; ")}.`;
  if (related.length === 0) return `You haven't agreed to any earlier question about these figures.${then}`;
  const list = earlier.map(({ statement, answer }) => `${describeStatement(statement)}: ${answer ?? "answered"}`);
  return `With ${describeConsentCount(related)}, all put together, it would be known: ${list.join("; ")}. And then the answer to this question.${then}`;
}

/** Says what wasn't counted, instead of claiming that nothing is known. */
function describeUncounted(told: readonly EarlierAnswer[]): string {
  const count = told.filter(({ left }) => left === undefined).length;
  if (count === 0) return "";
  const consents = count === 1 ? "1 earlier consent about it isn't" : `${count} earlier consents about it aren't`;
  return `${consents} counted here: the question included other figures too, or was about another record. `;
}

function describeConsentCount(questions: readonly AnsweredQuestion[]): string {
  const askers = new Set(questions.map(({ asker }) => asker.toLowerCase())).size;
  return `${questions.length} earlier ${questions.length === 1 ? "consent" : "consents"} of yours to ${askers} ${askers === 1 ? "asker" : "askers"}`;
}

function describeIntervals(intervals: readonly Interval[], attribute: AttributeDefinition): string {
  const parts = intervals.map(({ low, high }) => {
    const open = { low: low === 0n, high: high === VALUE_LIMIT - 1n };
    if (low === high) return `exactly ${describeValue(low, attribute)}`;
    if (open.low && open.high) return "any value";
    if (open.low) return `at most ${describeValue(high, attribute)}`;
    if (open.high) return `at least ${describeValue(low, attribute)}`;
    return `from ${describeValue(low, attribute)} to ${describeValue(high, attribute)}`;
  });
  return `${attribute.name} is ${parts.length === 0 ? "no value at all" : parts.join(", or ")}`;
}
