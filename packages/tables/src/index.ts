export { readTable } from "./read-table.ts";
export { describeReport, type TableReport } from "./report.ts";
export type { ReadOptions, Table } from "./types.ts";
