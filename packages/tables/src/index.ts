export {
  type ColumnChoice,
  doubtfulColumns,
  isSameColumn,
  matchColumns,
  type NeededColumn,
  sentColumns,
  tableFor,
} from "./columns.ts";
export { type DateOrder, type DateReadings, dateReadings, hasDots } from "./internal/dates.ts";
export { createEvidence, type Notation } from "./internal/evidence.ts";
export { type DecimalMark, type FoundNumber, isCurrency, numberIn } from "./internal/numbers.ts";
export type { Bytes } from "./internal/source.ts";
export { CsvSplitter, MAX_ROW_LENGTH, type RawRow, TableProblem } from "./internal/splitCsv.ts";
export { type OpenText, openText } from "./internal/text.ts";
export { type OpenTable, openTable } from "./openTable.ts";
export { readOfficeTable } from "./readOfficeTable.ts";
export { readTable } from "./readTable.ts";
export type { ColumnKind, DecidingOption, Doubt, LeftOut, ReadOptions, Table, Understood } from "./types.ts";
export { writeForSpreadsheets, writeTable } from "./writeTable.ts";
