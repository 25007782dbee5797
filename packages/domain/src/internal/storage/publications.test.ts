import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import type { RecordTree } from "@quorate/proofs";
import { World } from "../../testing/world.ts";
import { createPublications, type Publication, type Publications } from "./publications.ts";

const DATASET = 1;
const GRACE_S = 100;
const send = (): void => {};

/** Opens the trees as a start does, which checks them against the last root. */
const open = ({ state, domain }: World): Publications => createPublications(state, domain.datasets, silentLogger);

function addLeaf({ state }: World, leaf: number): void {
  state.db.prepare("INSERT INTO record (dataset_id, subject_id, body, leaf) VALUES (1, 1, x'', ?)").run(`${leaf}`);
}

/** Puts a publication on chain. */
function confirm(world: World, publications: Publications, publication: Publication | undefined): Publication {
  assert.ok(publication !== undefined);
  publications.published(DATASET, publication.root, world.now());
  return publication;
}

const publish = (world: World, publications: Publications): Publication =>
  confirm(world, publications, publications.publish(DATASET, world.now(), send));

/** Publishes in slices, and makes a change in the first pause. */
function publishAround(world: World, publications: Publications, change: () => void): Promise<Publication | undefined> {
  const changes = [change];
  const pacer = { isDue: () => true, pause: async () => changes.pop()?.() };
  return publications.publishInSlices(DATASET, world.now(), send, pacer);
}

function getTree(world: World, { root }: Publication): RecordTree {
  return open(world).findQueryable(DATASET, root, world.now(), GRACE_S)?.tree ?? assert.fail("the tree is gone");
}

/** The leaves that these tests made up. Real and random ones are far larger. */
function listLeaves(tree: RecordTree): readonly number[] {
  const leaves = Array.from({ length: tree.size }, (_, slot) => Number(tree.get(slot)));
  return leaves.filter((leaf) => leaf > 0 && leaf < 1_000).sort((a, b) => a - b);
}

describe("a root", () => {
  it("doesn't repeat when the records return to an earlier state", async () => {
    using world = await World.start();
    const publications = open(world);
    const first = publications.last(DATASET);
    addLeaf(world, 5);
    publish(world, publications);

    world.state.db.exec("UPDATE record SET leaf = '0' WHERE leaf = '5'");
    const { root, changes } = publish(world, publications);

    assert.notEqual(root, first?.root);
    assert.equal(changes, 1);
  });

  it("keeps its tree over a restart, after its records are deleted", async () => {
    using world = await World.start();
    // Only the deleted record will show how large the tree was.
    world.state.db.exec("INSERT INTO record (dataset_id, subject_id, body, leaf, slot) VALUES (1, 1, x'', '5', 5000)");
    const publications = open(world);
    const earlier = publish(world, publications);

    world.state.db.exec("UPDATE record SET leaf = '0' WHERE leaf = '5'");
    const later = publish(world, publications);
    world.state.db.exec("DELETE FROM record WHERE leaf = '0'");

    assert.deepEqual(listLeaves(getTree(world, earlier)), [5]);
    assert.deepEqual(listLeaves(getTree(world, later)), []);
  });

  it("is forgotten with its changes after the grace period", async () => {
    using world = await World.start();
    const publications = open(world);

    for (const leaf of [5, 6]) {
      addLeaf(world, leaf);
      const { root } = publish(world, publications);
      publications.prune(DATASET, world.now() + GRACE_S + 1, GRACE_S);

      assert.deepEqual(publications.listRoots(DATASET), [root]);
      assert.deepEqual(open(world).listRoots(DATASET), [root]);
      assert.deepEqual(world.state.db.prepare("SELECT * FROM leaf_change").all(), []);
    }
  });
});

describe("a root that is built in slices", () => {
  it("leaves all of a transaction's changes to the next root", async () => {
    using world = await World.start();
    const publications = open(world);
    const leaves = Array.from({ length: 60 }, (_, n) => 100 + n);
    for (const leaf of leaves) addLeaf(world, leaf);

    const made = await publishAround(world, publications, () => {
      world.state.db.exec("UPDATE record SET leaf = '5' WHERE leaf = '159'");
      addLeaf(world, 6);
    });
    assert.deepEqual(listLeaves(getTree(world, confirm(world, publications, made))), leaves);

    const next = publish(world, publications);
    assert.deepEqual(listLeaves(getTree(world, next)), [5, 6, ...leaves.slice(0, -1)]);
  });

  it("starts over if one of its new records is deleted", async () => {
    using world = await World.start();
    const publications = open(world);
    addLeaf(world, 5);

    const made = await publishAround(world, publications, () => {
      addLeaf(world, 6);
      world.state.db.exec("DELETE FROM record WHERE leaf = '5'");
    });

    assert.deepEqual(listLeaves(getTree(world, confirm(world, publications, made))), [6]);
  });

  it("gives way to a root that is made meanwhile", async () => {
    using world = await World.start();
    const publications = open(world);
    world.state.db.exec("UPDATE record SET leaf = '5'");

    const made = await publishAround(world, publications, () => publish(world, publications));

    assert.equal(made, undefined);
    assert.deepEqual(listLeaves(getTree(world, publications.last(DATASET) as Publication)), [5]);
  });
});
