import { type AuditCommand, type AuditLogEntry, collectAuditEntries, readAuditPage } from "../internal/audit.ts";
import type { State } from "../internal/storage/state.ts";

/** Reads an open state's audit log. Entries of every kind are typed as queries, whose members tests look at. */
export async function readAuditEntries(state: State, command: AuditCommand): Promise<readonly AuditLogEntry[]> {
  return (await collectAuditEntries(command, (page) => readAuditPage(state, page))) as readonly AuditLogEntry[];
}
