import assert from "node:assert/strict";
import { join } from "node:path";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { readAuditEntries } from "../../testing/audit-entries.ts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { importPay } from "../../testing/import-pay.ts";
import { countOnDisk, selectBlobs } from "../../testing/stored-bytes.ts";
import { papers, World } from "../../testing/world.ts";
import { sumEarnings } from "../chain/accounts.ts";
import { applyErasure } from "../erase-person.ts";
import { applyRegistration, createCodePage, summarizeState } from "../operations.ts";
import { createErasures } from "./erasures.ts";

describe("erasing a person", () => {
  it("leaves none of their data in the files, and keeps other people and the accounts", async (t) => {
    const site = await ConsentSite.start(t);
    const { world } = site;
    applyRegistration(world.state, { reference: "J2", papers, codeLifeS: 60 });
    await importPay(world, { E1: 53_000, E3: 1 });
    const check = await site.invite();
    await (await site.signIn(check)).submit({ action: "agree" });
    await site.deliver();

    const { quote } = await world.quote();
    const tables = world.state.db
      .prepare("SELECT t.name FROM sqlite_schema t, pragma_table_info(t.name) c WHERE c.name = 'subject_id'")
      .all();
    const sources = [
      ...tables.map(({ name }) => `${name} WHERE subject_id < 3`),
      "subject WHERE id < 3",
      "reply",
      "question",
    ];
    const theirs = sources.flatMap((source) => selectBlobs(world, `SELECT * FROM ${source}`));
    assert.equal(countOnDisk(world, theirs), theirs.length);
    await assertCode(applyErasure(world.state, { reference: "J2" }, t.signal), "SUBJECT_BUSY");

    world.ask(quote);
    await world.work();
    const earnings = sumEarnings(world.state);
    assert.deepEqual(await applyErasure(world.state, { reference: "J2" }, t.signal), {
      references: ["E1", "J2"],
      file: join(world.dataDir, "erasures.json"),
      isOverwritten: true,
    });
    assert.equal(countOnDisk(world, theirs), 0);
    await assertCode(check.quote(), "CANNOT_ANSWER");
    await assertCode(world.records(), "CANNOT_ANSWER");

    await world.restart();
    world.publish();
    const { subjects, datasets } = summarizeState(world.state);
    const entries = await readAuditEntries(world.state, { since: 0, limit: 9 });
    const codes = createCodePage(world.state, { afterId: 0, all: true, codeLifeS: 60 });
    assert.deepEqual([subjects, datasets[0]?.records, codes.length], [1, 1, 1]);
    assert.deepEqual(
      entries.map(({ reference, leaf, outcome }) => [reference, leaf, outcome]),
      [["(erased)", 0n, "answered"]],
    );
    assert.deepEqual(sumEarnings(world.state), earnings);

    const erasures = createErasures(world.state);
    const remembered = ["E1", "J2", "E3"].map((reference) => erasures.has(reference, undefined));
    assert.deepEqual(remembered, [true, true, false]);
    assert.equal(applyRegistration(world.state, { reference: "E1", papers, codeLifeS: 60 }).isNew, true);
  });

  it("stops a quote that is being signed", async (t) => {
    let onSign = async (): Promise<unknown> => undefined;
    using world = await World.start({ onSign: () => onSign() });
    const { message } = await world.prepare();
    onSign = () => applyErasure(world.state, { reference: "E1" }, t.signal);

    await assertCode(world.domain.question(message), "CANNOT_ANSWER");
    assert.equal((await readAuditEntries(world.state, { since: 0, limit: 1 }))[0]?.reason, "RECORD_UNKNOWN");
  });
});
