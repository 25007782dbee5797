// `connect`, program loading and file stores, which need Node's modules.

export { FatalError, isQuorateError, QuorateError, RetryableError } from "@quorate/core";
export type { Store } from "@quorate/core/internal";
export type { CheckResult, Checks } from "./checks/types.ts";
export { type Connection, connect } from "./connect/connect.ts";
export type { ConnectOptions } from "./connect/context.ts";
export { ContractRefused } from "./errors/errors.ts";
export { fileRunStore } from "./internal/storage/file-run-store.ts";
export { loadProgram } from "./load/load-program.ts";
export { previewOwn } from "./load/preview.ts";
export type { LoadedProgram, LoadOptions, ProgramSource, TableOptions } from "./load/types.ts";
export { fileSubjectStore } from "./queries/storage/file-subject-store.ts";
export { fileKeyStore } from "./requester/storage/file-key-store.ts";
