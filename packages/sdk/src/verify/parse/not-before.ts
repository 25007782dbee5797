import { FatalError } from "@quorate/core";

const ISO_DATE = /^(\d{4}-\d\d-\d\d)(T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d))?$/;
const DAY_S = 86_400;

/**
 * Converts the time of a draw's announcement to Unix seconds. A date alone means the start of that day in UTC.
 *
 * @throws FatalError `ACCEPTS_INVALID`.
 */
export function parseNotBefore(notBefore: string | number): number {
  // A larger number is in milliseconds.
  if (typeof notBefore === "number" && notBefore >= 0 && notBefore < 1e11) return notBefore;

  const [text = "", day = ""] = ISO_DATE.exec(String(notBefore)) ?? [];
  const time = Date.parse(text);
  // Date.parse takes February 30 for a day in March.
  if (!Number.isNaN(time) && new Date(day).toISOString().startsWith(day)) return time / 1_000;
  throw new FatalError(
    "ACCEPTS_INVALID",
    "The time of the draw's announcement is malformed. Write 2027-05-01, or add a time and zone: 2027-05-01T18:00Z.",
  );
}

/** Whether a commitment came after the announcement. A draw takes minutes, so on the same day, that needs a time. */
export function isSurelyAfter(committedAt: number, notBefore: string | number | undefined): boolean {
  if (notBefore === undefined) return false;
  const isWholeDay = typeof notBefore === "string" && !notBefore.includes("T");
  return committedAt >= parseNotBefore(notBefore) + (isWholeDay ? DAY_S : 0);
}
