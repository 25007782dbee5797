// `connect`, program loading and file stores, which need Node's modules.

export { FatalError, isQuorateError, QuorateError, RetryableError } from "@quorate/core";
export type { Store } from "@quorate/core/internal";
export { ContractRefused } from "./chain/errors/errors.ts";
export { type Connection, connect } from "./client/connect.ts";
export type { ConnectOptions } from "./client/context.ts";
export { fileKeyStore } from "./jobs/steps/storage/file-key-store.ts";
export { loadProgram } from "./load/load-program.ts";
export { previewOwn } from "./load/preview.ts";
export type { LoadedProgram, LoadOptions, ProgramSource, TableOptions } from "./load/types.ts";
export type { CheckResult, Checks } from "./queries/checks/types.ts";
export { fileSubjectStore } from "./queries/storage/file-subject-store.ts";
export { fileRunStore } from "./store/file-run-store.ts";
