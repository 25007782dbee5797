// The rules of `stv` from 1.2 on, for code that prepares its settings and ballots. The program runs the same text.
import { part } from "./generated/election.ts";
import type { ProgramDescription } from "./program.ts";

/** What a ballot's cell says instead of a candidate's name. `blank` stands for a ballot without any choice. */
export const BALLOT_MARKS: Readonly<Record<"other" | "blank" | "equal" | "skipped", string>> = part.MARKS;

/** Whether a program is a version of `stv` that is told its candidates. */
export function takesCandidates({ name, options }: Pick<ProgramDescription, "name" | "options">): boolean {
  return name === "stv" && options.some((option) => option.name === "candidates");
}

/** Splits a setting that has semicolons between names, such as `candidates`. */
export function splitNames(setting: string | undefined): readonly string[] {
  return part.splitNames(setting);
}

/** Makes a function that returns what a cell says: a candidate's name, a mark, or "" for a skipped rank. */
export function createChoiceReader(candidates: readonly string[]): (cell: string) => string {
  return part.createChoiceReader(candidates);
}

/** Why the program would refuse these settings. */
export function findElectionProblem(settings: Readonly<Record<string, string>>): string | undefined {
  const rules = part.readElection(settings);
  return typeof rules === "string" ? rules : undefined;
}

/** Draws an order by lot. It takes the setting `candidates`, and returns the setting `ties`. */
export function drawTieOrder(candidates: string): string {
  const drawLot = (): bigint => crypto.getRandomValues(new BigUint64Array(1))[0] as bigint;
  return splitNames(candidates)
    .map((name) => ({ name, lot: drawLot() }))
    .sort((a, b) => Number(a.lot - b.lot))
    .map(({ name }) => name)
    .join("; ");
}
