// Loaded into an agent's process before the agent: its machine's clock can be set, and its disk can fill up. Both are told over
// the process channel.
import { syncBuiltinESMExports } from "node:module";
import sqlite from "node:sqlite";

/** What happens to a machine. */
export type MachineOrder =
  /** The clock runs ahead of the true time by this much from now on. */
  | { readonly clockAheadMs: number }
  /** No database of the agent may grow: SQLite says itself that the disk is full. */
  | { readonly isDiskFull: boolean };

const steadyNow = Date.now;
const databases: sqlite.DatabaseSync[] = [];
const LARGEST_PAGE_COUNT = 4_294_967_294;

sqlite.DatabaseSync = class extends sqlite.DatabaseSync {
  constructor(...parameters: ConstructorParameters<typeof sqlite.DatabaseSync>) {
    super(...parameters);
    databases.push(this);
  }
};
syncBuiltinESMExports();

process.on("message", (order: MachineOrder) => {
  if ("clockAheadMs" in order) {
    Date.now = () => steadyNow() + order.clockAheadMs;
    return;
  }
  for (const database of databases) {
    if (database.isOpen) database.exec(`PRAGMA max_page_count = ${order.isDiskFull ? 1 : LARGEST_PAGE_COUNT}`);
  }
});
// An agent ends when its work does, whoever could still tell its machine something.
process.channel?.unref();
