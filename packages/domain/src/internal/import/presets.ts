import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { isCurrency, isSameColumn } from "@quorate/tables/internal";
import type { FromColumn, FromColumns, ImportMapping } from "./mapping.ts";
import { isYearly } from "./measures.ts";

/** A system's column names, most likely first. */
type Names = {
  readonly subject: readonly string[];
  readonly name: readonly string[];
  readonly first: readonly string[];
  readonly last: readonly string[];
  readonly born: readonly string[];
  readonly document: readonly string[];
  readonly value: readonly string[];
  readonly from: readonly string[];
  readonly until: readonly string[];
};

/** A system whose exports are known. */
export type Preset = "datev" | "sap" | "adp" | "workday" | "spreadsheet";

/**
 * Column names by system, from public documentation. ADP and Workday reports are customizable, so these are just common
 * names.
 */
export const presets: Readonly<Record<Preset, Names>> = {
  datev: {
    subject: ["Personalnummer", "Personal-Nr.", "Pers-Nr.", "Personal-Nummer", "Pers-Nummer", "PNR"],
    name: ["Mitarbeiter", "Name, Vorname"],
    first: ["Vorname"],
    last: ["Nachname", "Familienname", "Name"],
    born: ["Geburtsdatum", "Geb.-Datum", "geboren"],
    document: ["Ausweisnummer", "Passnummer", "Ausweis-Nr."],
    value: [
      "Gesamtbrutto",
      "Gesamt-Brutto",
      "Jahresbrutto",
      "Bruttolohn",
      "Brutto",
      "Steuerbrutto",
      "Jahresgehalt",
      "Monatsbrutto",
      "Monatsgehalt",
      "Gehalt",
    ],
    from: ["gültig ab", "von", "Eintrittsdatum", "Eintritt", "Arbeitsbeginn"],
    until: ["gültig bis", "bis", "Austrittsdatum", "Austritt", "Arbeitsende"],
  },
  sap: {
    subject: ["PERNR", "Personnel number", "Personnel No."],
    name: ["ENAME", "CNAME", "Employee name"],
    first: ["VORNA", "First name"],
    last: ["NACHN", "Last name"],
    born: ["GBDAT", "Date of birth"],
    document: ["ICNUM", "ID number"],
    value: ["ANSAL", "Annual salary", "BETRG", "BET01", "Amount"],
    from: ["BEGDA", "Start date", "Begin date"],
    until: ["ENDDA", "End date"],
  },
  adp: {
    subject: ["File #", "File Number", "Associate ID", "Employee ID"],
    name: ["Employee Name", "Payroll Name"],
    first: ["Legal First Name", "First Name"],
    last: ["Legal Last Name", "Last Name"],
    born: ["Birth Date", "Date of Birth", "DOB"],
    document: ["Passport Number", "Passport No."],
    value: ["Annual Salary", "Annual Gross", "Gross Pay"],
    from: ["Effective Date", "Effective From", "Pay Period Start"],
    until: ["Effective To", "Pay Period End"],
  },
  workday: {
    subject: ["Employee ID", "Worker ID"],
    name: ["Legal Name", "Worker", "Preferred Name"],
    first: ["Legal First Name", "First Name"],
    last: ["Legal Last Name", "Last Name"],
    born: ["Date of Birth", "Birth Date"],
    document: ["Passport Number", "Identification #", "National ID"],
    value: ["Total Base Pay Annualized - Amount", "Total Base Pay Annualized", "Total Base Pay", "Annual Salary"],
    from: ["Effective Date", "Start Date"],
    until: ["End Date"],
  },
  spreadsheet: {
    subject: ["id", "employee", "employee id", "staff number", "customer", "number", "no", "nr"],
    name: ["name", "full name", "employee name"],
    first: ["first name", "given name"],
    last: ["last name", "surname", "family name"],
    born: ["born", "birth date", "date of birth", "birthday", "dob"],
    document: ["passport", "passport number", "passport no", "document", "document number", "id card"],
    value: ["income", "salary", "annual gross", "annual salary", "monthly salary", "gross", "amount", "value"],
    from: ["from", "valid from", "start", "effective from"],
    until: ["until", "to", "valid until", "end", "effective to"],
  },
};

/** Numbers that payroll has instead of an identity document's. */
const TAX_NUMBERS = [
  "tax number",
  "tax ID",
  "TIN",
  "SSN",
  "Social Security Number",
  "National Insurance Number",
  "Steuer-ID",
  "Steueridentifikationsnummer",
];

/** Generic names for employment start and end dates. */
const JOINED = ["Hire Date", "Date of Hire", "Date Hired", "Eintrittsdatum", "Eintritt"];
const LEFT = [
  "Termination Date",
  "Term Date",
  "Date of Termination",
  "Separation Date",
  "Leaving Date",
  "Exit Date",
  "Last Day Worked",
  "Last Day of Work",
  "Last Day",
  "Austrittsdatum",
  "Austritt",
];

/** A column's name without its JSON path prefix and any currency or year suffix. */
function getBaseName(column: string): string {
  if (/^\w+(?:\.\w+)+$/.test(column)) return column.replace(/\.(?:amount|value|number)$/i, "").replace(/^.*\./, "");
  const [, name = column, last = ""] = /^(.+?)(?: in)? \(?([A-Z]{3}|\p{Sc}|20\d\d)\)?$/u.exec(column) ?? [];
  return /^[A-Z]/.test(last) && !isCurrency(last) ? column : name;
}

/** Whether a column holds termination dates. */
export function isLastDay(column: string): boolean {
  return LEFT.some((name) => isSameColumn(name, getBaseName(column)));
}

/** Whether a column holds hire dates. */
export function isHireDate(column: string): boolean {
  return JOINED.some((name) => isSameColumn(name, getBaseName(column)));
}

/** Whether a known system uses a column's name for one of these parts. */
export function isKnownAs(column: string, parts: readonly (keyof Names)[]): boolean {
  const known = Object.values(presets).flatMap((names) => parts.flatMap((part) => names[part]));
  return known.some((name) => isSameColumn(name, column));
}

/** Whether two column names mean the same in known systems, such as `born` and `Geburtsdatum`. */
export function isSynonym(one: string, other: string): boolean {
  const parts = Object.keys(presets.spreadsheet) as (keyof Names)[];
  return parts.some((part) => isKnownAs(other, [part]) && isKnownAs(one, [part]));
}

/** Maximum number of names in a message. */
const MAX_NAMES = 20;

/**
 * Lists columns for a message. A headerless file's first line is personal data, so only known column names are echoed.
 *
 * @param areNames Whether they're certainly names, as in a database.
 */
export function listColumns(columns: readonly string[], areNames: boolean): string {
  const usual = Object.values(presets).flatMap((names) => Object.values(names).flat());
  const known = columns.filter((column) => areNames || usual.some((name) => isSameColumn(name, column)));
  const listed = known.slice(0, MAX_NAMES).map((column) => quoteColumn(column));
  const rest = columns.length - listed.length;
  if (listed.length === 0)
    return "The file's first line has none of the usual names. Check that it holds the names of the columns";
  return `The columns are ${listed.join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}

function quoteColumn(column: string): string {
  return `"${oneLine(column.slice(0, 40))}"`;
}

/** Whether a column's name leaves open which period or unit its numbers have. */
export function needsMultiplier(column: string, attribute: string): boolean {
  return !isSameColumn(column, attribute) && !isYearly(column);
}

/**
 * Proposes a mapping for a known system's export.
 *
 * @param input The attribute, default validity dates, the system (detected if omitted) and the multiplier.
 * @throws FatalError `MAPPING_INVALID` if a required column is missing, or the unit of its numbers is unclear.
 */
export function proposeMapping(
  columns: readonly string[],
  input: {
    readonly attribute: string;
    readonly validFrom: string;
    readonly validUntil: string;
    readonly preset?: Preset | undefined;
    /** A multiplier, such as 12 for monthly pay. Required unless the column's name says that it's yearly. */
    readonly times?: number | undefined;
    /** For a person to complete: a column that isn't found has an empty name, and the multiplier may be missing. */
    readonly isDraft?: boolean | undefined;
    /** The columns to offer if no name says which has the attribute, from `listAmountColumns`. */
    readonly amounts?: readonly string[] | undefined;
  },
): { readonly preset: Preset; readonly mapping: ImportMapping } {
  const find = (names: readonly string[]): FromColumn | undefined => {
    const column = names.flatMap((name) => columns.find((one) => isSameColumn(one, name)) ?? [])[0];
    return column === undefined ? undefined : { column };
  };
  /** Matches an exact name, or else the one column with that base name. */
  const findLike = (names: readonly string[]): FromColumn | undefined => {
    const like = names.map((name) => columns.filter((one) => isSameColumn(getBaseName(one), name)));
    const [column, ...others] = like.find(({ length }) => length > 0) ?? [];
    return find(names) ?? (column === undefined || others.length > 0 ? undefined : { column });
  };
  const known = input.preset === undefined ? (Object.keys(presets) as Preset[]) : [input.preset];
  const fits = known.map((preset) => ({
    preset,
    count: Object.values(presets[preset]).filter((names) => find(names) !== undefined).length,
  }));
  const preset = fits.reduce((best, other) => (other.count > best.count ? other : best)).preset;
  const names = presets[preset];
  // Organizations name their own columns, so one file may mix several systems' names.
  const anyOf = (part: keyof Names): readonly string[] =>
    [names, ...Object.values(presets)].flatMap((one) => one[part]);
  // In another system's export, these may just be row numbers.
  const references = anyOf("subject").filter((name) => !["number", "no", "nr"].includes(name));
  const open = input.isDraft === true ? { column: "" } : undefined;
  const subject = find(names.subject) ?? find(references) ?? open;
  const value = findLike([input.attribute, ...anyOf("value")]) ?? open;
  const amounts = subject === undefined ? [] : (input.amounts ?? []).slice(0, MAX_NAMES).map(quoteColumn);
  const offer = amounts.length > 0 ? `Columns with amounts: ${amounts.join(", ")}` : listColumns(columns, false);
  if (subject === undefined || value === undefined)
    throw new FatalError(
      "MAPPING_INVALID",
      `No column looks like ${subject === undefined ? "the number of a person" : `"${input.attribute}"`}. ` +
        `${offer}. Rename the right one to ` +
        `"${subject === undefined ? names.subject[0] : input.attribute}", or write a mapping and name it with ` +
        "--mapping.",
      { docsPath: "operate/import.md#mappings" },
    );
  const [first, last, born] = [names.first, names.last, anyOf("born")].map(findLike);
  const document = findLike(anyOf("document")) ?? findLike(TAX_NUMBERS);
  const name: FromColumn | FromColumns | undefined =
    first !== undefined && last !== undefined ? { columns: [first.column, last.column] } : (find(names.name) ?? last);
  const identity =
    name === undefined || born === undefined || document === undefined
      ? {}
      : { papers: { name, birthDate: born, documentNumber: document } };
  const { attribute, times } = input;
  if (times === undefined && input.isDraft !== true && needsMultiplier(value.column, attribute))
    throw new FatalError(
      "MAPPING_INVALID",
      `The column "${oneLine(value.column)}" doesn't say what its numbers are. Repeat with --times 12 if they're for a month and "${attribute}" is for a year, --times 1000 if they're thousands, or --times 1 if they're right as they are.`,
      { docsPath: "operate/import.md" },
    );
  const record = {
    attribute,
    value: { ...value, times },
    validFrom: find(anyOf("from")) ?? findLike(JOINED) ?? input.validFrom,
    validUntil: find(anyOf("until")) ?? findLike(LEFT) ?? input.validUntil,
    budget: 20,
  };
  return { preset, mapping: { version: 1, subject, ...identity, records: [record] } };
}
