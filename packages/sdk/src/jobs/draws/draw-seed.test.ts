import assert from "node:assert/strict";
import { test } from "node:test";
import { formatSeedSource } from "@quorate/programs/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { getNameKey } from "../../chain/draws/draw-name.ts";
import { DRAW_REGISTRY, getDrawDigest } from "../../chain/draws/registry.ts";
import { CREATE2_PROXY } from "../../chain/sending/deploy-singleton.ts";
import { hangUp } from "../../testing/fake-chain.ts";
import { BY_BEACON, COMMITTED_AT, LOCKED, SEED, SEED_TIME, serveDrand } from "../../testing/locked-draw.ts";
import { RegistryChain } from "../../testing/registry-chain.ts";
import type { DrawProgress } from "./draw-options.ts";
import { type DrawSeedParameters, drawSeed, getDrawId } from "./draw-seed.ts";

/** Block 10 has the time at which the registry takes a commitment, and blocks are a second apart. */
function setUp() {
  const chain = Object.assign(new RegistryChain(), { timestamp: SEED_TIME });
  const [start, { getBlock }] = [BigInt(chain.timestamp - 10), chain.node];
  chain.node.getBlock = async ({ blockNumber = chain.head } = {}) => ({
    ...((await getBlock?.({ blockNumber })) as object),
    hash: testHash(Number(blockNumber)),
    timestamp: start + blockNumber,
  });

  const draw = (changes: Partial<DrawSeedParameters>) => drawSeed(chain.keyClient, { draw: LOCKED, ...changes });
  return { chain, draw };
}

test("a commitment that a reorg moves during the wait gets the seed of its new time", async () => {
  const { chain, draw } = setUp();
  const movedTo = chain.timestamp + 5;
  const steps: DrawProgress[] = [];
  const onProgress = (step: DrawProgress): void => {
    steps.push(step);
    chain.timestamp = movedTo;
  };

  assert.deepEqual(await draw({ name: " May", onProgress }), {
    seed: testHash(17),
    source: formatSeedSource({ id: { name: "May" }, block: 17n }),
  });
  assert.deepEqual(
    steps,
    [true, false].map((isNew) => ({ step: "committed", isNew, source: "block" })),
  );
});

test("a commitment that a reorg drops is made again, and its new source decides", async (t) => {
  const { chain, draw } = setUp();
  const relays = serveDrand(t);
  chain.record(DRAW_REGISTRY, getNameKey(BY_BEACON.id), getDrawDigest(LOCKED, "block"));

  // The new commitment has the same time for its seed as the dropped one.
  const onProgress = (step: DrawProgress): void => {
    if (step.step !== "committed" || step.source !== "block") return;
    chain.commits.length = 0;
    chain.timestamp = COMMITTED_AT;
  };
  assert.deepEqual(await draw({ ...BY_BEACON.id, ...relays, onProgress }), {
    seed: SEED,
    source: formatSeedSource(BY_BEACON),
  });
});

test("an unnamed draw is told apart by its list and its label, and not by its program", () => {
  const id = getDrawId({ draw: LOCKED });

  assert.deepEqual(getDrawId({ draw: { ...LOCKED, program: "", settings: [] } }), id);
  assert.notDeepEqual(getDrawId({ draw: { ...LOCKED, list: "" } }), id);
  assert.notDeepEqual(getDrawId({ draw: LOCKED, label: "May" }), id);
});

test("without a registry, only an unnamed draw is locked by a note, which it then keeps", async (t) => {
  const { chain, draw } = setUp();
  chain.undeployed.add(DRAW_REGISTRY).add(CREATE2_PROXY);
  const { request = hangUp } = chain.node;
  chain.node.request = (call) => (call.method === "hardhat_setCode" ? hangUp() : request(call));
  chain.onMined = () => {
    chain.head += 9n;
  };

  await assertCode(draw({ name: "May" }), "DRAW_REGISTRY_MISSING");
  await assertCode(draw({ seedFrom: "beacon", ...serveDrand(t) }), "DRAW_REGISTRY_MISSING");
  const noted = await draw({ label: "a" });

  chain.undeployed.delete(DRAW_REGISTRY);
  assert.deepEqual([await draw({ name: "May", label: "a" }), chain.sent.length], [noted, 1]);
});
