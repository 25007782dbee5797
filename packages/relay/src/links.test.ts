import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { type Block, FatalError, type Hex, RetryableError } from "@quorate/core/internal";
import { recordingLogger, testHash } from "@quorate/testkit";
import type { Uploader } from "./admission/blocks.ts";
import { type BlockStore, openBlocks } from "./blocks.ts";
import { addLinkRules } from "./links.ts";
import { BLOCK_BYTES, createAnnouncement, createBlock, createResult } from "./testing/blocks.ts";
import { buildQuotas, openTestStorage } from "./testing/quotas.ts";

const DAY_S = 86_400;
const stranger: Uploader = { source: "a", isTrusted: false, isResult: false };

type Options = { limits?: object; isPaidResult?: () => Promise<boolean>; change?: (blocks: BlockStore) => BlockStore };

async function setUp(
  t: TestContext,
  { limits, isPaidResult = async () => true, change = (blocks) => blocks }: Options = {},
) {
  const storage = await openTestStorage(t);
  const logger = recordingLogger();
  const blocks = change(openBlocks(storage, buildQuotas(limits)));
  const open = (removedLinks: readonly Hex[]) => addLinkRules(blocks, storage, { removedLinks, isPaidResult, logger });
  const store = await open([]);

  const readDays = async ({ cid }: Block, day = 0) => ((await store.find(cid, day * DAY_S + 1))?.expiry ?? 0) / DAY_S;
  /** Returns the day on which the block then expires. */
  const upload = async (block: Block, day = 0, uploader = stranger) => {
    await store.put(block.cid, block.bytes, uploader, day * DAY_S);
    return await readDays(block);
  };
  return { storage, logger, open, upload, readDays };
}

test("a link is kept for 90 days, and for a year from its paid result", async (t) => {
  let isPaid = false;
  const { upload, readDays } = await setUp(t, { isPaidResult: async () => isPaid });
  const [early, late] = [createAnnouncement(), createAnnouncement()];
  assert.deepEqual([await upload(early), await upload(createResult(early.hash))], [90, 90]);

  isPaid = true;
  for (const { hash } of [early, late]) assert.equal(await upload(createResult(hash), 10), 375);
  assert.deepEqual([await readDays(early), await upload(late, 20), await upload(late, 300)], [375, 375, 390]);
});

test("a paid result extends neither an expired announcement nor a block that is none", async (t) => {
  const { upload, readDays, storage } = await setUp(t);
  const [expired, lost, damaged, job] = [
    createAnnouncement(),
    createAnnouncement(),
    createAnnouncement(),
    createBlock(),
  ];
  for (const block of [expired, lost, damaged, job]) await upload(block);
  await storage.bytes.remove(lost.cid);
  await storage.bytes.put(damaged.cid, expired.bytes);

  for (const { hash } of [lost, damaged, job]) await upload(createResult(hash), 1);
  await upload(createResult(expired.hash), 90);
  assert.deepEqual(await Promise.all([expired, lost, damaged, job].map((block) => readDays(block))), [90, 90, 90, 30]);
});

test("a result gets 90 days if the chain fails, without its error's text in the log", async (t) => {
  const failure = new RetryableError("NODE_UNREACHABLE", "https://rpc.example/secret-key");
  const { upload, logger } = await setUp(t, { isPaidResult: () => Promise.reject(failure) });

  assert.equal(await upload(createResult(testHash(1))), 90);
  assert.match(JSON.stringify(logger), /NODE_UNREACHABLE/);
  assert.doesNotMatch(JSON.stringify(logger), /secret-key/);
});

test("a result gets 90 days if the chain hangs", async (t) => {
  const isPaidResult = () => {
    t.mock.timers.tick(3_000);
    return new Promise<boolean>(() => {});
  };
  const { upload } = await setUp(t, { isPaidResult });
  t.mock.timers.enable({ apis: ["setTimeout"] });

  assert.equal(await upload(createResult(testHash(1))), 90);
});

test("an address can have the chain asked 30 times a minute", async (t) => {
  const { upload } = await setUp(t);
  const paid = createResult(testHash(1));
  for (let count = 0; count < 30; count++) await upload(paid);

  assert.equal(await upload(createResult(testHash(1))), 90);
  assert.equal(await upload(createResult(testHash(1)), 0, { ...stranger, source: "b" }), 365);
});

test("a paid result falls back to the free pool only for lack of room", async (t) => {
  for (const limits of [{ linkBytes: BLOCK_BYTES }, { linkBytes: 4 * BLOCK_BYTES, sourceShare: 25 }]) {
    const { upload } = await setUp(t, { limits });
    const days = [
      await upload(createResult(testHash(1))),
      await upload(createResult(testHash(1)), 0, { ...stranger, isTrusted: true }),
    ];
    assert.deepEqual(days, [365, 90]);
  }

  const failure = new FatalError("RELAY_BUSY", "Busy.");
  const { upload } = await setUp(t, {
    change: (blocks) => ({
      ...blocks,
      put: (...given) => (given[4]?.pool === "paid-links" ? Promise.reject(failure) : blocks.put(...given)),
    }),
  });
  await assert.rejects(upload(createResult(testHash(1))), failure);
});

test("a job's result that looks like a link doesn't need room among the links", async (t) => {
  const { upload } = await setUp(t, { limits: { linkBytes: 1 } });
  assert.equal(await upload(createAnnouncement(), 0, { ...stranger, isResult: true }), 30);
  await assert.rejects(upload(createAnnouncement()), { code: "RELAY_FULL" });
});

test("a removed link expires with its results, and neither can be put back, even as a job's result", async (t) => {
  const { upload, readDays, open } = await setUp(t);
  const [removed, other] = [createAnnouncement(), createAnnouncement()];
  const result = createResult(removed.hash);
  for (const block of [removed, result, other]) await upload(block);

  const store = await open([removed.hash]);
  assert.deepEqual([await readDays(removed), await readDays(result), await readDays(other)], [0, 0, 90]);
  for (const { cid, bytes } of [removed, result])
    await assert.rejects(store.put(cid, bytes, { ...stranger, isResult: true }, 0), { code: "LINK_REMOVED" });
});
