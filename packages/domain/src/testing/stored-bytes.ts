import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { World } from "./world.ts";

/** The binary values that a query selects. */
export function selectBlobs({ state }: World, sql: string): readonly Buffer[] {
  const values = state.db
    .prepare(sql)
    .all()
    .flatMap((row) => Object.values(row));
  return values.flatMap((value) => (value instanceof Uint8Array && value.length > 1 ? [Buffer.from(value)] : []));
}

/** Counts the values whose first bytes are in the database file or its write-ahead log. */
export function countOnDisk({ dataDir }: World, values: readonly Buffer[]): number {
  const names = readdirSync(dataDir).filter((name) => /\.db(-wal)?$/.test(name));
  const bytes = Buffer.concat(names.map((name) => readFileSync(join(dataDir, name))));
  return values.filter((value) => bytes.includes(value.subarray(0, 32))).length;
}
