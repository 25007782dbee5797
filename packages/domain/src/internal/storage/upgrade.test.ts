import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { openCipher } from "@quorate/proofs/internal";
import { assertCode } from "@quorate/testkit";
import { World } from "../../testing/world.ts";
import { countUnconfirmed } from "./freshness.ts";
import { createSubjects } from "./subjects.ts";

/** Reverts later migrations, to get a state of the first format. */
const downgrade = `
  DROP TABLE record_tally; DROP TABLE tally; DROP TABLE fixed_end;
  DROP TABLE source; DROP TABLE career; DROP TABLE alias; ALTER TABLE record DROP COLUMN is_derived;
  DROP INDEX one_time_key_holders; CREATE INDEX one_time_key_by_expiry ON one_time_key (expiry);
  DROP INDEX audit_by_query;
  DROP TABLE held_key;
  DROP INDEX subject_by_near_tag; ALTER TABLE subject DROP COLUMN near_tag;
  ALTER TABLE enrolment_code DROP COLUMN used;
  DROP INDEX use_by_nullifier; ALTER TABLE use DROP COLUMN nullifier;
  DROP INDEX question_bonds; ALTER TABLE question DROP COLUMN token; ALTER TABLE question DROP COLUMN bond;
  DROP INDEX question_expiries; ALTER TABLE question DROP COLUMN expiry;
  DROP INDEX subject_by_hosted_tag; ALTER TABLE subject DROP COLUMN hosted_tag;
  DROP INDEX record_by_age; DROP INDEX record_by_original; ALTER TABLE record DROP COLUMN copy_of;
  DROP TABLE reply;
  DROP INDEX subject_by_person_tag; ALTER TABLE subject DROP COLUMN person_tag;
  DROP INDEX subject_by_number_tag; ALTER TABLE subject DROP COLUMN number_tag;
  DROP TABLE history;
  ALTER TABLE record DROP COLUMN confirmed_at; ALTER TABLE record DROP COLUMN valid_until;
  DROP TABLE consent_log;
  DROP TABLE erasure; DROP TABLE erasure_tag; DROP TABLE view_log;
  DROP INDEX publication_by_dataset; DROP INDEX publication_current;
  ALTER TABLE dataset DROP COLUMN random_slot; ALTER TABLE dataset DROP COLUMN random_leaf;
  ALTER TABLE use DROP COLUMN is_renewed; DROP INDEX question_untagged; ALTER TABLE question DROP COLUMN threshold;
  PRAGMA user_version = 1;
`;

describe("a state from the first release", () => {
  it("opens with its quotes, bonds and keys intact", async () => {
    using world = await World.start();
    const { quote, k, query } = await world.quote();
    const before = world.state.db.prepare("SELECT * FROM use").all();
    const keys = world.state.db.prepare("SELECT * FROM held_key").all();
    for (const { name } of world.state.db.prepare("SELECT name FROM sqlite_schema WHERE type = 'trigger'").all())
      world.state.db.exec(`DROP TRIGGER ${name}`);
    // That format has no random leaf, so an erased record takes its slot.
    world.state.db.exec(`
      INSERT INTO record (dataset_id, subject_id, body, leaf, slot, placed)
      SELECT id, 1, x'', '0', random_slot, random_leaf FROM dataset`);
    world.state.db.exec(downgrade);
    // There are funds for one bond, and the quote still reserves it.
    world.market.free = 9_999n;
    await world.restart();
    assert.deepEqual(world.state.db.prepare("SELECT * FROM use").all(), before);
    assert.deepEqual(world.state.db.prepare("SELECT * FROM held_key").all(), keys);
    await assertCode(world.quote(), "DOMAIN_BUSY");
    world.ask(quote);
    await world.work();
    assert.equal(openCipher(world.market.statusOf(quote)?.cipher as bigint, k, query), true);
    assert.equal((await world.records()).records[0]?.used, 1);
    assert.equal(countUnconfirmed(world.state, 1, 86_400, world.now()).expired, 1);
    assert.equal(createSubjects(world.state).near("e 01")?.reference, "E1");
  });
});
