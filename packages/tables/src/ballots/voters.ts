// Providers get no IDs, so a voter's several ballots are settled here. The outcome doesn't depend on the rows' order,
// or on other voters' rows.
import { normalizeName } from "@quorate/programs/internal";
import type { DateOrder } from "../internal/cells/dates.ts";
import { describeColumns } from "../internal/columns/describe-columns.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import { classifyColumn, hasRepeatedIds, isTimestamp, type Question } from "../mapping/questions.ts";
import { listCells } from "../mapping/row-filter.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { BallotReport } from "../prepare-types.ts";
import type { Cells } from "../read-table.ts";
import { findLatest, isReadableTime } from "./read-times.ts";

type Voters = Pick<BallotReport, "anonymousLines" | "sharedId" | "exemptRows"> & {
  /** By index, why a row doesn't count. */
  readonly secondVotes: ReadonlyMap<number, string>;
  /** The exempt IDs that no two rows share. */
  readonly idleIds: readonly string[];
  readonly questions: readonly Question[];
};

/**
 * Lets each voter's latest ballot count. Without times, or if the latest isn't certain, one of them counts only if all
 * that could be the latest are the same. A ballot without an ID, or with an exempt one, is nobody's second vote.
 *
 * @param listBallots Gives each row's ballot, as text that is equal for equal ballots.
 * @throws TableProblem
 */
export function readVoters(
  table: Cells,
  listBallots: () => readonly string[],
  { unique, time, exemptIds = [], dates: saved }: TableMapping,
  dates: DateOrder | undefined,
): Voters {
  if (unique === undefined && time !== undefined)
    throw new TableProblem(`"${time}" only settles second votes; also choose the column that identifies voters`);

  const ids = unique === undefined ? [] : listCells(table, unique);
  const voters = new Map<string, number[]>();
  for (const [at, id] of ids.map(normalizeName).entries()) voters.get(id)?.push(at) ?? voters.set(id, [at]);

  const listRows = (id: string): readonly number[] => voters.get(normalizeName(id)) ?? [];
  const anonymousLines = listRows("").map((at) => table.rows[at]?.line as number);
  const idleIds = exemptIds.filter((id) => listRows(id).length < 2);
  const exemptRows = new Set(exemptIds.flatMap(listRows)).size;
  for (const id of ["", ...exemptIds]) voters.delete(normalizeName(id));

  const repeated = [...voters.values()].filter(({ length }) => length > 1);
  const ballots = repeated.length === 0 ? [] : listBallots();
  const times = time === undefined ? [] : listCells(table, time);
  const secondVotes = new Map<number, string>();
  let unreadableTimes = 0;

  for (const rows of repeated) {
    const own = rows.map((at) => times[at] ?? "");
    const mayBeLatest = findLatest(own, dates ?? saved);
    const latest = rows.filter((_, n) => mayBeLatest[n]);
    const isConflict = new Set(latest.map((at) => ballots[at])).size > 1;
    if (isConflict && time !== undefined && !own.every(isReadableTime)) unreadableTimes += rows.length;

    const why = isConflict ? LEFT_OUT_REASONS.voided : LEFT_OUT_REASONS.replaced;
    for (const at of rows) if (isConflict || at !== latest.at(-1)) secondVotes.set(at, why);
  }

  const shared = repeated.find(({ length }) => 2 * length > ids.length - anonymousLines.length - exemptRows);
  const sharedId = shared && { text: ids[shared[0] as number] as string, count: shared.length, rows: ids.length };

  const questions: Question[] = sharedId ? [{ kind: "sharedId", ...sharedId }] : [];
  if (time && unreadableTimes > 0) questions.push({ kind: "times", text: time, count: unreadableTimes });
  if (unique && anonymousLines.length > Math.max(1, ids.length / 2))
    questions.push({ kind: "noIds", text: unique, count: anonymousLines.length });
  return { secondVotes, anonymousLines, sharedId, exemptRows, idleIds, questions };
}

/**
 * Proposes the column that identifies voters, and the one with their times. Headings only help where there are no cells
 * yet, and a screen then asks about every other column.
 */
export function proposeVoters(table: Cells, free: readonly string[]): Pick<TableMapping, "unique" | "time"> {
  const columns = describeColumns(table, free);
  const isSample = table.rows.length === 0;

  const addresses = columns.find(({ name, cells }) =>
    isSample ? /mail|user ?name/i.test(name) : cells.some((cell) => /^\S+@\S+$/.test(cell)) && isVoter(name),
  );
  const unique = (addresses ?? columns.find(({ name }) => isVoter(name) && hasRepeatedIds(table, name)))?.name;
  if (unique === undefined) return {};

  // A form that has several gives the start first.
  const time = columns.findLast(({ name, cells }) =>
    isSample ? /time ?stamp|zeitstempel|completion/i.test(name) : cells.length > 0 && cells.every(isTimestamp),
  )?.name;
  return { unique, ...(time !== undefined && { time }) };

  function isVoter(name: string): boolean {
    return classifyColumn(table, name, true) === "voter";
  }
}
