import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { readAuditEntries } from "../testing/audit-entries.ts";
import { ConsentSite } from "../testing/consent-site.ts";
import { importPay } from "../testing/import-pay.ts";
import { papers, startS, World } from "../testing/world.ts";
import { applyRegistration, summarizeState } from "./operations.ts";
import { createRecords } from "./storage/records.ts";

const DAY_S = 86_400;
const everyone = { lists: "everyone" } as const;

const getUnconfirmed = (world: World) =>
  summarizeState(world.state, world.config().maxRecordAgeS).datasets[0]?.unconfirmed;
const getLastReason = async (world: World) => (await readAuditEntries(world.state, { since: 0, limit: 1 }))[0]?.reason;
const listLive = (world: World, subjectId: number, datasetId = 1) =>
  createRecords(world.state)
    .of(subjectId, datasetId)
    .flatMap(({ leaf, body }) => (leaf === 0n ? [] : body));

describe("a file that lists everyone", () => {
  it("ends all answers about a person with no row, until they're back", async (t) => {
    const pay = { E2: 1 };
    const site = await ConsentSite.start(t);
    const { world } = site;
    await importPay(world, { E1: 52_000, E2: 1 });
    const check = await site.invite();
    await (await site.signIn(check)).submit({ action: "agree" });
    await site.deliver();
    await world.quote();
    const { message } = await world.prepare();

    assert.equal((await importPay(world, pay, everyone)).ended, 1);
    await assertCode(check.quote(), "CANNOT_ANSWER");
    await assertCode(world.domain.question(message), "CANNOT_ANSWER");
    assert.equal(await getLastReason(world), "RECORD_CHANGED");
    assert.match((await site.signIn(await site.invite())).title, /no record that answers/);
    assert.deepEqual((await world.records()).records, []);
    assert.equal((await importPay(world, pay, everyone)).ended, undefined);

    assert.match(`${(await importPay(world, { E1: 52_000, E2: 1 }, everyone)).notes}`, /get answers again: E1\./);
    world.publish();
    await world.quote();
    assert.equal((await world.records()).records[0]?.used, 2);
  });

  it("takes a missing job out of a sum", async () => {
    using world = await World.start();
    applyRegistration(world.state, { reference: "J2", papers, codeLifeS: 60 });
    for (const [reference, pay] of [
      ["E1", 10],
      ["J2", 5],
    ] as const) {
      await importPay(world, { E1: 10, J2: 5 }, { ...everyone, addUp: true });
      await importPay(world, { [reference]: pay }, everyone);
      assert.deepEqual(
        [1, 2].flatMap((id) => listLive(world, id)).map(({ values }) => values),
        [[BigInt(pay * 100)]],
      );
    }
  });
});

describe("unconfirmed records", () => {
  it("expire after a warning, also for an earlier consent, until an import lists them", async (t) => {
    t.mock.timers.enable({ apis: ["Date"], now: startS * 1_000 });
    const site = await ConsentSite.start(t, { maxRecordAgeS: 60 * DAY_S });
    const { world } = site;
    const wait = (seconds: number): void => {
      t.mock.timers.tick(seconds * 1_000);
      world.clock.advance(seconds * 1_000);
    };
    assert.equal(world.domain.info().maxRecordAgeS, 60 * DAY_S);
    await importPay(world, { E1: 52_000 });

    const today = startS - (startS % DAY_S);
    wait(today + 40 * DAY_S - startS);
    assert.equal(getUnconfirmed(world)?.expiring, 0);
    wait(1);
    assert.deepEqual(getUnconfirmed(world), { expiring: 1, expired: 0, expiresAt: today + 60 * DAY_S });

    wait(20 * DAY_S - 1);
    const check = await site.invite();
    await (await site.signIn(check)).submit({ action: "agree" });
    await site.deliver();

    wait(1);
    assert.equal(getUnconfirmed(world)?.expired, 1);
    await assertCode(check.quote(), "CANNOT_ANSWER");
    await assertCode(world.quote(), "CANNOT_ANSWER");
    assert.equal(await getLastReason(world), "RECORD_UNCONFIRMED");
    assert.match((await site.signIn(await site.invite())).title, /no record that answers/);

    assert.equal((await importPay(world, { E1: 52_000 })).unchanged, 1);
    assert.equal(getUnconfirmed(world)?.expired, 0);
    await check.quote();
  });
});
