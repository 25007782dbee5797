/** SQLite's codes for a full disk: a write failed, or the WAL index, which readers need too, can't grow. */
const SQLITE_FULL: readonly unknown[] = [13, 4_874];

/** Checks whether a system or SQLite error means that the disk or quota is full. */
export function isDiskFull(error: unknown): boolean {
  const { code, errcode, cause } = (error ?? {}) as { code?: unknown; errcode?: unknown; cause?: unknown };
  return (
    code === "ENOSPC" ||
    code === "EDQUOT" ||
    SQLITE_FULL.includes(errcode) ||
    (cause !== undefined && isDiskFull(cause))
  );
}
