import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { relayErrorBodySchema } from "@quorate/wire/internal";
import fc from "fast-check";
import { startRelay } from "../relay.ts";

test("handles any path, query or header, or rejects it as a client error", async (t) => {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-parameters-"));
  const relay = await startRelay({ dataDir, markets: [testDomain], port: 0 });
  const agent = new Agent({ keepAlive: true });
  t.after(async () => {
    agent.destroy();
    await relay.close();
    rmSync(dataDir, { recursive: true });
  });
  const { port } = new URL(relay.url);
  // Send the raw bytes, since `fetch` would normalize the path.
  const get = (path: string, headers: Readonly<Record<string, string>>): Promise<{ status: number; body: string }> =>
    new Promise((resolve, reject) => {
      const options = { host: "127.0.0.1", port, path, headers, agent };
      request(options, async (response) => {
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(await response.toArray()).toString() });
      })
        .once("error", reject)
        .end();
    });

  const piece = fc.constantFrom(
    "v1",
    "topics",
    "messages",
    "profiles",
    "terms",
    "ipfs",
    "",
    ".",
    "..",
    "%",
    "%00",
    "%2f",
    "%ff",
    "*",
    ":topic",
    "__proto__",
    testHash(1),
    testAddress(1),
    "bafkqaaa",
    "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku",
  );
  const value = fc.constantFrom(
    "",
    "0",
    "-1",
    "1e3",
    "a-1",
    "a-1-2",
    "a-%",
    "a-99999999999999999999",
    "raw",
    "[]",
    "x".repeat(999),
  );
  const name = fc.constantFrom("after", "waitMs", "format", "after[]", "after[x]", "__proto__", "%");
  const query = fc.array(fc.tuple(name, value), { maxLength: 3 });
  const path = fc.oneof(
    fc.array(piece, { maxLength: 4 }).map((pieces) => `/${pieces.join("/")}`),
    fc.constantFrom(`/v1/topics/${testHash(1)}/messages`, "/v1/profiles", "/v1/terms", "/ipfs/bafkqaaa"),
  );
  const header = fc.constantFrom(
    {},
    { accept: "application/vnd.ipld.raw" },
    { "if-none-match": '"*' },
    { range: "bytes=9-1" },
  );
  await fc.assert(
    fc.asyncProperty(path, query, header, async (where, parameters, headers) => {
      const asked = parameters.map((pair) => pair.join("=")).join("&");
      const { status, body } = await get(`${where}?${asked}`, headers);
      assert.ok(status < 500, `${where}?${asked}: ${status} ${body}`);
      if (status >= 400) relayErrorBodySchema.parse(JSON.parse(body));
    }),
    { seed: 41, numRuns: 300 },
  );
});
