// For Quorate's own packages. Any release may change these.

export { syncDirectory, writeFileAtomic, writeFileAtomicSync } from "./files/atomic-files.ts";
export { type FileLock, lockFile, tryLock } from "./files/file-lock.ts";
export { filesIn, isFolder, isPattern, matching, toPackageName } from "./files/find-files.ts";
export { explainSqliteError, lockWithSqlite } from "./files/sqlite-lock.ts";
export * from "./node.ts";
export {
  findJsonMember,
  lineOfMember,
  locateOffset,
  parseWrittenJson,
  readJsonValue,
  readWrittenJson,
} from "./parsing/jsonc.ts";
