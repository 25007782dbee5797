import assert from "node:assert/strict";
import { test } from "node:test";
import type { DrawId } from "@quorate/programs/internal";
import { assertCode } from "@quorate/testkit";
import { quicknet } from "../../chain/draws/beacons.ts";
import { getNameKey } from "../../chain/draws/draw-name.ts";
import { DRAW_REGISTRY, getDrawDigest } from "../../chain/draws/registry.ts";
import { failWith, rpcError } from "../../testing/fake-chain.ts";
import { LOCKED, serveDrand } from "../../testing/locked-draw.ts";
import { RegistryChain } from "../../testing/registry-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { commitDraw } from "./commit-draw.ts";
import type { DrawOptions, DrawProgress } from "./draw-options.ts";

const NAMED: DrawId = { name: "May raffle" };
const UNNAMED: DrawId = { unnamed: LOCKED.list };

function setUp(chainId = 31_337) {
  const chain = new RegistryChain();
  chain.node.getChainId = async () => chainId;

  const commit = (id = NAMED, options: DrawOptions = {}, draw = LOCKED, client = chain.keyClient) =>
    commitDraw({ ...client, chainId }, draw, id, { ...options, beaconRelays: options.beaconRelays ?? [] });
  return { chain, commit };
}

test("a draw is locked once for its beacon, and keeps that source in any spelling of its name", async (t) => {
  const { chain, commit } = setUp(10);
  assert.partialDeepStrictEqual(await commit(NAMED, serveDrand(t)), { beacon: quicknet, isNew: true });
  assert.partialDeepStrictEqual(await commit({ name: "MAY-RAFFLE" }, { seedFrom: "block" }), {
    beacon: quicknet,
    isNew: false,
  });

  const digest = getDrawDigest(LOCKED, quicknet.name);
  assert.deepEqual(chain.commits, [
    { to: DRAW_REGISTRY, key: getNameKey(NAMED), name: "May raffle", digest, delay: quicknet.margin },
  ]);
});

for (const [what, chainId, id, seedFrom, delay] of [
  ["on request", 10, NAMED, "block", 30],
  ["without a beacon or a name", 10, UNNAMED, undefined, 30],
  ["without a beacon on a local chain", 31_337, NAMED, undefined, 2],
] as const) {
  test(`a block decides ${what}`, async () => {
    const { chain, commit } = setUp(chainId);
    assert.equal((await commit(id, { seedFrom })).beacon, undefined);
    assert.partialDeepStrictEqual(chain.commits, [{ digest: getDrawDigest(LOCKED, "block"), delay }]);
  });
}

test("nothing is locked if a draw needs a beacon, and none answers", async () => {
  for (const [{ chain, commit }, id, seedFrom] of [
    [setUp(10), NAMED, undefined],
    [setUp(), UNNAMED, "beacon"],
  ] as const) {
    await assertCode(commit(id, { seedFrom }), "BEACON_UNREACHABLE");
    assert.deepEqual(chain.sent, []);
  }
});

test("a locked draw can't get another list, program or settings", async () => {
  const { chain, commit } = setUp();
  await commit();

  for (const change of [{ list: "0".repeat(64) }, { program: "0".repeat(64) }, { settings: ["seats=2"] }])
    await assertCode(commit(NAMED, {}, { ...LOCKED, ...change }), "DRAW_FIXED");
  assert.equal(chain.sent.length, 1);
});

test("the first draw of a chain deploys the registry, and says so", async () => {
  const { chain, commit } = setUp();
  const steps: DrawProgress[] = [];
  chain.undeployed.add(DRAW_REGISTRY);

  for (const id of [NAMED, UNNAMED]) await commit(id, { onProgress: (step) => steps.push(step) });
  assert.deepEqual([steps, chain.commits.length], [[{ step: "deployed" }], 2]);
});

test("a commitment that is still pending isn't sent again", async (t) => {
  skipWaits(t);
  const { chain, commit } = setUp();
  chain.loseWalletReplies();

  await assertCode(commit(NAMED, {}, LOCKED, chain.walletClient), "TRANSACTION_UNKNOWN");
  assert.equal((await commit()).isNew, false);
  assert.equal(chain.sent.length, 1);
});

test("a commitment needs as many confirmations as the caller asks for", async (t) => {
  skipWaits(t);
  const { chain, commit } = setUp();
  const before = chain.head;
  const timer = setInterval(() => chain.commits.length > 0 && chain.head++, 5_000);
  t.after(() => clearInterval(timer));

  await commit(NAMED, { confirmations: 3 });
  assert.ok(chain.head >= before + 3n);
});

test("the registry decides whether a draw was locked", async () => {
  const { chain, commit } = setUp();
  chain.onMined = () => {};
  await assertCode(commit(), "NODE_REFUSED");

  chain.wallet.eth_sendTransaction = failWith(rpcError("User rejected the request.", 4_001));
  await assertCode(commit(NAMED, {}, LOCKED, chain.walletClient), "WALLET_REFUSED");
});
