import { FatalError, type Hex, isQuorateError, localDay, readNumber } from "@quorate/core/internal";
import {
  type AttributeDefinition,
  asOfDay,
  attributeOf,
  checkStatement,
  type DatasetDefinition,
  parseStatement,
  type RangeRelation,
  type Relation,
  type ScorecardDefinition,
  type Statement,
  schemaOf,
} from "@quorate/proofs/internal";
import { count } from "../../lib/format.ts";
import { formatStatement, translateLabel } from "../../parts/statements.ts";

/** A clause as it is being typed. */
export type ClauseDraft = {
  /** By name of the field. */
  readonly coefficients: Readonly<Record<string, string>>;
  readonly atLeast: string;
  readonly weight: string;
};

/** A question as it is being written; kept in this browser until it is prepared. */
export type AskDraft = {
  /** Empty for the network's first data provider. A card names its own. */
  readonly providerUrl: string;
  /** Default: the data provider's first. */
  readonly dataset?: Hex | undefined;
  /** Number of the attribute or scorecard, decimal; empty for the first. */
  readonly topic: string;
  readonly relation: Relation | RangeRelation;
  readonly value: string;
  readonly high: string;
  readonly clauses: readonly ClauseDraft[];
  readonly cutoff: string;
  /** `YYYY-MM-DD`; empty for today. */
  readonly day: string;
  /** The subject's card, if their link opened the form. Without one, the question is a check. */
  readonly card: string;
  /** The ID details that the record must have: the typed ones, or with a card, none. */
  readonly identity: "papers" | "nobody";
  readonly name: string;
  readonly birthDate: string;
  readonly documentNumber: string;
  readonly askerName: string;
  readonly label: string;
};

/** What a part of the form gets. */
export type DraftProps = { readonly draft: AskDraft; readonly update: (change: Partial<AskDraft>) => void };

/** A blank form. */
export const emptyDraft: AskDraft = {
  providerUrl: "",
  dataset: undefined,
  topic: "",
  relation: "at-least",
  value: "",
  high: "",
  clauses: [],
  cutoff: "",
  day: "",
  card: "",
  identity: "papers",
  name: "",
  birthDate: "",
  documentNumber: "",
  askerName: "",
  label: "",
};

/** The comparisons that the form offers. */
export const relations: readonly { readonly id: Relation | RangeRelation; readonly label: string }[] = [
  { id: "at-least", label: "is at least" },
  { id: "at-most", label: "is at most" },
  { id: "greater-than", label: "is greater than" },
  { id: "less-than", label: "is less than" },
  { id: "equal", label: "is exactly" },
  { id: "not-equal", label: "is not exactly" },
  { id: "between", label: "is between" },
  { id: "outside", label: "is outside" },
];

/** What a dataset can be asked about. */
export type Topic =
  | { readonly id: string; readonly kind: "attribute"; readonly attribute: AttributeDefinition }
  | { readonly id: string; readonly kind: "scorecard"; readonly scorecard: ScorecardDefinition };

/** What a dataset can be asked about, in its order. */
export function listTopics({ attributes, scorecards }: DatasetDefinition): readonly Topic[] {
  return [
    ...attributes.map((attribute): Topic => ({ id: attributeOf(attribute).toString(), kind: "attribute", attribute })),
    ...scorecards.map((scorecard): Topic => ({ id: schemaOf(scorecard).toString(), kind: "scorecard", scorecard })),
  ];
}

/** Whether a relation needs two values. */
export function isRange(relation: Relation | RangeRelation): relation is RangeRelation {
  return relation === "between" || relation === "outside";
}

/** Example rules to start from: the second field is at most 36% of the first, and the last reaches 700. */
export function createExampleClauses({ fields }: ScorecardDefinition): readonly ClauseDraft[] {
  const [first, second] = fields;
  const last = fields.at(-1);
  if (first === undefined || last === undefined) return [];
  const single = (name: string): ClauseDraft => ({ coefficients: { [name]: "1" }, atLeast: "1", weight: "1" });
  if (second === undefined) return [single(first.name)];
  const share: ClauseDraft = { coefficients: { [first.name]: "0.36", [second.name]: "-1" }, atLeast: "0", weight: "1" };
  return last === second ? [share] : [share, { ...single(last.name), atLeast: "700" }];
}

/** A draft's statement and its words, or else what is wrong. */
export type DraftedStatement = {
  readonly statement?: Statement;
  readonly words?: string;
  readonly problem?: string;
  /** The problem is only that a field is still empty. */
  readonly isUnfinished?: boolean;
};

/** Turns a draft into a statement. An empty day means the day of `now`, in Unix seconds. */
export function parseDraft(
  draft: AskDraft,
  definition: DatasetDefinition,
  now: number = Math.floor(Date.now() / 1000),
): DraftedStatement {
  const topics = listTopics(definition);
  const topic = topics.find(({ id }) => id === draft.topic) ?? topics[0];
  if (topic === undefined) return { problem: "This data provider has nothing to ask about.", isUnfinished: false };
  const missing = findEmptyField(draft, topic);
  if (missing !== undefined) return { problem: missing, isUnfinished: true };
  try {
    const statement = parseStatement(
      toStatementJson(draft, topic, asOfDay(draft.day === "" ? localDay(now) : draft.day, now)),
    );
    checkStatement(statement, { now, history: definition.history });
    return { statement, words: formatStatement(statement) };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return { problem: explainProblem(error.code, topic) ?? error.message, isUnfinished: false };
  }
}

function explainProblem(code: string, topic: Topic): string | undefined {
  if (code === "STATEMENT_VACUOUS") return "The answer would be the same for everyone. Change the values.";
  if (code === "STATEMENT_STALE") return "This data provider can't answer for that day. Ask about today.";
  if (code !== "VALUE_INVALID" || topic.kind !== "attribute") return;
  const { signed, scale } = topic.attribute;
  return signed
    ? `The value is too large, or has more than ${count(scale, "decimal place")}.`
    : `The value is negative, too large, or has more than ${count(scale, "decimal place")}.`;
}

function isEmpty(text: string): boolean {
  return text.trim() === "";
}

function parseNumber(text: string, unit = ""): string {
  const { value } = readNumber(text, unit);
  if (value !== undefined) return value;
  throw new FatalError(
    "STATEMENT_INVALID",
    /\d[.,]\d{3}\b/.test(text)
      ? `“${text}” can be read in two ways. Leave out the thousands separator, or add a zero after the decimals.`
      : `“${text}” isn't a number. Type only its digits.`,
  );
}

function findEmptyField(draft: AskDraft, topic: Topic): string | undefined {
  if (topic.kind === "attribute") {
    if (isEmpty(draft.value)) return `Enter a value to compare ${translateLabel(topic.attribute.name)} with.`;
    if (isRange(draft.relation) && isEmpty(draft.high)) return "Enter the end of the range.";
    return;
  }
  if (draft.clauses.length === 0) return "Add a rule, or use an example.";
  if (draft.clauses.some(({ atLeast, weight }) => isEmpty(atLeast) || isEmpty(weight))) {
    return "Enter a minimum and points for each rule.";
  }
  return isEmpty(draft.cutoff) ? "Enter how many points are needed for a yes." : undefined;
}

function toStatementJson(draft: AskDraft, topic: Topic, asOf: number): unknown {
  if (topic.kind === "attribute") {
    const { unit } = topic.attribute;
    const about = { kind: "attribute", attribute: topic.attribute, relation: draft.relation, asOf };
    return isRange(draft.relation)
      ? { ...about, low: parseNumber(draft.value, unit), high: parseNumber(draft.high, unit) }
      : { ...about, value: parseNumber(draft.value, unit) };
  }
  return {
    kind: "scorecard",
    scorecard: topic.scorecard,
    clauses: draft.clauses.map(({ coefficients, atLeast, weight }) => ({
      coefficients: Object.fromEntries(
        Object.entries(coefficients).flatMap(([name, text]) => (isEmpty(text) ? [] : [[name, parseNumber(text)]])),
      ),
      atLeast: parseNumber(atLeast),
      weight: Number(parseNumber(weight)),
    })),
    cutoff: Number(parseNumber(draft.cutoff)),
    asOf,
  };
}
