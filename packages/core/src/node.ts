// Exports that need Node's modules. The main entry runs in browsers too.
export {
  type AtomicWriteOptions,
  replaceFileSync,
  syncDirectory,
  writeFileAtomic,
  writeFileAtomicSync,
} from "./atomic-files.ts";
export { type FileLock, lockFile, tryLock } from "./file-lock.ts";
export { type FileSendingStore, fileSendingStore } from "./file-sending-store.ts";
export * from "./find-files.ts";
export * from "./jsonc.ts";
export { explainSqliteError, lockWithSqlite } from "./sqlite-lock.ts";
