import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { moveToPostgres, moveToSqlite } from "@quorate/cluster";
import { encryptPackage, generatePackageKey } from "@quorate/core";
import { getRelayStorage, startRelay } from "@quorate/relay";
import { testAddress, testHash, until } from "@quorate/testkit";
import { createRelayClient, encodeEnvelope, routes, signEnvelope } from "@quorate/wire";
import { privateKeyToAccount } from "viem/accounts";
import { startBucket } from "./bucket.ts";
import { dropConnections, newDatabase, newFolder } from "./servers.ts";

const domain = { chainId: 31_337, market: testAddress(1) };
const topic = testHash(2);

function message(reason: string): ReturnType<typeof signEnvelope> {
  const createdAt = Math.floor(Date.now() / 1_000);
  const draft = { kind: "redelivery", topic, body: { reason }, createdAt, expiry: createdAt + 600 } as const;
  return signEnvelope(draft, privateKeyToAccount(testHash(3)), domain);
}

describe("relay processes on one database", { timeout: 180_000 }, () => {
  for (const place of ["a bucket", "PostgreSQL"])
    it(`act as one relay with one quota, with blocks in ${place}`, async (t) => {
      await using s3 = await startBucket(newFolder());
      const [url, folder] = [await newDatabase(), newFolder()];
      await moveToPostgres(getRelayStorage(folder), {
        url,
        name: "relay",
        bucket: place === "a bucket" ? s3.bucket : undefined,
      });
      let aheadMs = 0;
      const start = async (dataDir: string) => {
        const clock = { now: () => Date.now() + aheadMs };
        const relay = await startRelay({
          dataDir,
          markets: [domain],
          port: 0,
          clock,
          limits: { perSenderAndTopic: 3 },
        });
        t.after(relay.close);
        return { ...createRelayClient({ urls: [relay.url], domain, signal: t.signal }), ...relay };
      };
      const spare = newFolder(folder);
      const [a, b] = await Promise.all([start(newFolder(folder)), start(folder)]);

      const waiting = b.subscribe(topic)[Symbol.asyncIterator]().next();
      await until(async () => /streams\S* 1$/m.test(await (await fetch(`${b.url}/metrics`)).text()), {
        what: "a reader",
        timeoutMs: 60_000,
      });
      await a.publish(await message("one"));
      assert.deepEqual((await waiting).value.body, { reason: "one" });
      await b.publish(await message("two"));
      assert.equal((await a.list(topic)).length, 2);

      const { cid, bytes } = encryptPackage(Uint8Array.of(1), generatePackageKey()).blocks[0] ?? assert.fail();
      await Promise.all([a.putBlock(cid, bytes), b.putBlock(cid, bytes)]);
      assert.deepEqual(new Uint8Array(await b.getBlock(cid)), bytes);
      await assert.rejects(moveToSqlite(getRelayStorage(spare)), { code: "ALREADY_RUNNING" });

      await dropConnections(url);
      assert.equal((await a.list(topic)).length, 2);
      assert.equal((await b.list(topic)).length, 2);
      for (const each of [a, b])
        await until(async () => (await fetch(`${each.url}/ready`)).ok, { what: "the database", timeoutMs: 60_000 });
      await a.publish(await message("three"));
      const body = JSON.stringify(encodeEnvelope(await message("four")));
      const refused = await fetch(b.url + routes.postMessage.path, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body,
      });
      assert.match(await refused.text(), /SENDER_QUOTA_EXCEEDED/);

      aheadMs = 31 * 86_400_000;
      assert.deepEqual(await a.collect(), { messages: 3, blocks: 1, profiles: 0 });
      assert.deepEqual(await b.collect(), { messages: 0, blocks: 0, profiles: 0 });
    });
});
