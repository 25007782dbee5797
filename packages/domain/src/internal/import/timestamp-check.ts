import type { TableDoubt } from "@quorate/tables/internal";
import { readTimestamp } from "./cells.ts";
import { listColumnsAs } from "./column-roles.ts";
import type { RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import type { Row } from "./row.ts";
import {
  isDayBoundary,
  isEndless,
  listReadings,
  mayBeConverted,
  resolveTimestamp,
  type Timestamp,
  type TimestampReading,
} from "./timestamps.ts";

/** An ambiguity, and the option or mapping member that resolves it. `timeZone` has no list of readings. */
export type ImportDoubt = Omit<TableDoubt, "option"> & {
  readonly option: TableDoubt["option"] | "timestamps" | "timeZone";
};

/** A cell with an ambiguous date. */
type Found = {
  readonly line: number;
  readonly column: string;
  readonly text: string;
  readonly isEnd: boolean;
  readonly timestamp: Timestamp;
};

/** Findings for a column of start or end dates. */
type Tally = {
  readonly column: string;
  readonly isEnd: boolean;
  /** The first day boundary that gives a different record when read as an exact time. */
  boundary?: Found;
  /** The first one that may be a local midnight in UTC. */
  converted?: Found;
  /** Timestamps that look like dates, minus those that don't. */
  balance: number;
};

/** Finds start and end dates that are written as timestamps and that the mapping leaves ambiguous. */
export function createTimestampCheck(mapping: ImportMapping): {
  see(row: Row): void;
  /** The ambiguity, including a value from the source. */
  doubt(): ImportDoubt | undefined;
  /** The same as an error, without the value. */
  problem(): RowProblem | undefined;
} {
  const { timestamps, timeZone, records, dates } = mapping;
  const isDecided = timestamps === "exact" || (timestamps !== undefined && timeZone !== undefined);
  // End dates come first, since they have the most readings.
  const tallies = (isDecided ? [] : (["validUntil", "validFrom"] as const)).flatMap((which) => {
    const columns = records.flatMap(({ [which]: from }) => (typeof from === "string" ? [] : from.column));
    columns.push(...listColumnsAs(mapping, which === "validUntil" ? "last-day" : "rehire-date"));
    return [...new Set(columns)].map((column): Tally => ({ column, isEnd: which === "validUntil", balance: 0 }));
  });
  const doubt = (): ImportDoubt | undefined => {
    // Among real times of day, a few fall on the full hour by chance.
    const suspects = tallies.flatMap(({ boundary, converted, balance }) => [
      timestamps === undefined ? boundary : undefined,
      balance >= 0 ? converted : undefined,
    ]);
    const found = suspects.find((one) => one !== undefined);
    return found && (timestamps === undefined ? askReading(found) : askTimeZone(found));
  };
  return {
    see(row) {
      for (const tally of tallies) {
        const { column, isEnd } = tally;
        const timestamp = readTimestamp(row, column, dates);
        if (timestamp === undefined || isEndless(timestamp)) continue;
        const found = { line: row.line, column, text: row.values.get(column) ?? "", isEnd, timestamp };
        const isConverted = mayBeConverted(timestamp, isEnd);
        const isBoundary = isDayBoundary(timestamp, isEnd);
        tally.balance += isConverted || isBoundary ? 1 : -1;
        if (isConverted) tally.converted ??= found;
        if (isBoundary && resolveTimestamp(timestamp, isEnd, { timestamps: "days" }) !== timestamp.moment)
          tally.boundary ??= found;
      }
    },
    doubt,
    problem() {
      const found = doubt();
      if (found === undefined) return undefined;
      const advice =
        found.option === "timeZone"
          ? "Say it with --time-zone, such as --time-zone Europe/Berlin, or --time-zone UTC for the days as written"
          : "Say " +
            `${found.readings.map(({ value }) => `--timestamps ${value} if ${ADVICE[value as TimestampReading]}`).join(", or ")}`;
      const message = `${found.question} ${advice} (in the mapping: "${found.option}").`;
      return { line: found.line ?? 0, rule: "DATE_INVALID", message };
    },
  };
}

const ADVICE: Readonly<Record<TimestampReading, string>> = {
  days: "they are whole days that all count",
  "days-exclusive": "an end is the first day that no longer counts",
  exact: "they are exact moments",
};

function askReading({ line, column, text, isEnd, timestamp }: Found): ImportDoubt {
  const isConverted = mayBeConverted(timestamp, isEnd);
  const describe = (timestamps: TimestampReading): string => {
    const moment = new Date(resolveTimestamp(timestamp, isEnd, { timestamps }) * 1_000).toISOString();
    if (timestamps === "exact")
      return `it ${isEnd ? "ends" : "begins"} at ${moment.slice(0, 19).replace("T", " ")} UTC`;
    const local = `${timestamps === "days" ? "that day" : "the day before"} in your time zone`;
    return `the ${isEnd ? "last" : "first"} day is ${isConverted ? local : moment.slice(0, 10)}`;
  };
  return {
    option: "timestamps",
    question:
      `The column "${column}" has timestamps that may stand for whole days. ` +
      `When does a record ${isEnd ? "end" : "begin"}?`,
    line,
    column,
    text,
    readings: listReadings(timestamp, isEnd).map((value) => ({ value, meaning: describe(value) })),
  };
}

function askTimeZone({ line, column, text }: Found): ImportDoubt {
  const question = `The column "${column}" has days that seem to be converted to UTC. Which time zone are they from?`;
  return { option: "timeZone", question, line, column, text, readings: [] };
}
