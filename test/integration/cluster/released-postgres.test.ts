// `postgres-01d8f3d9.tgz` has what that release left after moving an agent to PostgreSQL and committing twice more: a
// dump of the database, and the leader's folder.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { getAgentStorage } from "@quorate/agent/internal";
import { moveToSqlite, openFolder, readLink } from "@quorate/cluster/internal";
import { dumpSqlite } from "@quorate/testkit";
import { unpackReleasedData } from "../../support/released.ts";
import { newDatabase, newFolder, sql } from "./servers.ts";

it("an agent's data that 01d8f3d9 stored in PostgreSQL opens whole, takes commits and moves back", async () => {
  const released = newFolder();
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "postgres-01d8f3d9.tgz"), "--no-same-owner", "-C", released]);
  await assertUsable(released, 2_576);
});

it("an agent's data that c8374195 stored in PostgreSQL opens whole, takes commits and moves back", async () => {
  const released = newFolder();
  unpackReleasedData("c8374195", released, "leader", "dump.sql");
  await assertUsable(released, 3_589);
});

async function assertUsable(released: string, rows: number): Promise<void> {
  const [url, empty] = [await newDatabase(), newFolder()];
  await sql(url, readFileSync(join(released, "dump.sql"), "utf8"));
  const leader = join(released, "leader");
  const link = JSON.stringify({ ...readLink(leader), url });
  for (const path of [leader, empty]) writeFileSync(join(path, "database.json"), link);
  const { files } = getAgentStorage(leader);
  const read = (path: string): unknown => files.map((file) => dumpSqlite(join(path, file)));
  const stored = read(leader);

  const folder = openFolder(empty);
  try {
    const [, journal] = files.map((file) => folder.open(file));
    assert.deepEqual(read(empty), stored);
    journal?.exec("INSERT INTO open_job VALUES ('0x02')");
  } finally {
    folder.close();
  }
  assert.equal((await moveToSqlite(getAgentStorage(leader)))?.rows, rows);
  assert.deepEqual(read(leader), read(empty));
}
