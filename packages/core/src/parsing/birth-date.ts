import { FatalError } from "../errors.ts";

/** Nobody alive was born earlier. */
const EARLIEST = "1900-01-01";
/** A day begins first at UTC+14. */
const MAX_ZONE_OFFSET_MS = 14 * 3_600_000;

/**
 * Whether someone alive can have this birth date. It's a rule for new input: what's stored still has to open.
 *
 * @param birthDate `YYYY-MM-DD`.
 */
export function isPossibleBirthDate(birthDate: string, nowMs: number): boolean {
  const latest = new Date(nowMs + MAX_ZONE_OFFSET_MS).toISOString().slice(0, 10);
  return birthDate >= EARLIEST && birthDate <= latest;
}

/**
 * Refuses what {@link isPossibleBirthDate} doesn't accept.
 *
 * @throws FatalError `PAPERS_INVALID`, with `birthDate` as its `field`.
 */
export function checkBirthDate(birthDate: string, nowMs: number): void {
  if (isPossibleBirthDate(birthDate, nowMs)) return;

  throw new FatalError(
    "PAPERS_INVALID",
    "The birth date is in the future or before 1900. Copy it from the ID, with all four digits of the year.",
    { details: { field: "birthDate" } },
  );
}
