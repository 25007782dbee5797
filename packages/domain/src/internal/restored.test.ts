import assert from "node:assert/strict";
import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { openCipher } from "@quorate/proofs/internal";
import { day, startS, World } from "../testing/world.ts";

const from = day(startS - 86_400 * 30);
const until = day(startS + 86_400 * 30);

describe("a restored backup", () => {
  it("publishes its data under a new root, and doesn't promise answers that were given since the backup", async () => {
    using world = await World.start();
    const { root: backedUp } = await world.records();
    const file = join(world.dataDir, "domain.db");
    world.close();
    copyFileSync(file, `${file}.backup`);
    await world.open();
    const { quote: since } = await world.quote();
    world.ask(since);
    await world.work();
    world.close();
    await world.importCsv(`employee,income,from,until,budget\nE1,60000,${from},${until},3\n`);
    await world.open();
    world.publish();
    world.close();
    for (const end of ["-wal", "-shm"]) rmSync(file + end, { force: true });
    copyFileSync(`${file}.backup`, file);
    await world.open();
    assert.equal(
      world.domain.status().datasets[0]?.root,
      undefined,
      "the chain has a root that the backup does not know",
    );
    world.domain.publishDue();
    world.settle();
    const { root, records } = await world.records();
    assert.deepEqual([root !== undefined, records[0]?.values], [true, [5_200_000n]]);
    assert.notEqual(root, backedUp);
    const { quote, k, query } = await world.quote();
    world.ask(quote);
    await world.work();
    assert.equal(openCipher(world.market.statusOf(quote)?.cipher as bigint, k, query), true);
    assert.equal((await world.records()).records[0]?.used, 2);
    // It doesn't fight another publisher of the dataset.
    world.domain.publishDue();
    assert.equal(world.outbox.intents().filter(({ status }) => status === "queued").length, 0);
  });
});
