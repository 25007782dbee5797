// Preloaded into an agent's process, so that the parent can skew its clock and fill its disk over IPC.
import { syncBuiltinESMExports } from "node:module";
import sqlite from "node:sqlite";

export type MachineFault =
  /** From now on, the clock runs this far ahead. */
  | { readonly clockAheadMs: number }
  /** Stops the agent's databases from growing, so that SQLite itself reports a full disk. */
  | { readonly isDiskFull: boolean };

const steadyNow = Date.now;
const databases: sqlite.DatabaseSync[] = [];
const MAX_PAGE_COUNT = 4_294_967_294;

sqlite.DatabaseSync = class extends sqlite.DatabaseSync {
  constructor(...parameters: ConstructorParameters<typeof sqlite.DatabaseSync>) {
    super(...parameters);
    databases.push(this);
  }
};
syncBuiltinESMExports();

process.on("message", (order: MachineFault) => {
  if ("clockAheadMs" in order) {
    Date.now = () => steadyNow() + order.clockAheadMs;
    return;
  }
  for (const database of databases) {
    if (database.isOpen) database.exec(`PRAGMA max_page_count = ${order.isDiskFull ? 1 : MAX_PAGE_COUNT}`);
  }
});
// The IPC channel must not keep the agent alive.
process.channel?.unref();
