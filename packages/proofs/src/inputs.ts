import { FatalError } from "@quorate/core";
import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { Signals } from "@quorate/receipt-check/internal/questions";
import {
  assertField,
  type Circuit,
  type CircuitInput,
  cipherOf,
  contextOf,
  dateOf,
  encodeStatement,
  evaluateStatement,
  type Statement,
  statementInputs,
} from "@quorate/receipt-check/internal/questions";
import { type Consent, verifyConsent } from "./consent.ts";
import { nullifierOf, type Question, queryOfQuestion } from "./query.ts";
import { leafOf, type RecordData, topicOf, valuesOf } from "./record.ts";
import { type PublicKey, subjectIdOf } from "./subject.ts";
import { checkPath, pathRoot, TREE_DEPTH, type TreePath } from "./tree.ts";

/** A circuit's inputs by signal name. */
export type CircuitInputs = Readonly<Record<string, CircuitInput>>;

/** Parameters of {@link buildInputs}. */
export type BuildInputsParameters = {
  readonly question: Question;
  readonly record: RecordData;
  /** The subject's key, as the provider has it on record. */
  readonly subjectKey: PublicKey;
  /** The identity hash that the data provider has on record. */
  readonly person: bigint;
  /** The subject's nullifier key, as the provider has it on record. */
  readonly nk: bigint;
  readonly consent: Consent;
  /** The Merkle proof of the record's leaf. */
  readonly path: TreePath;
  /** The Merkle root that the question was quoted for. The path must lead to it. */
  readonly root: bigint;
  /** Which use of the record this is, from 0. */
  readonly i: number;
  /** The current time in Unix seconds, for checking the consent's expiry. */
  readonly now: number;
};

/** The circuit, inputs and expected signals for a proof. */
export type BuiltInputs = {
  readonly circuit: Circuit;
  readonly inputs: CircuitInputs;
  readonly signals: Signals;
  readonly answer: boolean;
};

const BUILD_INPUTS_PARAMETERS: OptionNames<BuildInputsParameters> = {
  question: true,
  record: true,
  subjectKey: true,
  person: true,
  nk: true,
  consent: true,
  path: true,
  root: true,
  i: true,
  now: true,
};

/**
 * Builds a proof's inputs. Whatever the circuit would reject without explanation throws a coded error here.
 *
 * @throws FatalError `CONSENT_INVALID`, `CONSENT_EXPIRED`, `CONSENT_OTHER_RECORD`, `SUBJECT_MISMATCH`,
 *   `PERSON_MISMATCH`, `RECORD_MISMATCH`, `RECORD_ENDED`, `RECORD_NOT_YET_VALID`, `RECORD_INVALID`,
 *   `VALUE_OUT_OF_RANGE`, `BUDGET_SPENT`, `PATH_INVALID`, `ROOT_MISMATCH`, `FIELD_OVERFLOW`, and what `queryOfQuestion`
 *   throws.
 */
export function buildInputs(parameters: BuildInputsParameters): BuiltInputs {
  checkOptions("buildInputs", parameters, BUILD_INPUTS_PARAMETERS);
  const { question, record, subjectKey, person, nk, consent, path, root, i, now } = parameters;
  const { statement, subjectNonce, k } = question;
  const encoded = encodeStatement(statement);
  const query = queryOfQuestion(question);

  verifyConsent({ consent, question, now });
  if (subjectKey[0] !== question.subjectKey[0] || subjectKey[1] !== question.subjectKey[1]) {
    throw refusal("SUBJECT_MISMATCH", "The question and the record are about different people.");
  }
  if (person !== question.person) {
    throw refusal("PERSON_MISMATCH", "The record doesn't match the ID details the asker saw.");
  }

  checkProvable(record, statement);
  if (!Number.isInteger(i) || i < 0 || i >= record.budget) {
    throw refusal("BUDGET_SPENT", `The record allows ${record.budget} answers, so there's no answer number ${i + 1}.`);
  }

  const leaf = leafOf(record, { subjectId: subjectIdOf(subjectKey, person), nk: assertField(nk, "nk") });
  if (leaf !== consent.leaf) {
    throw refusal(
      "CONSENT_OTHER_RECORD",
      "The consent is for a different version of the record. Ask the person again.",
    );
  }

  checkPath(path);
  if (path.index.length !== TREE_DEPTH) {
    throw refusal("PATH_INVALID", `The path has ${path.index.length} levels, but the circuits need ${TREE_DEPTH}.`);
  }
  if (pathRoot(leaf, path) !== root) {
    throw refusal("ROOT_MISMATCH", "The record's path does not lead to the root of the question.");
  }

  const answer = evaluateStatement(statement, valuesOf(record));
  const nullifier = nullifierOf({ nk, nullifierTopic: encoded.nullifierTopic, validFrom: record.validFrom, i });

  const recordInputs: CircuitInputs =
    record.kind === "attribute"
      ? { attribute: topicOf(record), value: record.value }
      : { schema: topicOf(record), value: record.values };
  const inputs: CircuitInputs = {
    Ax: subjectKey[0],
    Ay: subjectKey[1],
    person,
    ...recordInputs,
    validFrom: BigInt(record.validFrom),
    validUntil: BigInt(record.validUntil),
    budget: BigInt(record.budget),
    nk,
    siblings: path.siblings,
    index: path.index.map(BigInt),
    ...statementInputs(encoded),
    context: contextOf(question),
    subjectNonce,
    k,
    ...consent.signature,
    i: BigInt(i),
  };

  assertFieldElements(inputs);
  return { circuit: encoded.circuit, inputs, signals: [cipherOf(answer, k, query), nullifier, root, query], answer };
}

/**
 * Rejects a statement that can't be proved from a record, whatever its values.
 *
 * @throws FatalError `RECORD_MISMATCH`, `RECORD_ENDED`, `RECORD_NOT_YET_VALID`, `RECORD_INVALID`, `VALUE_OUT_OF_RANGE`.
 */
export function checkProvable(record: RecordData, statement: Statement): void {
  const { nullifierTopic } = encodeStatement(statement);
  if (record.kind !== statement.kind || topicOf(record) !== nullifierTopic) {
    throw refusal(
      "RECORD_MISMATCH",
      `The record is about ${describeTopic(record)}, the statement about ${describeTopic(statement)}.`,
    );
  }
  if (statement.asOf < record.validFrom) {
    throw refusal(
      "RECORD_NOT_YET_VALID",
      `The record begins on ${dateOf(record.validFrom)}, ${getRequestedTopic(statement)}`,
    );
  }
  if (statement.asOf > record.validUntil) {
    throw refusal("RECORD_ENDED", `The record ended on ${dateOf(record.validUntil)}, ${getRequestedTopic(statement)}`);
  }
}

/**
 * Rejects inputs that a witness calculator would silently reduce modulo the field.
 *
 * @throws FatalError `FIELD_OVERFLOW`.
 */
export function assertFieldElements(inputs: CircuitInputs): void {
  const visit = (value: CircuitInput, name: string): void => {
    if (typeof value === "bigint") assertField(value, `Input ${name}`);
    else for (const item of value) visit(item, name);
  };
  for (const [name, value] of Object.entries(inputs)) visit(value, name);
}

function getRequestedTopic({ asOf }: Statement): string {
  return `and the statement is about ${dateOf(asOf)}.`;
}

/** Describes a topic so that similar ones can be told apart. */
function describeTopic(topic: RecordData | Statement): string {
  if (topic.kind === "scorecard") return `"${topic.scorecard.name}" (schema ${topicNumber(topic)})`;
  const { name, unit, scale, signed } = topic.attribute;
  const kept = `${scale} decimal places${signed ? ", signed" : ""}`;
  return `"${name}" in ${unit === "" ? "no unit" : unit} with ${kept} (attribute ${topicNumber(topic)})`;
}

function topicNumber(topic: RecordData | Statement): string {
  const number = "asOf" in topic ? encodeStatement(topic).nullifierTopic : topicOf(topic);
  return number.toString(16).slice(0, 8);
}

function refusal(code: string, message: string): FatalError {
  return new FatalError(code, message, { docsPath: "protocol/queries.md" });
}
