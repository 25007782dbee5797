import { findCalls, type PythonScript } from "./script.ts";

const MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*";
const NUMERIC = /\d{1,4}([-/.])\d\d?\1\d{1,4}/.source;
const TIME = /[T ]\d\d?:[\d:.]+/.source;
const DATE = new RegExp(
  `\\b(?:${NUMERIC}|${MONTH} \\d\\d?,? \\d{4}|\\d\\d?[- ]${MONTH}[- ]\\d{2,4})(?:${TIME})?`,
  "gi",
);
const DAY_FIRST = /^(1[3-9]|[23]\d)[-/.]\d/;
const MONTH_FIRST = /^\d\d?[-/.](1[3-9]|[23]\d)/;

/** Whether pandas 2, which takes one format for a whole column, could read the script's dates differently. */
export function hasAmbiguousDates(script: PythonScript): boolean {
  const calls = findDateParsing(script);
  if (calls.length === 0) return false;

  const dates = listDates(script);
  const shapes = new Set(
    dates.map((date) =>
      date
        .replace(/\d{4}/g, "#")
        .replace(/\d+/g, "0")
        .replace(/[a-z]+/gi, "a"),
    ),
  );
  const has = (pattern: RegExp): boolean => dates.some((date) => pattern.test(date));

  return calls.some((args) => {
    const isDayFirst = /dayfirst\s*=\s*True/.test(args);
    if (/["']mixed["']/.test(args)) return isDayFirst && has(/^\d{4}/);
    if (/ISO8601|\bunit\s*=/.test(args)) return false;
    if (/coerce/.test(args) && shapes.size > 1) return true;
    if (/\bformat\s*=/.test(args)) return false;

    // With no date in sight, they're in a workbook, an archive or a task's file.
    return dates.length === 0 || (isDayFirst ? has(/^\d{4}/) || has(MONTH_FIRST) : has(DAY_FIRST));
  });
}

/** Whether the script parses dates that nanoseconds can't hold, such as 9999-12-31. */
export function hasDistantDates(script: PythonScript): boolean {
  if (findDateParsing(script).length === 0) return false;

  const years = listDates(script).map((date) => Number(/\d{4}/.exec(date.replace(/:.*/, ""))?.[0]));
  return years.some((year) => year < 1678 || year > 2261);
}

function findDateParsing({ code }: PythonScript): readonly string[] {
  const readers = findCalls(code, /\bread_\w+/).filter(({ args }) => args.includes("parse_dates"));
  return [...findCalls(code, /\bto_datetime/), ...readers].map(({ args }) => args);
}

function listDates({ code, getData }: PythonScript): readonly string[] {
  return [...new Set(`${code}\n${getData()}`.match(DATE))];
}
