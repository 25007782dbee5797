/** Dumps a SQLite file with its value types and row order, for comparison. The file may be open elsewhere. */
export function dumpSqlite(path: string): unknown {
  const db = new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path, { readOnly: true });
  try {
    const objects = db
      .prepare("SELECT type, name, sql FROM sqlite_schema WHERE name != 'quorate_copy' ORDER BY name")
      .all();
    const rows = objects
      .filter(({ type }) => type === "table")
      .map(({ name, sql }) => {
        const isByKey = name === "sqlite_sequence" || /WITHOUT ROWID/.test(sql as string);
        const select = db.prepare(`SELECT ${isByKey ? "" : "rowid, "}* FROM "${name}" ORDER BY 1`);
        select.setReadBigInts(true);
        return select.all();
      });
    return { version: db.prepare("PRAGMA user_version").get(), objects, rows };
  } finally {
    db.close();
  }
}
