import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { openCipher } from "@quorate/proofs/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { readAuditEntries } from "../../testing/audit-entries.ts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { importPay } from "../../testing/import-pay.ts";
import { countOnDisk, selectBlobs } from "../../testing/stored-bytes.ts";
import { World } from "../../testing/world.ts";
import { applyErasure } from "../erase-person.ts";
import { domainStatus, replaceAgentKey } from "../offline.ts";
import { summarizeState } from "../operations.ts";
import { createErasures } from "./erasures.ts";

async function replaceKey(world: World, seed: number): Promise<void> {
  const order = { dataDir: world.dataDir, account: world.stateKey, to: keyAccountFrom(testHash(seed)) };
  // A new key's outbox is empty.
  world.state.db.exec("DELETE FROM fake_outbox");
  world.close();

  await replaceAgentKey(order);
  await replaceAgentKey(order);
  await assertCode(domainStatus(order), "STATE_KEY_WRONG");
  world.stateKey = order.to;
  await world.open();
}

describe("replacing the agent's key", () => {
  it("keeps records and budgets, and nothing that the old data key made", async (t) => {
    const site = await ConsentSite.start(t);
    const { world } = site;
    const agree = async () => {
      const check = await site.invite();
      await (await site.signIn(check)).submit({ action: "agree" });
      await site.deliver();
      return check;
    };
    world.ask((await world.quote()).quote);
    await world.work();
    const earlier = await agree();
    createErasures(world.state).add(["E9"], undefined);
    const audit = await readAuditEntries(world.state, { since: 0, limit: 9, withViews: true });

    const tables = world.state.db
      .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' AND name <> 'meta'")
      .all();
    const sources = [...tables.map(({ name }) => name), "meta WHERE name = 'data-key'"];
    const old = sources.flatMap((source) => selectBlobs(world, `SELECT * FROM ${source}`));
    assert.equal(countOnDisk(world, old), old.length);
    await replaceKey(world, 1);
    assert.equal(countOnDisk(world, old), 0);
    await replaceKey(world, 2);

    assert.deepEqual(
      await readAuditEntries(world.state, { reference: "E1", since: 0, limit: 9, withViews: true }),
      audit,
    );
    const [record] = (await world.records()).records;
    assert.deepEqual([record?.values, record?.used], [[5_200_000n], 1]);
    await assertCode(earlier.quote(), "CANNOT_ANSWER");

    const later = await agree();
    await later.quote();
    const [oldKey, newKey] = [earlier, later].map(
      ({ replies: [reply] }) => typeof reply === "object" && reply.subjectKey,
    );
    assert.notDeepEqual(newKey, oldKey);
  });

  it("sends the answers and the root that the old key owed, and keeps erased people erased", async (t) => {
    using world = await World.start();
    const [proven, asked] = [await world.quote(), await world.quote()];
    world.ask(proven.quote);
    await world.domain.step(t.signal);
    world.ask(asked.quote);
    await importPay(world, { E1: 53_000, E2: 1 });
    await applyErasure(world.state, { reference: "E2" }, t.signal);
    world.domain.publishDue();

    await replaceKey(world, 1);
    world.domain.publishDue();
    await world.work();
    for (const { quote, k, query } of [proven, asked])
      assert.equal(openCipher(world.market.statusOf(quote)?.cipher as bigint, k, query), true);
    assert.notEqual((await world.quote()).quote.root, proven.quote.root);
    assert.equal(summarizeState(world.state).subjects, 1);
    assert.equal(createErasures(world.state).has("E2", undefined), true);
  });
});
