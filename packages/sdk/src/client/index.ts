// What `#connect` is on Node.js, and for type checkers. Elsewhere it's `unavailable.ts`.
export type { Amount, Token } from "./amounts.ts";
export type { BatchResult, TaskOutput } from "./batch.ts";
export { type Connection, connect } from "./connect.ts";
export type { ConnectOptions } from "./context.ts";
export type { EndedRun, FinishRunsOptions } from "./finish-runs.ts";
export type {
  BatchRequest,
  JobRequest,
  PeriodRequest,
  SeriesRequest,
  StartRequest,
  TableReading,
} from "./job-request.ts";
export type { LinkRequest } from "./link-request.ts";
