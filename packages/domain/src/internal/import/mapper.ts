import { FatalError, isQuorateError, isSameUnit, oneLine, shellWord } from "@quorate/core/internal";
import {
  type AttributeDefinition,
  attributeOf,
  checkRecord,
  type DatasetDefinition,
  type IdentityDocument,
  NO_END,
  normalizeIdentity,
  type RecordData,
  SCORECARD_FIELDS,
  type ScorecardDefinition,
  schemaOf,
} from "@quorate/proofs/internal";
import { type RecordBody, toStoredBody } from "../storage/records.ts";
import {
  findShare,
  getToday,
  parseMoment,
  readBirthDateCell,
  readDateText,
  readIdentifier,
  readInteger,
  readText,
  readValue,
  rowError,
} from "./cells.ts";
import { createRoleReader, type RowFacts } from "./column-roles.ts";
import type { FromColumn, FromColumns, ImportMapping, RecordMapping } from "./mapping.ts";
import { assertSameMeasures } from "./measures.ts";
import type { Row } from "./row.ts";

/** A row converted to records. */
export type MappedRow = {
  readonly line: number;
  readonly reference: string;
  readonly papers: IdentityDocument | undefined;
  readonly login?: string | undefined;
  readonly records: readonly RecordBody[];
  /** If the person has a last day, the second at which their earlier records end too. */
  readonly leftAt?: number | undefined;
};

/** A rule that a row violates. The message contains none of the row's values. */
export type RowProblem = { readonly line: number; readonly rule: string; readonly message: string };

/** A row that violates rules, with what could be read of its person. */
export type InvalidRow = Pick<MappedRow, "line" | "papers" | "login"> & {
  readonly reference: string | undefined;
  readonly problems: readonly RowProblem[];
};

/** Converts source rows with a mapping. */
export type RowMapper = (row: Row) => MappedRow | InvalidRow;

/**
 * Compiles a mapping for a dataset.
 *
 * @throws FatalError `MAPPING_INVALID` if it doesn't match the dataset's definition.
 */
export function createRowMapper(
  mapping: ImportMapping,
  definition: DatasetDefinition,
  today: number = getToday(),
): RowMapper {
  const builders = mapping.records.map((record) =>
    "attribute" in record
      ? createAttributeBuilder(record, definition, mapping)
      : createScorecardBuilder(record, definition, mapping),
  );
  assertSameMeasures(mapping, definition);

  const periods = Object.values(mapping.columns ?? {}).filter((role) => typeof role === "object" && role.times);
  const isOneAttribute = mapping.records.length === 1 && mapping.records.every((record) => "attribute" in record);
  if (periods.length > (isOneAttribute ? 1 : 0))
    throw invalid(
      "multipliers by pay period need one column of periods and one attribute; import the others separately",
    );
  if (mapping.fte !== undefined && !isOneAttribute)
    throw invalid("shares of full time need one attribute; import the others separately");

  const readFacts = createRoleReader(mapping, today);
  return (row) => {
    const problems: RowProblem[] = [];
    const attempt = <T>(work: () => T): T | undefined => {
      try {
        return work();
      } catch (error) {
        if (!isQuorateError(error)) throw error;
        problems.push({ line: row.line, rule: error.code, message: error.message });
        return undefined;
      }
    };
    const reference = attempt(() => getReference(row, mapping.subject));
    const { papers: columns } = mapping;
    const identity = columns === undefined ? undefined : attempt(() => readIdentity(row, columns, mapping));
    const facts = attempt(() => readFacts(row));
    const records = facts === undefined ? [] : builders.flatMap((make) => attempt(() => make(facts)) ?? []);
    const { login: from } = mapping;
    const login = from && attempt(() => readIdentifier(row, from.column, "SUBJECT_MISSING")?.normalize("NFC"));
    if (problems.length > 0 || reference === undefined)
      return { line: row.line, reference, papers: identity, login, problems };
    return { line: row.line, reference, papers: identity, login, records, leftAt: facts?.leftAt };
  };
}

type RecordBuilder = (facts: RowFacts) => RecordBody | undefined;
/** What a mapping says about all of its records. */
type Notation = Pick<ImportMapping, "decimal" | "dates" | "timestamps" | "timeZone" | "fte" | "year">;
type Of<K extends string> = Extract<ImportMapping["records"][number], Record<K, unknown>>;

/** The attributes and scorecards that a mapping imports. */
export function listMappedTopics({ records }: ImportMapping, definition: DatasetDefinition): ReadonlySet<bigint> {
  const topics = records.flatMap((record) =>
    "attribute" in record
      ? listAttributes(record, definition).map(attributeOf)
      : definition.scorecards.filter(({ name }) => name === record.scorecard).map(schemaOf),
  );
  return new Set(topics);
}

function listAttributes(mapping: Of<"attribute">, { attributes }: DatasetDefinition): readonly AttributeDefinition[] {
  const { unit, scale, signed } = mapping;
  return attributes.filter(
    (attribute) =>
      attribute.name === mapping.attribute &&
      (typeof unit !== "string" || attribute.unit === unit) &&
      (scale === undefined || attribute.scale === scale) &&
      (signed === undefined || attribute.signed === signed),
  );
}

function createAttributeBuilder(
  mapping: Of<"attribute">,
  definition: DatasetDefinition,
  specified: Notation,
): RecordBuilder {
  const { unit } = mapping;
  const candidates = listAttributes(mapping, definition);
  const units = typeof unit === "object" ? new Set(candidates.map((attribute) => attribute.unit)).size : 1;
  if (candidates.length === 0 || candidates.length !== units)
    throw invalid(
      `the dataset "${definition.name}" has ${candidates.length} attributes "${mapping.attribute}" with this ` +
        "unit, scale and sign; name the one that you mean",
    );
  const attributeIn = (row: Row): AttributeDefinition | undefined => {
    if (typeof unit !== "object") return candidates[0];
    const text = readText(row, unit.column) ?? "";
    return candidates.find((attribute) => (text === "" ? attribute.unit === "" : isSameUnit(text, attribute.unit)));
  };
  return (facts) => {
    const { row, times = mapping.value.times } = facts;
    // An empty value produces no record.
    if (readText(row, mapping.value.column) === undefined) return undefined;
    const attribute = attributeIn(row);
    if (attribute === undefined)
      throw rowError(
        "VALUE_INVALID",
        `The column "${(unit as FromColumn).column}" names a unit in which the dataset has no "${mapping.attribute}".`,
      );
    const share = specified.fte && readShare(row, specified.fte);
    const value = readValue(
      row,
      { column: mapping.value.column, times, share },
      attribute,
      specified.decimal,
    ) as bigint;
    const meta = readMeta(facts, mapping, specified);
    return meta && toRecordBody({ kind: "attribute", attribute, value, ...meta });
  };
}

function createScorecardBuilder(
  mapping: Of<"scorecard">,
  definition: DatasetDefinition,
  specified: Notation,
): RecordBuilder {
  const candidates = definition.scorecards.filter(({ name }) => name === mapping.scorecard);
  const [scorecard] = candidates;
  if (scorecard === undefined || candidates.length !== 1)
    throw invalid(`the dataset "${definition.name}" has ${candidates.length} scorecards "${mapping.scorecard}"`);
  checkFields(mapping, scorecard);
  return (facts) => {
    const { row } = facts;
    const columns = scorecard.fields.map((field) => mapping.values[field.name] ?? { column: "" });
    if (columns.every(({ column }) => readText(row, column) === undefined)) return undefined;
    const values = scorecard.fields.map((field, n) => {
      const value = readValue(row, columns[n] ?? { column: "" }, field, specified.decimal);
      if (value !== undefined) return value;
      throw rowError("VALUE_MISSING", `The field "${field.name}" of "${scorecard.name}" is empty, others are not.`);
    });
    const padded = [...values, ...Array.from({ length: SCORECARD_FIELDS - values.length }, () => 0n)];
    const meta = readMeta(facts, mapping, specified);
    return meta && toRecordBody({ kind: "scorecard", scorecard, values: padded, ...meta });
  };
}

function checkFields(mapping: Of<"scorecard">, scorecard: ScorecardDefinition): void {
  const wanted = scorecard.fields.map(({ name }) => name);
  const missing = wanted.filter((name) => !Object.hasOwn(mapping.values, name));
  const unknown = Object.keys(mapping.values).filter((name) => !wanted.includes(name));
  if (missing.length + unknown.length > 0)
    throw invalid(
      `the scorecard "${scorecard.name}" has the fields ${wanted.join(", ")}; missing: ` +
        `${missing.join(", ") || "none"}, unknown: ${unknown.join(", ") || "none"}`,
    );
}

function toRecordBody(record: RecordData): RecordBody {
  checkRecord(record);
  return toStoredBody(record);
}

function getReference(row: Row, { column }: FromColumn): string {
  const text = readIdentifier(row, column, "SUBJECT_MISSING")?.normalize("NFC");
  if (text !== undefined && text.length <= 200) return text;
  throw rowError(
    "SUBJECT_MISSING",
    `The column "${column}" ` +
      `${text === undefined ? "is empty. Enter the person's reference, or delete this row if it isn't about a person" : "has more than 200 characters"}.`,
  );
}

function readName(row: Row, from: FromColumn | FromColumns): string {
  const columns = "columns" in from ? from.columns : [from.column];
  return columns.flatMap((column) => readText(row, column) ?? []).join(" ");
}

function readIdentity(row: Row, papers: NonNullable<ImportMapping["papers"]>, specified: Notation): IdentityDocument {
  const found = {
    name: readName(row, papers.name),
    birthDate: readBirthDateCell(row, papers.birthDate.column, specified),
    documentNumber: readIdentifier(row, papers.documentNumber.column, "PAPERS_INVALID") ?? "",
  };
  // Throws with its own code if the value is invalid.
  normalizeIdentity(found);
  return found;
}

/** Returns undefined if the person left before the record would begin, or on an unknown day. */
function readMeta(
  { row, rehiredAt = 0, leftAt = Number.POSITIVE_INFINITY, isUndated }: RowFacts,
  mapping: RecordMapping,
  specified: Notation,
): { validFrom: number; validUntil: number; budget: number } | undefined {
  const { first, end } = readPeriod(row, mapping, specified);
  const isBeforeRehire = end < rehiredAt && typeof mapping.validUntil !== "string";
  const validFrom = isBeforeRehire ? first : Math.max(first, rehiredAt);
  if (isUndated === true && end > leftAt) return undefined;
  if (leftAt < validFrom && typeof mapping.validFrom === "string") return undefined;

  const validUntil = Math.min(end, leftAt);
  if (validUntil >= validFrom) return { validFrom, validUntil, budget: readBudget(row, mapping.budget) };

  const start = typeof mapping.validFrom === "string" ? undefined : mapping.validFrom.column;
  const advice = start === undefined ? "" : ` If they were rehired, add --rehire-date ${shellWord(start)}.`;
  throw rowError("VALIDITY_EMPTY", `The record ends before it begins.${leftAt < validFrom ? advice : ""}`);
}

function readShare(row: Row, { column }: FromColumn): number {
  const share = findShare(row, column);
  if (share !== undefined) return share;
  throw rowError("VALUE_INVALID", `The column "${column}" isn't a share of full time. Write it like 0.5 or 50%.`);
}

function readPeriod(
  row: Row,
  { validFrom, validUntil }: RecordMapping,
  specified: Notation,
): { first: number; end: number } {
  const first = readTime(row, validFrom, "validFrom", specified);
  const end = readTime(row, validUntil, "validUntil", specified);
  if (specified.year === undefined) return { first, end };

  const year = readInteger(row, specified.year.column);
  if (!(year >= 1970 && year < 2100))
    throw rowError("DATE_INVALID", `The column "${specified.year.column}" isn't a year. Write it like 2026.`);

  return {
    first: Math.max(Date.UTC(year, 0) / 1_000, typeof validFrom === "string" ? 0 : first),
    end: Math.min(Date.UTC(year + 1, 0) / 1_000 - 1, typeof validUntil === "string" ? NO_END : end),
  };
}

function readTime(row: Row, from: FromColumn | string, which: "validFrom" | "validUntil", specified: Notation): number {
  const text = typeof from === "string" ? from : readDateText(row, from.column);
  // No end date means still employed.
  if (text === undefined && which === "validUntil") return NO_END;
  const where = typeof from === "string" ? which : `column "${from.column}" (${which})`;
  if (text === undefined) throw rowError("DATE_MISSING", `The ${where} is empty.`);
  const isEnd = which === "validUntil";
  // The source's date format doesn't apply to dates in the mapping itself.
  if (typeof from === "string") return parseMoment(text, where, isEnd);
  return parseMoment(text, where, isEnd, row.notation?.dates.get(from.column) ?? specified.dates, specified);
}

function readBudget(row: Row, from: FromColumn | number): number {
  if (typeof from === "number") return from;
  const budget = readInteger(row, from.column);
  if (budget >= 1 && budget <= 65_535) return budget;
  throw rowError("BUDGET_INVALID", `The column "${from.column}" (budget) isn't a whole number from 1 to 65535.`);
}

function invalid(why: string): FatalError {
  return new FatalError("MAPPING_INVALID", oneLine(`The mapping does not fit: ${why}.`), {
    docsPath: "operate/import.md",
  });
}
