import { readDatasets } from "../context.ts";
import { createPacer } from "../pacer.ts";
import type { SourceFile } from "../sources/jobs.ts";
import { type PlannedImport, planImport } from "../sources/plan.ts";
import { setFixedEnds } from "../storage/freshness.ts";
import { parseMoment } from "./cells.ts";
import { commitImport, finishImport } from "./journal.ts";
import { listMappedTopics } from "./mapper.ts";
import type { Import, ImportReport } from "./report.ts";

/**
 * Imports records atomically, in short slices of time. Aborting imports nothing, until the first record is written.
 *
 * @throws ImportError `IMPORT_REFUSED`; FatalError `IMPORT_ENDS_MANY`, `IMPORT_INVALID`, `MAPPING_INVALID`,
 *   `SOURCE_UNREADABLE`.
 */
export async function runImport(input: Import): Promise<ImportReport> {
  const { state, dataset, onProgress } = input;
  const planned = await planImport(input);
  const report = toReport(input, planned);
  if (input.isTrial === true) return report;

  const onCommit = (): void => {
    planned.onCommit();
    for (const file of planned.files) saveFixedEnds(input, planned, file);
  };
  await commitImport(state, { dataset, changes: planned.changes, onCommit }, input.pacer);
  await finishImport(state, readDatasets(state.db), createPacer(), (people) => onProgress?.("taken", people));
  return report;
}

function toReport(input: Import, planned: PlannedImport): ImportReport {
  const { rows, leftOut, notes: read } = planned.reading;
  const { notes: found = [], ...report } = planned.report;
  const notes = [...read.content, ...found, ...read.unconfirmed];
  const isNobodyCurrent = isOver(planned) && !input.allowEnding;

  return {
    rows,
    ...report,
    ...(isNobodyCurrent ? { isNobodyCurrent } : {}),
    ...(leftOut.length === 0 ? {} : { leftOut }),
    ...(notes.length === 0 ? {} : { notes }),
  };
}

/** A dataset with history may get the files of past years first. */
function isOver({ hasCurrent, files }: PlannedImport): boolean {
  return !hasCurrent && files.some(({ definition, listsEveryone }) => !definition.history || listsEveryone);
}

/** A file about the past says nothing about when today's records end, and nor do a few rows with dates of their own. */
function saveFixedEnds(input: Import, planned: PlannedImport, file: SourceFile): void {
  const { state, dataset, now, sourceName } = input;
  const mayBePartial = sourceName === undefined && !file.listsEveryone;
  const ends = listFixedEnds(input)
    .filter(([topic]) => topic === (file.topic ?? topic))
    .filter(([, end]) => (end === undefined ? !mayBePartial : end >= now || isOver(planned)));
  setFixedEnds(state, dataset.id, file.source, ends);
}

function listFixedEnds({ mapping, dataset }: Import): readonly (readonly [topic: bigint, end: number | undefined])[] {
  return mapping.records.flatMap((record) => {
    const { validUntil } = record;
    const isFixed = typeof validUntil === "string" && mapping.year === undefined;
    const end = isFixed ? parseMoment(validUntil, "validUntil", true) : undefined;
    const topics = listMappedTopics({ ...mapping, records: [record] }, dataset.definition);
    return [...topics].map((topic) => [topic, end] as const);
  });
}
