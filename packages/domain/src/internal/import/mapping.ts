import type { RowFilters } from "@quorate/tables/internal";
import * as z from "zod";
import { isTimeZone, TIMESTAMP_READINGS, type TimestampReading } from "./timestamps.ts";

/** Takes a value from a column. */
export type FromColumn = { readonly column: string };

/** Takes a text from several columns, such as first and last name, with spaces between them. */
export type FromColumns = { readonly columns: readonly string[] };

/** Takes a number from a column. */
export type FromValue = FromColumn & {
  /** A multiplier: 12 for a month's pay that becomes a year's, 1000 for thousands, 0.01 for cents. */
  readonly times?: number | undefined;
};

/** What all records of a mapping have. */
export type RecordMapping = {
  /** Column, or a date for all rows. First day, or its first second. */
  readonly validFrom: FromColumn | string;
  /** Column, or a date for all rows. Last day, to its last second. */
  readonly validUntil: FromColumn | string;
  /** Answers that a record may give. */
  readonly budget: FromColumn | number;
};

/** What a column means. `confirmed` is for a column of amounts that are right, whatever its name says. */
export type ColumnRole =
  | "last-day"
  | "rehire-date"
  | "ignore"
  | "confirmed"
  | {
      /** Statuses of people who are still there. */
      readonly current?: readonly string[] | undefined;
      /** Statuses of people who have left. */
      readonly former?: readonly string[] | undefined;
      /** Multipliers by pay period, which replace the value's own. */
      readonly times?: Readonly<Record<string, number>> | undefined;
    };

/** Which columns become which records. */
export type ImportMapping = {
  readonly version: 1;
  /**
   * Decimal mark of values that are text. Without it, a value such as `1.234` is refused, since it can mean two
   * numbers.
   */
  readonly decimal?: "." | "," | undefined;
  /** How the numbers that `decimal` was answered for are written. The CLI asks again about a file with the other kind. */
  readonly decimalExample?: "1.234" | "1,234" | undefined;
  /** What comes first in dates where both can: `dmy` the day, `mdy` the month. */
  readonly dates?: "dmy" | "mdy" | undefined;
  /**
   * What first and last days mean that a column writes with a time and a zone. Without it, those that look like days
   * are refused.
   */
  readonly timestamps?: TimestampReading | undefined;
  /** Zone of days that the source converted to UTC, such as `Europe/Berlin`. */
  readonly timeZone?: string | undefined;
  /** Of files whose letters can mean two things, such as `windows-1252` or `macintosh`. */
  readonly encoding?: string | undefined;
  /** What divides the columns of CSV, if it can be two things. */
  readonly delimiter?: string | undefined;
  /** Sheet of workbooks with several ones. */
  readonly sheet?: string | undefined;
  /** Line with the names of the columns, if it isn't found; 0 if there are none. */
  readonly header?: number | undefined;
  /** Path of the list with the people, in JSON that has several. */
  readonly list?: string | undefined;
  /**
   * What further columns mean. If it's present, even empty, a column that could make records wrong stops the import
   * until it's listed. Otherwise, it gets a warning.
   */
  readonly columns?: Readonly<Record<string, ColumnRole>> | undefined;
  /**
   * All columns that nothing else names, once a person has confirmed them. A new or missing column then stops the
   * import. Without it, a warning names the columns that are ignored.
   */
  readonly ignore?: readonly string[] | undefined;
  /** With `everyone`, the default, the jobs of people without a row end. With `changes`, they stay. */
  readonly lists?: "everyone" | "changes" | undefined;
  /** Which rows count. */
  readonly where?: RowFilters | undefined;
  /** The values are full-time pay, and this column has each person's share of it, such as `0.5` or `50%`. */
  readonly fte?: FromColumn | undefined;
  /** Column with the calendar year that each row is for. It replaces fixed dates, and limits those from columns. */
  readonly year?: FromColumn | undefined;
  /** Column with the number by which the provider knows the subject. */
  readonly subject: FromColumn;
  /** In a named source's file, the column with what each person signs in as, unless that's `SOURCE/NUMBER`. */
  readonly login?: FromColumn | undefined;
  /** Columns with the ID details that the provider checked. */
  readonly papers?:
    | { readonly name: FromColumn | FromColumns; readonly birthDate: FromColumn; readonly documentNumber: FromColumn }
    | undefined;
  readonly records: readonly (
    | (RecordMapping & {
        /** Name of an attribute of the dataset. Unit, scale and sign, where given, must be those of its definition. */
        readonly attribute: string;
        /** A column where it differs from row to row: the dataset has an attribute for each. */
        readonly unit?: FromColumn | string | undefined;
        readonly scale?: number | undefined;
        readonly signed?: boolean | undefined;
        readonly value: FromValue;
      })
    | (RecordMapping & {
        /** Name of a scorecard of the dataset. */
        readonly scorecard: string;
        /** A column for each of its fields. */
        readonly values: Readonly<Record<string, FromValue>>;
      })
  )[];
};

const fromColumn = z.strictObject({ column: z.string().min(1).max(200) });
const times = z.number().min(0.000_001).max(1_000_000);
const fromValue = fromColumn.extend({ times: times.optional() });
const labels = z.array(z.string()).optional();
const role = z.union([
  z.enum(["last-day", "rehire-date", "ignore", "confirmed"]),
  z.strictObject({ current: labels, former: labels }),
  z.strictObject({ times: z.record(z.string(), times) }),
]);
const fromColumns = z.strictObject({ columns: z.array(z.string().min(1).max(200)).min(1).max(5) });
const date = z.string().min(1).max(40);
const meta = {
  validFrom: z.union([fromColumn, date]),
  validUntil: z.union([fromColumn, date]),
  budget: z.union([fromColumn, z.int().min(1).max(65_535)]),
};

/** Schema of a mapping file. */
export const importMappingSchema: z.ZodType<ImportMapping, unknown> = z.strictObject({
  version: z.literal(1),
  decimal: z.enum([".", ","]).optional(),
  decimalExample: z.enum(["1.234", "1,234"]).optional(),
  dates: z.enum(["dmy", "mdy"]).optional(),
  timestamps: z.enum(TIMESTAMP_READINGS).optional(),
  timeZone: z.string().max(100).refine(isTimeZone, "expected a time zone such as Europe/Berlin").optional(),
  encoding: z.string().min(1).max(40).optional(),
  delimiter: z.string().length(1).optional(),
  sheet: z.string().min(1).max(200).optional(),
  header: z.int().min(0).max(10_000).optional(),
  list: z.string().min(1).max(200).optional(),
  columns: z.record(z.string().min(1).max(200), role).optional(),
  ignore: labels,
  lists: z.enum(["everyone", "changes"]).optional(),
  where: z.record(z.string().min(1).max(200), z.strictObject({ keep: z.array(z.string()), skip: labels })).optional(),
  fte: fromColumn.optional(),
  year: fromColumn.optional(),
  subject: fromColumn,
  login: fromColumn.optional(),
  papers: z
    .strictObject({ name: z.union([fromColumn, fromColumns]), birthDate: fromColumn, documentNumber: fromColumn })
    .optional(),
  records: z
    .array(
      z.union([
        z.strictObject({
          attribute: z.string().min(1).max(100),
          unit: z.union([fromColumn, z.string().max(40)]).optional(),
          scale: z.int().min(0).max(18).optional(),
          signed: z.boolean().optional(),
          value: fromValue,
          ...meta,
        }),
        z.strictObject({
          scorecard: z.string().min(1).max(100),
          values: z.record(z.string().min(1).max(100), fromValue),
          ...meta,
        }),
      ]),
    )
    .min(1)
    .max(256),
});
