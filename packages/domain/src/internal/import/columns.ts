import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { isSameColumn } from "@quorate/tables/internal";
import type { FromColumn, FromColumns, ImportMapping } from "./mapping.ts";
import { isSynonym, listColumns } from "./presets.ts";
import type { Row } from "./row.ts";
import type { ImportSource } from "./source.ts";

/** Columns that a mapping names. */
export type NamedColumns = {
  readonly needed: ReadonlySet<string>;
  /** These may be empty in every row. */
  readonly values: ReadonlySet<string>;
};

/** After this many JSON objects, a mismatched layout is rejected without reading further. */
const SAMPLE_OBJECTS = 1_000;

/**
 * Checks a mapping's columns against the source's, so that a misspelled column isn't taken for an empty one.
 *
 * @param format JSON objects may omit empty members, so the check is only conclusive at the end.
 */
export function createColumnCheck(
  { needed, values }: NamedColumns,
  format: ImportSource["format"],
): {
  /** @throws FatalError `MAPPING_INVALID` */
  see(row: Pick<Row, "columns">): void;
  /** @throws FatalError `MAPPING_INVALID` */
  end(): void;
} {
  const missing = new Set([...needed, ...values]);
  const seen = new Set<string>();
  const refuse = (): void => {
    const [name] = missing;
    if (name !== undefined) throw describeMissing(name, [...seen], mapped, format);
  };
  const mapped = new Set(missing);
  let isFirst = true;
  let count = 0;
  return {
    see({ columns }) {
      if (missing.size === 0 || (!isFirst && format !== "json")) return;
      for (const name of columns) {
        missing.delete(name);
        seen.add(name);
      }
      if (isFirst && format !== "json") {
        refuse();
        const twice = columns.find((name, n) => (needed.has(name) || values.has(name)) && columns.indexOf(name) < n);
        if (twice !== undefined)
          throw mappingError(
            `there are two columns "${twice}"; ${format === "csv" ? "rename one" : "name each one with AS"}`,
          );
      }
      isFirst = false;
      count += 1;
      if (count !== SAMPLE_OBJECTS) return;
      // Everyone has a reference, and a value that no row has had so far may have another name.
      const [subject = ""] = needed;
      const isRenamed = (name: string): boolean =>
        missing.has(name) && suggestColumn(name, [...seen], mapped) !== undefined;
      if (missing.has(subject)) throw describeMissing(subject, [...seen], mapped, format);

      const [firstValue] = values;
      if (firstValue !== undefined && [...values].every(isRenamed))
        throw describeMissing(firstValue, [...seen], mapped, format);
    },
    end() {
      if (isFirst || format !== "json") return;
      for (const name of missing) {
        const isOptional = values.has(name) && [...values].some((other) => !missing.has(other));
        if (isOptional && findSimilar(name, [...seen]) === undefined) missing.delete(name);
      }
      refuse();
    },
  };
}

/** Lists the columns that a mapping names. */
export function listMappedColumns(mapping: ImportMapping): NamedColumns {
  const { subject, papers, records, columns = {}, where = {}, fte, year, login } = mapping;
  const named = (items: readonly unknown[]): readonly string[] =>
    items.flatMap((item) => {
      if (typeof item !== "object" || item === null) return [];
      return "columns" in item ? (item as FromColumns).columns : [(item as FromColumn).column];
    });
  return {
    needed: new Set(
      named([
        subject,
        ...Object.values(papers ?? {}),
        ...records.flatMap(({ validFrom, validUntil, budget }) => [validFrom, validUntil, budget]),
        ...records.map((record) => ("unit" in record ? record.unit : undefined)),
        fte,
        year,
        login,
        ...Object.keys(where).map((column) => ({ column })),
        ...Object.entries(columns).map(([column, role]) =>
          role === "ignore" || role === "confirmed" ? undefined : { column },
        ),
      ]),
    ),
    values: new Set(
      named(records.flatMap((record) => ("attribute" in record ? [record.value] : Object.values(record.values)))),
    ),
  };
}

function describeMissing(
  name: string,
  columns: readonly string[],
  mapped: ReadonlySet<string>,
  format: ImportSource["format"],
): FatalError {
  const lacking = (why: string): FatalError => mappingError(why, { column: name });
  const other = findSimilar(name, columns);
  if (other !== undefined) return lacking(`there is no column "${name}", but "${other}"`);
  const missing = `there is no column "${name}"`;
  const near = suggestColumn(name, columns, mapped);
  if (near !== undefined) return lacking(`${missing}. Did you mean "${near}"?`);
  // Without a header, the first row holds personal data.
  if (columns.some((column) => /^\P{L}*\d\P{L}*$/u.test(column)))
    return mappingError(`${missing}, and the first line looks like data. Put the names of the columns above it`);
  const hint = columns.length === 1 ? ". Delete titles above the names of the columns, or name the delimiter" : "";
  return lacking(`${missing}. ${listColumns(columns, format !== "csv")}${hint}`);
}

/** Finds a column that only differs in case, spaces or punctuation. */
function findSimilar(name: string, columns: readonly string[]): string | undefined {
  return columns.find((column) => isSameColumn(column, name));
}

/** Finds the one unmapped column that the mapping may have meant. */
function suggestColumn(name: string, columns: readonly string[], mapped: ReadonlySet<string>): string | undefined {
  const free = columns.filter((column) => !mapped.has(column));
  const found = [isMistyped, isLike, isSynonym].map((fits) => free.filter((column) => fits(column, name)));
  return found.find(({ length }) => length === 1)?.[0];
}

/** Whether at most two adjacent letters are wrong, swapped, missing or extra. */
function isMistyped(column: string, name: string): boolean {
  const [one, other] = [column.toLowerCase(), name.toLowerCase()];
  const shortest = Math.min(one.length, other.length);
  let same = 0;
  while (same < shortest && one[same] === other[same]) same += 1;
  for (let back = 1; same < shortest && one.at(-back) === other.at(-back); back += 1) same += 1;
  return same >= 4 && Math.max(one.length, other.length) - same <= 2;
}

/** Whether one name contains the other, such as `Gross income 2026` and `gross income`. */
function isLike(column: string, name: string): boolean {
  const [long, short] = [column, name]
    .map((text) => text.toLowerCase().replace(/[\s_.-]/g, ""))
    .sort((a, b) => b.length - a.length);
  return short !== undefined && short.length > 3 && long?.includes(short) === true && /\p{L}/u.test(column);
}

/** The error for a source that isn't what its mapping was made for. */
export function mappingError(why: string, details?: { readonly column: string }): FatalError {
  return new FatalError("MAPPING_INVALID", oneLine(`The mapping does not fit: ${why}${why.endsWith("?") ? "" : "."}`), {
    docsPath: "operate/import.md",
    ...(details === undefined ? {} : { details }),
  });
}
