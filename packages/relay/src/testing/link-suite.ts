// How long a relay keeps links, their quotas and their removal. Every storage must pass these too.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Block } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import { BLOCK_BYTES, createAnnouncement, createBlock, createResult } from "./blocks.ts";
import { call, nowS, type World, type Worlds } from "./world.ts";

const DAY_S = 86_400;

/** @param source A number for the uploader's address, if the relay trusts a proxy. */
async function upload({ relay }: Pick<World, "relay">, { cid, bytes }: Block, source = 1): Promise<string> {
  const headers = { "content-type": "application/vnd.ipld.raw", "x-forwarded-for": `192.0.2.${source}` };
  return (await call(relay.url, "PUT", `/ipfs/${cid}`, bytes, headers)).code ?? "ok";
}

/** The day on which each block expires, counted from the test's start. */
function readDays({ relay }: Pick<World, "relay">, ...blocks: Block[]): Promise<(number | undefined)[]> {
  const read = async ({ cid }: Block): Promise<number | undefined> => {
    const { status, json } = await call(relay.url, "GET", `/v1/blocks/${cid}`);
    return status === 404 ? undefined : (Number(json.expiry) - nowS) / DAY_S;
  };
  return Promise.all(blocks.map(read));
}

/** Defines the tests. Call it in a suite. */
export function testLinks({ world: start, start: restart }: Worlds): void {
  describe("links", () => {
    it("are kept for 90 days from their last upload, and for a year with a paid result", async () => {
      let isPaid = false;
      const world = await start({}, { isPaidResult: async () => isPaid });
      const [announcement, job] = [createAnnouncement(), createBlock()];
      const result = createResult(announcement.hash);
      for (const block of [announcement, result, job]) await upload(world, block);
      assert.deepEqual(await readDays(world, announcement, result, job), [90, 90, 30]);

      await world.clock.advance(10 * DAY_S * 1_000);
      await upload(world, announcement);
      assert.deepEqual(await readDays(world, announcement, result), [100, 90]);

      isPaid = true;
      for (const block of [result, createResult(job.hash)]) await upload(world, block);
      assert.deepEqual(await readDays(world, announcement, result, job), [375, 375, 30]);

      isPaid = false;
      for (const block of [announcement, result]) await upload(world, block);
      assert.deepEqual(await readDays(world, announcement, result), [375, 375], "no upload shortens the time");

      await world.clock.advance(365 * DAY_S * 1_000);
      assert.equal((await world.relay.collect()).blocks, 4);
    });

    it("have their own room, apart from jobs', and paid ones apart from the rest", async () => {
      const limits = { linkBytes: 2 * BLOCK_BYTES, blockBytes: 3 * BLOCK_BYTES, sourceShare: 100 };
      let isPaid = true;
      const world = await start(limits, { isPaidResult: async () => isPaid });
      const fill = async (create: () => Block): Promise<string[]> => [
        await upload(world, create()),
        await upload(world, create()),
        await upload(world, create()),
      ];
      assert.deepEqual(await fill(createAnnouncement), ["ok", "ok", "RELAY_FULL"]);
      assert.deepEqual(await fill(createBlock), ["ok", "ok", "RELAY_FULL"]);

      const announcement = createAnnouncement();
      const result = createResult(announcement.hash);
      for (const block of [result, announcement]) assert.equal(await upload(world, block), "ok");
      assert.deepEqual(await readDays(world, announcement, result), [365, 365]);
      assert.equal(await upload(world, createResult(announcement.hash)), "RELAY_FULL");

      isPaid = false;
      assert.equal(await upload(world, result), "ok", "it keeps its place among the paid ones");
    });

    it("give a source only a share of each room, and a paid result beyond it 90 days", async () => {
      const world = await start({ linkBytes: 4 * BLOCK_BYTES }, { trustProxy: 1, isPaidResult: async () => true });
      const [first, second] = [createResult(testHash(1)), createResult(testHash(2))];
      for (const result of [first, second]) await upload(world, result);
      assert.deepEqual(await readDays(world, first, second), [365, 90]);

      assert.equal(await upload(world, createAnnouncement()), "SOURCE_QUOTA_EXCEEDED");
      assert.equal(await upload(world, createAnnouncement(), 2), "ok");
    });

    it("that the operator removed are gone with their results, and can't be put back", async () => {
      const world = await start({}, { isPaidResult: async () => true });
      const [announcement, other] = [createAnnouncement(), createAnnouncement()];
      const result = createResult(announcement.hash);
      for (const block of [announcement, result, other]) await upload(world, block);
      await world.relay.close();

      const relay = await restart({ ...world.options, removedLinks: [announcement.hash] });
      for (const block of [announcement, result]) {
        assert.equal(await upload({ relay }, block), "LINK_REMOVED");
        assert.equal((await call(relay.url, "GET", `/ipfs/${block.cid}?format=raw`)).code, "BLOCK_NOT_FOUND");
      }
      assert.equal((await relay.collect()).blocks, 2);
      assert.deepEqual(await readDays({ relay }, other), [90]);
    });
  });
}
