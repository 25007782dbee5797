import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { createTree, pathRoot, subjectFromSecret } from "@quorate/proofs/internal";
import { day, startS, World } from "../testing/world.ts";

const from = day(startS - 86_400 * 30);
const until = day(startS + 86_400 * 30);

/** Imports and enrolls this many subjects, in name order. */
async function add(world: World, names: readonly string[]): Promise<void> {
  world.close();
  const rows = names.map((name) => `${name},1,${from},${until},3`);
  await world.importCsv(`employee,income,from,until,budget\n${rows.join("\n")}\n`);
  const codes = [];
  for (const name of names) codes.push((await world.register(name)).code);
  await world.open();
  for (const [n, code] of codes.entries()) {
    const subject = subjectFromSecret(new Uint8Array(32).fill(20 + n), world.identity.provider);
    assert.equal((await world.speak("enrol", { code, nk: subject.nk }, subject)).kind, "enrolled");
  }
}

const slots = ({ state }: World): readonly number[] =>
  state.db
    .prepare("SELECT slot FROM record ORDER BY id")
    .all()
    .map(({ slot }) => slot as number);

describe("record slots", () => {
  it("are drawn at random from thousands, so that nobody knows whose leaf is next to theirs", async () => {
    using world = await World.start();
    const names = Array.from({ length: 12 }, (_, n) => `N${n}`);
    await add(world, names);
    world.publish();
    const places = slots(world);
    assert.equal(new Set(places).size, 13);
    // Fails by chance once in billions of runs.
    assert.ok(Math.max(...places) > 400, places.join());
    assert.notDeepEqual(
      places,
      places.toSorted((a, b) => a - b),
    );
    const { records, root } = await world.records();
    assert.equal(pathRoot(records[0]?.leaf as bigint, records[0]?.path as never), root);
    await world.restart();
    assert.deepEqual(slots(world), places);
    assert.equal((await world.quote()).quote.root, root);
  });

  it("don't change when a record without a leaf stays out of the tree", async () => {
    using world = await World.start();
    world.state.db.exec("UPDATE record SET leaf = '0'");
    world.publish();

    world.state.db.exec("UPDATE record SET leaf = NULL");
    assert.equal(world.domain.status().datasets[0]?.pending, 0);
    assert.equal(world.domain.publish(world.domain.datasets[0] as never), undefined);
  });

  it("from an earlier version stay in import order", async () => {
    using world = await World.start();
    await add(world, ["N1", "N2"]);
    world.publish();
    // In import order; the root follows from that.
    world.state.db.exec("UPDATE record SET slot = -id; UPDATE record SET slot = id - 1");
    world.state.db.exec("UPDATE dataset SET size = 3, random_slot = NULL, random_leaf = NULL");
    const leaves = world.state.db.prepare("SELECT placed FROM record ORDER BY id").all();
    const tree = createTree();
    for (const { placed } of leaves) tree.insert(BigInt(placed as string));
    world.state.db.exec(
      `DELETE FROM leaf_change; DELETE FROM publication WHERE id < (SELECT max(id) FROM publication);
       UPDATE publication SET root = '${tree.root}'`,
    );
    await world.restart();
    assert.equal((await world.records()).root, tree.root);
    world.close();
    await world.importCsv(`employee,income,from,until,budget\nE1,60000,${from},${until},3\n`);
    await world.open();
    world.publish();
    const [first, second, third, corrected] = slots(world);
    assert.deepEqual([first, second, third], [0, 1, 2]);
    assert.ok((corrected as number) > 2);
    const { records, root } = await world.records();
    assert.equal(pathRoot(records[0]?.leaf as bigint, records[0]?.path as never), root);
  });
});
