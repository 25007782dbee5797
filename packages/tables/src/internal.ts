// For Quorate's own packages. Any release may change these.

export { type Answers, type AnyDoubt, toFlag, withAnswer } from "./answers.ts";
export { proposeCandidates } from "./ballots/propose-ballots.ts";
export { type ColumnChoice, findColumn } from "./columns.ts";
export * from "./index.ts";
export { isNumberCell, isSameColumn } from "./internal/cells/cell-shapes.ts";
export { type DateOrder, dateReadings, hasDots } from "./internal/cells/dates.ts";
export { type DecimalMark, isCurrency } from "./internal/cells/numbers.ts";
export { createEvidence } from "./internal/columns/evidence.ts";
export { canAnswer } from "./internal/formats/encoding-doubt.ts";
export { createDecoder } from "./internal/formats/encodings.ts";
export { CsvSplitter, MAX_ROW_LENGTH, type RawRow, TableProblem } from "./internal/formats/split-csv.ts";
export { findEncodingDoubt, type OpenText, openText } from "./internal/formats/text.ts";
export { LEFT_OUT_REASONS } from "./left-out.ts";
export { createValueCounter, type ValueCounts } from "./mapping/count-values.ts";
export { groupByReason, type LeftOutRows } from "./mapping/left-out-rows.ts";
export { restoreFilter } from "./mapping/private-filters.ts";
export {
  type ColumnUse,
  classifyColumn,
  type OtherText,
  type Question,
  withConfirmed,
  withDirection,
  withExemptId,
  withSpelling,
} from "./mapping/questions.ts";
export { type MappingReview, type MappingView, type ReviewedColumn, reviewMapping } from "./mapping/review.ts";
export { describeColumnChanges, ignoreRest, matchHeading, respell } from "./mapping/roles.ts";
export { createRowFilter, toRowFilter } from "./mapping/row-filter.ts";
export { checkSavedAnswers } from "./mapping/saved-answers.ts";
export type { LineFilter, RowFilter, RowFilters, TableMapping } from "./mapping/types.ts";
export { toFileLines } from "./moved-lines.ts";
export { readNameLists, tidyName } from "./name-lists.ts";
export { inspectTable, type OpenTable } from "./open-table.ts";
export { canChooseColumn, expectTable, neededColumns, prepareTable } from "./prepare-table.ts";
export type { PreparedTable, PrepareOptions } from "./prepare-types.ts";
export { splitJsonArray, splitJsonObject, toJsonCell } from "./printed-json.ts";
export { type ProgramHeading, readProgramHeading, readProgramRows } from "./program-table.ts";
export { type Cells, interpretCells, readCells } from "./read-table.ts";
export { selectColumns } from "./select-columns.ts";
export { requireTableSize } from "./table-size.ts";
export type { DecidingOption, Doubt, InterpretedTable, LeftOut, TableDoubt } from "./types.ts";
export { COPY_FORMAT, writeForSpreadsheets, writeTable } from "./write-table.ts";
