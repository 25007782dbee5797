/**
 * SQLite's numbers for a full disk: nothing can be written; not even the index of its log can grow, which readers need
 * as well.
 */
const SQLITE_FULL: readonly unknown[] = [13, 4_874];

/**
 * Whether an error says that nothing more can be written: a full disk or quota, told by the system or by SQLite.
 *
 * @param error Anything thrown.
 */
export function isDiskFull(error: unknown): boolean {
  const { code, errcode, cause } = (error ?? {}) as { code?: unknown; errcode?: unknown; cause?: unknown };
  return (
    code === "ENOSPC" ||
    code === "EDQUOT" ||
    SQLITE_FULL.includes(errcode) ||
    (cause !== undefined && isDiskFull(cause))
  );
}
