import { type Hex, isQuorateError, localDay } from "@quorate/core/internal";
import {
  type AttributeDefinition,
  asOfDay,
  attributeOf,
  checkStatement,
  type DatasetDefinition,
  encodeValue,
  parseStatement,
  type RangeRelation,
  type Relation,
  type ScorecardDefinition,
  type Statement,
  schemaOf,
} from "@quorate/proofs/internal";
import { isAutomaticTitle } from "../../data/question-titles.ts";
import { count } from "../../lib/format.ts";
import { type NumberFormat, parseNumber, toTypedNumber } from "../../lib/parse-number.ts";
import { formatStatement } from "../../parts/statements.ts";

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
  /** The asker's own title. It belongs to the person that it was typed for. */
  readonly title: string;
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
  title: "",
};

/** Reads a stored draft. Release 0.6.0 had a `label`, which may hold another person's name. */
export function readDraft({ label = "", ...stored }: Partial<AskDraft> & { readonly label?: string }): AskDraft {
  const draft = { ...emptyDraft, title: isAutomaticTitle(label) ? "" : label, ...stored };

  // A stored draft may have other ways to leave out the ID details.
  const card = draft.card.trim();
  return { ...draft, card, identity: card !== "" && draft.identity === "nobody" ? "nobody" : "papers" };
}

const PERSON_FIELDS = ["card", "name", "birthDate", "documentNumber"] as const;

/** Applies a change. Changing the person clears the title. */
export function changeDraft(draft: AskDraft, change: Partial<AskDraft>): AskDraft {
  const next = { ...draft, ...change };
  const isSamePerson = PERSON_FIELDS.every((field) => next[field] === draft[field]);
  return isSamePerson ? next : { ...next, title: "" };
}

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
  const share: ClauseDraft = {
    coefficients: { [first.name]: toTypedNumber("0.36"), [second.name]: "-1" },
    atLeast: "0",
    weight: "1",
  };
  return last === second ? [share] : [share, { ...single(last.name), atLeast: "700" }];
}

/** A field of the statement. Those of a rule start with its index. */
export type StatementField =
  | "value"
  | "high"
  | "cutoff"
  | "day"
  | "clauses"
  | `${number}.${"atLeast" | "weight"}`
  | `${number}.coefficients.${string}`;

/** Messages by field. */
export type FieldErrors = Partial<Record<StatementField, string>>;

/** A draft's statement and its words, or else what is wrong. */
export type DraftedStatement = {
  readonly statement?: Statement;
  readonly words?: string;
  /** What is wrong with the fields that are filled in. */
  readonly errors: FieldErrors;
  /** What to enter in those that are still empty. */
  readonly missing: FieldErrors;
};

/** Turns a draft into a statement. An empty day means the day of `now`, in Unix seconds. */
export function parseDraft(
  draft: AskDraft,
  definition: DatasetDefinition,
  now: number = Math.floor(Date.now() / 1000),
): DraftedStatement {
  const found: DraftedStatement = { errors: {}, missing: {} };
  const topics = listTopics(definition);
  const topic = topics.find(({ id }) => id === draft.topic) ?? topics[0];
  if (topic === undefined) return found;

  const json =
    topic.kind === "attribute"
      ? readComparison(draft, topic.attribute, found)
      : readScorecard(draft, topic.scorecard, found);
  if (Object.keys({ ...found.errors, ...found.missing }).length > 0) return found;

  let field: StatementField = "day";
  try {
    const asOf = asOfDay(draft.day === "" ? localDay(now) : draft.day, now);
    field = topic.kind === "attribute" ? "value" : "clauses";
    const statement = parseStatement({ ...json, asOf });
    checkStatement(statement, { now, history: definition.history });
    return { ...found, statement, words: formatStatement(statement) };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    if (error.code === "STATEMENT_STALE")
      return { ...found, errors: { day: "This data provider can't answer for that day. Ask about today." } };

    const isVacuous = error.code === "STATEMENT_VACUOUS";
    const message = isVacuous ? "The answer would be the same for everyone. Change the values." : error.message;
    return { ...found, errors: { [field]: message } };
  }
}

/** A coefficient can have any number of decimal places. */
const FACTOR: NumberFormat = { unit: "", scale: Number.POSITIVE_INFINITY };
const POINTS: NumberFormat = { unit: "", scale: 0 };

/** Returns a field's number, or notes in `found` why it has none. */
function readField(
  field: StatementField,
  text: string,
  format: NumberFormat,
  found: DraftedStatement,
): string | undefined {
  const { value, problem } = parseNumber(text, format);
  if (text.trim() === "") found.missing[field] = "Enter a number.";
  else if (problem !== undefined) found.errors[field] = problem;
  return value;
}

function readComparison(draft: AskDraft, attribute: AttributeDefinition, found: DraftedStatement): object {
  const read = (field: "value" | "high"): string | undefined => {
    const value = readField(field, draft[field], attribute, found);
    const error = value && findRangeError(value, attribute);
    if (error) found.errors[field] = error;
    return value;
  };

  const { relation } = draft;
  const values = isRange(relation) ? { low: read("value"), high: read("high") } : { value: read("value") };
  return { kind: "attribute", attribute, relation, ...values };
}

function findRangeError(value: string, attribute: AttributeDefinition): string | undefined {
  try {
    encodeValue(value, attribute);
    return;
  } catch {
    const { signed, scale } = attribute;
    return signed
      ? `The value is too large, or has more than ${count(scale, "decimal place")}.`
      : `The value is negative, too large, or has more than ${count(scale, "decimal place")}.`;
  }
}

function readScorecard(draft: AskDraft, scorecard: ScorecardDefinition, found: DraftedStatement): object {
  if (draft.clauses.length === 0) found.missing.clauses = "Add a rule, or use an example.";
  const sum: NumberFormat = { unit: "", scale: Math.max(...scorecard.fields.map(({ scale }) => scale)) };

  const clauses = draft.clauses.map(({ coefficients, atLeast, weight }, index) => ({
    coefficients: Object.fromEntries(
      Object.entries(coefficients)
        .filter(([, text]) => text.trim() !== "")
        .map(([name, text]) => [name, readField(`${index}.coefficients.${name}`, text, FACTOR, found)]),
    ),
    atLeast: readField(`${index}.atLeast`, atLeast, sum, found),
    weight: Number(readField(`${index}.weight`, weight, POINTS, found)),
  }));
  return { kind: "scorecard", scorecard, clauses, cutoff: Number(readField("cutoff", draft.cutoff, POINTS, found)) };
}
