import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { moveToPostgres, readLink } from "@quorate/cluster/internal";
import { type Hex, silentLogger } from "@quorate/core/internal";
import { defaultLimits, getRelayStorage } from "@quorate/relay/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { openMessages } from "../../../packages/relay/src/messages.ts";
import { openPostgresDatabase } from "../../../packages/relay/src/store/postgres.ts";
import { testStorage } from "../../../packages/relay/src/testing/suite.ts";
import { message, nowS } from "../../../packages/relay/src/testing/world.ts";
import { createTrust } from "../../../packages/relay/src/trust.ts";
import { lazy } from "../../support/fixtures.ts";
import { newDatabase, newFolder, sql } from "./servers.ts";

describe("a relay on PostgreSQL", () => {
  // All these relays share one database, each with its own schema.
  const database = lazy(newDatabase);
  testStorage({
    prepare: async (dataDir) => moveToPostgres(getRelayStorage(dataDir), { url: await database(), name: dataDir }),
    async hasBlock(dataDir, cid) {
      const where = `folder = '${readLink(dataDir)?.id}' AND name = '${cid}'`;
      return (await sql(await database(), `SELECT FROM quorate.block WHERE ${where}`)).length > 0;
    },
  });
});

describe("three message stores on one database", () => {
  it("fill the relay exactly to its limit, while readers miss nothing", async (t) => {
    const folder = newFolder();
    await moveToPostgres(getRelayStorage(folder), { url: await newDatabase(), name: "relay" });
    const link = { ...(readLink(folder) ?? assert.fail()), failoverSeconds: 120 };
    // Trusted senders get 50% more. That's enough room to start with a lane each, and to end with all lanes locked.
    const limits = { ...defaultLimits, messages: 2_000, othersPerTopic: 10_000, perSenderAndTopic: 10_000 };
    const senders = Array.from({ length: 96 }, (_, writer) => testAddress(writer + 1));
    const stores = await Promise.all(
      [0, 1, 2].map(async () => {
        const db = await openPostgresDatabase(link, { copyVersion: 0, logger: silentLogger });
        t.after(db.close);
        return openMessages(db, {
          quotas: { limits, trustedLimits: limits, getDiskRoom: () => Infinity },
          trust: createTrust(
            db,
            senders,
            () => [],
            () => nowS,
          ),
          getEpoch: () => "e",
          onStored() {},
          nowS: () => nowS,
        });
      }),
    );
    const getStore = (index: number) => stores[index % stores.length] ?? assert.fail();
    const envelope = await message();
    const acknowledged = new Map<Hex, number[]>();
    let next = 0;
    // Four writers share each topic. Whoever is refused stops.
    const writers = senders.map(async (sender, writer) => {
      const topic = testHash(writer >> 2);
      for (;;) {
        const delivery = { envelope: { ...envelope, topic, sender }, digest: testHash(next++), source: "a" };
        const posted = await getStore(writer)
          .post(delivery)
          .catch((error: { code: string }) => assert.equal(error.code, "RELAY_FULL"));
        if (posted === undefined) return;
        acknowledged.set(topic, [...(acknowledged.get(topic) ?? []), posted.seq]);
      }
    });
    let isWriting = true;
    const readers = [0, 1, 2].map(async (index) => {
      const seqs: number[] = [];
      for (let [cursor, isLast] = ["e-0", false]; !isLast; ) {
        const wasWriting = isWriting;
        const page = await getStore(index).page(testHash(index), cursor);
        seqs.push(...page.messages.map(({ seq }) => seq));
        [cursor, isLast] = [page.cursor, !wasWriting && !page.more];
      }
      return seqs;
    });
    await Promise.all(writers).finally(() => {
      isWriting = false;
    });
    for (const [index, seqs] of (await Promise.all(readers)).entries())
      assert.deepEqual(
        seqs,
        acknowledged.get(testHash(index))?.sort((a, b) => a - b),
      );
    assert.equal([...acknowledged.values()].flat().length, 3_000);
    assert.equal((await getStore(0).totals()).items, 3_000);
  });
});
