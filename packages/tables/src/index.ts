export { type Answers, type AnyDoubt, toFlag, withAnswer } from "./answers.ts";
export { proposeCandidates } from "./ballots/propose-ballots.ts";
export {
  type ColumnChoice,
  doubtfulColumns,
  matchColumns,
  type NeededColumn,
  sentColumns,
  tableFor,
} from "./columns.ts";
export { isSameColumn } from "./internal/cells/cell-shapes.ts";
export { type DateOrder, type DateReadings, dateReadings, hasDots } from "./internal/cells/dates.ts";
export { type DecimalMark, type FoundNumber, isCurrency, numberIn } from "./internal/cells/numbers.ts";
export { createEvidence, type Notation } from "./internal/columns/evidence.ts";
export type { Bytes } from "./internal/formats/source.ts";
export { CsvSplitter, MAX_ROW_LENGTH, type RawRow, TableProblem } from "./internal/formats/split-csv.ts";
export { type OpenText, openText } from "./internal/formats/text.ts";
export { LEFT_OUT_REASONS } from "./left-out.ts";
export { createValueCounter, type ValueCounts } from "./mapping/count-values.ts";
export { groupByReason, type LeftOutRows } from "./mapping/left-out-rows.ts";
export { restoreFilter } from "./mapping/private-filters.ts";
export { type MappingReview, type MappingView, type ReviewedColumn, reviewMapping } from "./mapping/review.ts";
export { describeColumnChanges } from "./mapping/roles.ts";
export { createRowFilter, toRowFilter } from "./mapping/row-filter.ts";
export { checkSavedAnswers } from "./mapping/saved-answers.ts";
export type { LineFilter, Ranking, RowFilter, RowFilters, TableMapping } from "./mapping/types.ts";
export { toFileLines } from "./moved-lines.ts";
export { inspectTable, type OpenTable, openTable } from "./open-table.ts";
export {
  canChooseColumn,
  expectTable,
  neededColumns,
  prepareTable,
} from "./prepare-table.ts";
export type { PreparedTable, PrepareOptions, TableProgram } from "./prepare-types.ts";
export { splitJsonArray, splitJsonObject, toJsonCell } from "./printed-json.ts";
export { readOfficeTable } from "./read-office-table.ts";
export { type Cells, interpretCells, readCells, readTable } from "./read-table.ts";
export { describeGuessedLines, describeReport, type TableReport } from "./report.ts";
export { selectColumns } from "./select-columns.ts";
export { requireTableSize } from "./table-size.ts";
export type {
  ColumnKind,
  DecidingOption,
  Doubt,
  Expected,
  InterpretedTable,
  LeftOut,
  ReadOptions,
  Table,
  TableDoubt,
  Tally,
  Understood,
} from "./types.ts";
export { writeForSpreadsheets, writeTable } from "./write-table.ts";
