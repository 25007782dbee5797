import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { QuorateError } from "@quorate/core";
import type { Statement } from "@quorate/proofs/internal";
import { ConsentSite } from "../testing/consent-site.ts";
import { day, income, mapping, papers, startS, World } from "../testing/world.ts";
import type { ImportReport } from "./import/report.ts";
import { applyImport, applyRegistration, summarizeState } from "./operations.ts";
import { createSubjects } from "./storage/subjects.ts";

const on = (days: number): string => day(startS + days * 86_400);
const main = { employee: "E1", income: 52_000, from: on(-30), until: "", budget: 20, ...papers };
const side = { ...main, employee: "S7", income: 8_000, name: "LOVELACE, Ada" };

async function importRows(world: World, rows: readonly object[], addUp = false): Promise<ImportReport> {
  const source = { format: "json", path: join(world.dataDir, "rows.json") } as const;
  writeFileSync(source.path, JSON.stringify(rows));
  const columns = {
    name: { column: "name" },
    birthDate: { column: "birthDate" },
    documentNumber: { column: "documentNumber" },
  };
  const command = {
    source,
    mapping: { ...mapping, papers: columns, columns: { until: "last-day" } },
    addUp,
    allowEnding: 1,
  } as const;

  const report = await applyImport(world.state, command, new AbortController().signal);
  world.domain.publishDue();
  world.settle();
  return report;
}

/** "quoted", or the reason for the refusal. */
function ask(world: World, statement: Statement = world.atLeast("50000")): Promise<string> {
  return world.quote({ statement }).then(
    () => "quoted",
    (error: QuorateError) => (error.cause as QuorateError).code,
  );
}

describe("a person with two jobs", () => {
  it("gets no answer to any comparison until one job ends, and the operator is told", async () => {
    using world = await World.start();
    applyRegistration(world.state, { reference: "S7", papers, codeLifeS: 60 });
    assert.match(`${(await importRows(world, [main, side])).notes}`, /get no answers.*E1 \+ S7/);
    assert.deepEqual(summarizeState(world.state).severalRecords, [["E1", "S7"]]);

    const about = { kind: "attribute", attribute: income, asOf: world.now() } as const;
    for (const relation of ["at-least", "at-most", "equal"] as const)
      assert.equal(await ask(world, { ...about, relation, value: "1000" }), "SEVERAL_RECORDS");

    await importRows(world, [main, { ...side, until: on(-2) }]);
    assert.deepEqual([await ask(world), summarizeState(world.state).severalRecords], ["quoted", []]);
  });

  it("is found in an earlier database, even one that only has an identity hash", async () => {
    using world = await World.start();
    applyRegistration(world.state, { reference: "S7", papers, codeLifeS: 60 });
    await importRows(world, [main, { ...side, ...papers }]);
    const { db, vault } = world.state;
    const { id, papers: _, ...body } = createSubjects(world.state).byId(1);
    db.prepare("UPDATE subject SET body = ? WHERE id = ?").run(vault.seal(`subject/${id}`, body), id);
    db.exec("UPDATE subject SET person_tag = NULL, number_tag = NULL");

    await world.restart();
    assert.deepEqual(
      [await ask(world), summarizeState(world.state).severalRecords],
      ["SEVERAL_RECORDS", [["E1", "S7"]]],
    );
  });

  it("has them added up on request, in any order, and signs in under either reference", async (t) => {
    const site = await ConsentSite.start(t);
    for (const rows of [
      [main, side],
      [side, main],
    ]) {
      await importRows(site.world, rows, true);
      assert.deepEqual(
        (await site.world.records()).records.map(({ values }) => values),
        [[6_000_000n]],
      );
    }

    const check = await site.invite();
    const browser = await site.signIn(check, site.createCode("S7"));
    assert.match(browser.html, /60,000/);
    await browser.submit({ action: "agree" });
    assert.equal(browser.title, "Sending your consent");
    await site.deliver();
    await check.quote();
  });

  it("keeps their sum and a consent through unchanged imports, until one of the jobs ends", async (t) => {
    const site = await ConsentSite.start(t);
    const { world } = site;
    await importRows(world, [main, side], true);
    const check = await site.invite();
    await (await site.signIn(check)).submit({ action: "agree" });
    await importRows(world, [main, side], true);
    await importRows(world, [main, side]);
    await site.deliver();
    await check.quote();

    await importRows(world, [{ ...side, until: on(-2) }]);
    assert.match((await site.signIn(await site.invite())).html, /52,000/);
  });

  it("isn't someone who took on their ID details", async (t) => {
    const site = await ConsentSite.start(t);
    await importRows(site.world, [{ ...side, documentNumber: "Y1" }]);
    const code = site.createCode("S7");
    assert.equal((await importRows(site.world, [side])).heldBack?.[0]?.reason, "identity");

    assert.doesNotMatch((await site.signIn(await site.invite(), code)).html, /52,000/);
  });
});

describe("an asker's thresholds", () => {
  it("are limited whatever the value is, also after payday, for 90 days", async () => {
    using world = await World.start({ config: { thresholdsPerAsker: 2 } });
    for (const amount of [52_000, 5]) {
      await importRows(world, [{ ...main, income: amount }]);
      const outcomes = [];
      for (const threshold of ["50000", "60000", "55000", "50000.00"])
        outcomes.push(await ask(world, world.atLeast(threshold)));
      assert.deepEqual(outcomes, ["quoted", "quoted", "THRESHOLD_LIMIT", "quoted"]);
    }

    world.clock.advance(91 * 86_400_000);
    world.domain.collect();
    assert.equal(await ask(world, world.atLeast("55000")), "quoted");
  });

  it("bring a warning and then a stop on the consent page, in any browser and before any is paid for", async (t) => {
    const site = await ConsentSite.start(t, { thresholdsPerAsker: 2 });
    const pages = [];
    for (const threshold of ["50000", "60000", "55000"]) {
      const browser = await site.signIn(await site.invite({ statement: site.world.atLeast(threshold) }));
      pages.push(browser.html);
      await browser.submit({ action: "agree" });
    }

    assert.doesNotMatch(`${pages[0]}`, /closing in/);
    assert.match(`${pages[1]}`, /closing in.*at least 50,000\sEUR and at most 59,999.99\sEUR/);
    assert.match(`${pages[2]}`, /too many different questions/);
  });
});
