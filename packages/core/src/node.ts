// Exports that need Node's modules. The main entry runs in browsers too.
export {
  type AtomicWriteOptions,
  replaceFileSync,
  syncDirectory,
  writeFileAtomic,
  writeFileAtomicSync,
} from "./files/atomic-files.ts";
export { type FileLock, lockFile, tryLock } from "./files/file-lock.ts";
export { type FileSendingStore, fileSendingStore } from "./files/file-sending-store.ts";
export * from "./files/find-files.ts";
export { explainSqliteError, lockWithSqlite } from "./files/sqlite-lock.ts";
export * from "./parsing/jsonc.ts";
