import assert from "node:assert/strict";
import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { QuorateError } from "@quorate/core";
import { openCipher } from "@quorate/proofs/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { testHash } from "@quorate/testkit";
import type { PrivateKeyAccount } from "viem/accounts";
import { ConsentSite } from "../../testing/consent-site.ts";
import { asker, day, otherAsker, startS, World } from "../../testing/world.ts";
import { replaceAgentKey } from "../offline.ts";

const ANSWERED = "answered";
const LIMIT = "THRESHOLD_LIMIT";
const SPENT = "BUDGET_SPENT";

/** Gives the subject a record without an end, for 3 answers a year. */
async function importIncome(world: World, amount = 52_000): Promise<void> {
  world.close();
  await world.importCsv(`employee,income,from,until,budget\nE1,${amount},${day(startS - 86_400 * 30)},,3\n`);
  await world.open();
  world.publish();
}

async function startWorld(): Promise<World> {
  const world = await World.start();
  await importIncome(world);
  return world;
}

/** Moves the clocks to a time in UTC, and lets the agent do what is due. Returns whether it made a root. */
async function moveTo(world: World, time: string): Promise<boolean> {
  world.clock.advance(Date.parse(`${time}Z`) - world.clock.now());
  world.market.mine([], Date.parse(`${time}Z`) / 1_000 - world.market.time);
  world.follow();
  world.domain.collect();
  await world.domain.renewBudgets(new AbortController().signal);

  const hasChanges = world.domain.status().datasets[0]?.pending !== 0;
  if (hasChanges) world.publish();
  return hasChanges;
}

/** Pays for each threshold in turn, and lists the outcomes. */
async function ask(world: World, thresholds: readonly number[], from: PrivateKeyAccount = asker): Promise<string[]> {
  const outcomes: string[] = [];
  for (const threshold of thresholds) {
    try {
      const { quote } = await world.quote({ asker: from, statement: world.atLeast(`${threshold}`) });
      world.ask(quote);
      await world.work();
      outcomes.push(`${world.market.statusOf(quote)?.status}`);
    } catch (error) {
      outcomes.push(((error as QuorateError).cause as QuorateError).code);
    }
  }
  return outcomes;
}

async function countLeft(world: World): Promise<number> {
  const { budget, used } = (await world.records()).records[0] ?? assert.fail();
  return budget - used;
}

describe("a record's budget", () => {
  it("renews on each January 1 without an import, and unused answers don't pile up", async () => {
    using world = await startWorld();
    assert.deepEqual(await ask(world, [1, 1, 1, 1]), [ANSWERED, ANSWERED, ANSWERED, SPENT]);
    assert.equal(await moveTo(world, "2026-12-31T23:59"), false);

    assert.equal(await moveTo(world, "2027-01-01T00:00"), true);
    assert.deepEqual(await ask(world, [1]), [ANSWERED]);
    await world.restart();
    assert.equal(await moveTo(world, "2027-07-01T00:00"), false);
    assert.equal(await countLeft(world), 2);

    assert.equal(await moveTo(world, "2028-01-01T00:00"), true);
    assert.equal(await moveTo(world, "2031-01-01T00:00"), false);
    assert.deepEqual(await ask(world, [1, 1, 1, 1]), [ANSWERED, ANSWERED, ANSWERED, SPENT]);
  });

  it("never gives one asker more different thresholds than one year's, also after a raise or a new key", async () => {
    using world = await startWorld();
    assert.deepEqual(await ask(world, [1, 2, 1]), [ANSWERED, ANSWERED, ANSWERED]);

    await moveTo(world, "2027-01-01T00:00");
    assert.deepEqual(await ask(world, [3, 4]), [ANSWERED, LIMIT]);
    await importIncome(world, 60_000);
    assert.equal(await countLeft(world), 2);

    const to = keyAccountFrom(testHash(1));
    world.close();
    await replaceAgentKey({ dataDir: world.dataDir, account: world.stateKey, to });
    world.stateKey = to;
    await world.open();
    assert.deepEqual(await ask(world, [4, 2]), [LIMIT, ANSWERED]);

    await moveTo(world, "2030-01-01T00:00");
    assert.deepEqual(await ask(world, [4], otherAsker), [ANSWERED]);
    assert.deepEqual(await ask(world, [4, 3]), [LIMIT, ANSWERED]);
  });

  it("answers a quote and a paid query from before the renewal, and counts them for the new year", async () => {
    using world = await startWorld();
    await ask(world, [1]);
    await moveTo(world, "2026-12-31T23:59");
    const [paid, quoted] = [await world.quote(), await world.quote()];
    world.ask(paid.quote);

    assert.equal(await moveTo(world, "2027-01-01T00:00"), true);
    world.ask(quoted.quote);
    await world.work();
    for (const { quote, k, query } of [paid, quoted])
      assert.equal(openCipher(world.market.statusOf(quote)?.cipher as bigint, k, query), true);
    assert.equal(await countLeft(world), 1);
  });

  it("waits for the first midnight at which no consent can be under way", async () => {
    using world = await startWorld();
    await ask(world, [1]);
    await moveTo(world, "2026-12-31T12:00");
    const { message } = await world.prepare({ notAfter: world.now() + 86_400 });

    assert.equal(await moveTo(world, "2027-01-01T00:00"), false);
    await moveTo(world, "2027-01-01T11:00");
    world.ask((await world.domain.question(message)).quote);
    await world.work();

    assert.equal(await moveTo(world, "2027-01-01T23:00"), false);
    assert.equal(await moveTo(world, "2027-01-02T00:00"), true);
    assert.equal(await countLeft(world), 2);
  });

  it("counts the answers that a restored backup lacks against every asker", async () => {
    using world = await startWorld();
    await ask(world, [1]);
    const file = join(world.dataDir, "domain.db");
    world.close();
    copyFileSync(file, `${file}.backup`);
    await world.open();
    await ask(world, [2]);
    await moveTo(world, "2027-01-01T00:00");
    await ask(world, [3]);

    world.close();
    for (const end of ["-wal", "-shm"]) rmSync(file + end, { force: true });
    copyFileSync(`${file}.backup`, file);
    await world.open();
    await moveTo(world, "2027-02-01T00:00");
    assert.deepEqual(await ask(world, [4, 1, 1]), [LIMIT, ANSWERED, SPENT]);

    await moveTo(world, "2028-01-01T00:00");
    assert.equal(await countLeft(world), 3);
    assert.deepEqual(await ask(world, [4, 5], otherAsker), [ANSWERED, LIMIT]);
  });

  for (const [kept, dropped, outcomes] of [
    ["the history", ["consent_log"], [ANSWERED, LIMIT]],
    ["the consent log", ["history"], [ANSWERED, LIMIT]],
    ["nothing", ["consent_log", "history"], [LIMIT, LIMIT]],
  ] as const) {
    it(`counts questions that were stored without a tag, with ${kept} to tell repeats by`, async () => {
      using world = await startWorld();
      await ask(world, [1, 1, 1]);
      world.state.db.exec("UPDATE question SET threshold = NULL");
      for (const table of dropped) world.state.db.exec(`DELETE FROM ${table}`);
      await world.restart();

      await moveTo(world, "2027-06-01T00:00");
      await ask(world, [2]);
      assert.deepEqual(await ask(world, [3, 4]), outcomes);
    });
  }

  it("renews on the consent page too, where the year's first consent needs no new root", async (t) => {
    const site = await ConsentSite.start(t);
    const { world } = site;
    await importIncome(world);
    const check = async (threshold: string): Promise<string> => {
      const invited = await site.invite({ statement: world.atLeast(threshold) });
      const browser = await site.signIn(invited);
      if (!browser.html.includes('value="agree"')) return browser.html;

      await browser.submit({ action: "agree" });
      await site.deliver();
      const { quote } = await invited.quote();
      world.ask(quote);
      await world.work();
      return `${world.market.statusOf(quote)?.status}`;
    };
    assert.equal(await check("1"), ANSWERED);
    await ask(world, [2, 3]);
    assert.match(await check("1"), /renews in early January/);

    await moveTo(world, "2027-01-01T00:00");
    const { root } = await world.records();
    assert.match(await check("4"), /too many different questions/);
    assert.equal(await check("1"), ANSWERED);
    assert.equal((await world.records()).root, root);
  });
});
