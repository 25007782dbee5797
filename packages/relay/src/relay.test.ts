import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, fstatSync, statSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { type ClientRequest, request as httpRequest } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import { blocksOf } from "@quorate/core/internal";
import { openDatabase } from "@quorate/service/internal";
import { assertCode, recordingLogger, testDomain, until } from "@quorate/testkit";
import { createRelayClient } from "@quorate/wire";
import { type StartRelayOptions, startRelay } from "./relay.ts";

import { testStorage } from "./testing/suite.ts";
import { call, message, metric, nowS, page, post, putBlock, useWorlds } from "./testing/world.ts";

describe("a relay on SQLite", () => {
  testStorage({ hasBlock: async (dataDir, cid) => existsSync(join(dataDir, "blocks", cid.slice(-3, -1), cid)) });
});

describe("block files", () => {
  const { world } = useWorlds();
  const bytes = new Uint8Array(5_000).map((_, index) => index % 251);
  const { cid } = blocksOf(bytes)[0] as { cid: string };

  it("leak no file handle on an early disconnect or a HEAD request", async (t) => {
    // This is how Node reports a file that the garbage collector had to close.
    const collected: string[] = [];
    const warned = ({ message }: Error) => message.includes("garbage collection") && collected.push(message);
    process.on("warning", warned);
    t.after(() => process.off("warning", warned));
    const { relay, dataDir } = await world();
    await putBlock(relay.url, cid, bytes);
    const { port } = new URL(relay.url);
    for (let reader = 0; reader < 20; reader++) {
      const socket = connect(Number(port), "127.0.0.1");
      socket.end(`GET /ipfs/${cid}?format=raw HTTP/1.1\r\nHost: x\r\n\r\n`).resume();
      await once(socket, "close");
    }
    assert.equal((await call(relay.url, "GET", `/v1/blocks/${cid}`)).status, 200);
    const block = statSync(join(dataDir, "blocks", cid.slice(-3, -1), cid));
    const isBlock = (fd: string): boolean => {
      try {
        const { dev, ino } = fstatSync(Number(fd));
        return dev === block.dev && ino === block.ino;
      } catch {
        // Closed since it was listed.
        return false;
      }
    };
    await until(async () => !(await readdir("/dev/fd")).some(isBlock));
    await setImmediate();
    assert.deepEqual(collected, []);
  });

  for (const [harm, spoil] of Object.entries({
    changed: (file: string) => writeFile(file, bytes.with(0, (bytes[0] ?? 0) ^ 1)),
    "cut short": (file: string) => writeFile(file, bytes.slice(1)),
    lost: (file: string) => rm(file),
  })) {
    it(`that the disk ${harm} are logged, reported as missing, and repaired by the next upload`, async () => {
      const logger = recordingLogger();
      const { relay, clock, dataDir } = await world({}, { logger });
      const client = createRelayClient({ urls: [relay.url], domain: testDomain, clock });
      await client.putBlock(cid, bytes);
      await spoil(join(dataDir, "blocks", cid.slice(-3, -1), cid));
      for (const path of [`/ipfs/${cid}?format=raw`, `/v1/blocks/${cid}`])
        assert.equal((await call(relay.url, "GET", path)).code, "BLOCK_NOT_FOUND", path);
      assert.equal(logger.entries.filter(({ event }) => event === "block_damaged").length, 2);
      assert.match(await (await fetch(`${relay.url}/metrics`)).text(), /^quorate_relay_damaged_reads_total 2$/m);
      await client.putBlock(cid, bytes, { until: nowS + 1 });
      assert.deepEqual(new Uint8Array(await client.getBlock(cid)), bytes);
    });
  }
});

describe("the server", () => {
  const { world, start } = useWorlds();

  it("describes itself, and allows any origin", async () => {
    const { relay } = await world();
    const info = await call(relay.url, "GET", "/v1/info");
    assert.equal(info.json.name, "quorate-relay");
    assert.deepEqual(info.json.markets, [{ chainId: 31337, market: testDomain.market.toLowerCase() }]);
    for (const path of ["/health", "/ready"]) assert.deepEqual((await call(relay.url, "GET", path)).json, { ok: true });
    const preflight = await fetch(`${relay.url}/v1/messages`, {
      method: "OPTIONS",
      headers: { origin: "https://app.example", "access-control-request-method": "POST" },
    });
    assert.equal(preflight.status, 204);
    assert.equal(preflight.headers.get("access-control-allow-origin"), "*");
    assert.match(preflight.headers.get("access-control-allow-headers") ?? "", /Content-Type/);
    assert.equal(preflight.headers.get("access-control-allow-credentials"), null);
  });

  it("isn't ready while it takes no new work, and is again once messages have expired", async () => {
    const { relay, clock } = await world({ messages: 1 });
    await post(relay.url, await message());
    const { code, json } = await call(relay.url, "GET", "/ready");
    assert.deepEqual([code, /limits\.messages\b/.test(JSON.stringify(json))], ["RELAY_FULL", true]);

    clock.advance(600_000);
    await relay.collect();
    assert.equal((await call(relay.url, "GET", "/ready")).status, 200);
  });

  it("ends a HEAD request for a stream at once, and adds no metric label for unsupported methods", async () => {
    const { relay } = await world();
    const topic = `0x${"ab".repeat(32)}`;
    const head = await fetch(`${relay.url}/v1/topics/${topic}/events`, { method: "HEAD" });
    assert.deepEqual([head.status, await head.text()], [200, ""]);
    for (const method of ["PATCH", "LOCK", "M-SEARCH"]) {
      assert.equal((await fetch(`${relay.url}/v1/info`, { method })).status, 405);
    }
    assert.doesNotMatch(await (await fetch(`${relay.url}/metrics`)).text(), /PATCH|LOCK|SEARCH/);
    assert.equal(head.headers.get("strict-transport-security"), null);
  });

  it("lets clients detect clock skew, including cross-origin pages", async () => {
    const { relay } = await world();
    const answer = await fetch(`${relay.url}/v1/info`);
    assert.match(answer.headers.get("access-control-expose-headers") ?? "", /\bDate\b/);
    const clock = { now: () => Date.now() - 540_000 };
    const client = createRelayClient({ urls: [relay.url], domain: testDomain, clock });
    await client.status();
    assert.ok(Math.abs((client.clockBehindS?.() ?? 0) - 540) < 60);
  });

  it("disconnects clients that send oversized headers or more than they declared", async () => {
    const { relay } = await world();
    const { port } = new URL(relay.url);
    const raw = async (text: string): Promise<string> => {
      const socket = connect(Number(port), "127.0.0.1");
      let got = "";
      socket.setEncoding("utf8").on("data", (part: string) => {
        got += part;
      });
      socket.on("error", () => {});
      socket.write(text);
      await once(socket, "close");
      return got.split("\r\n")[0] ?? "";
    };
    const close = "Connection: close\r\n\r\n";
    assert.match(await raw(`GET /health HTTP/1.1\r\nHost: x\r\nX-Big: ${"a".repeat(9_000)}\r\n${close}`), / 431 /);
    assert.match(await raw(`GET /health HTTP/1.1\r\nHost: x\r\nHost: y\r\nContent-Length: a\r\n${close}`), / 400 /);
    assert.match(
      await raw(`POST /v1/messages HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\nTransfer-Encoding: chunked\r\n${close}`),
      / 400 /,
    );
    assert.match(await raw(`GET /health HTTP/1.1\r\nHost: x\r\n${close}`), / 200 /, "and goes on serving");
  });

  it("limits connections per address", async () => {
    const { relay } = await world({ connectionsPerSource: 3 });
    const { port } = new URL(relay.url);
    const sockets = Array.from({ length: 5 }, () => connect(Number(port), "127.0.0.1").on("error", () => {}));
    const closed = (): number => sockets.filter((socket) => socket.closed).length;
    for (const socket of sockets) socket.resume();
    await until(() => closed() === 2, { what: "two connections to be cut" });
    for (const socket of sockets) socket.destroy();
  });

  it("limits concurrent uploads", async () => {
    const { relay } = await world({ concurrentUploads: 1 });
    const { cid, bytes } = blocksOf(new Uint8Array(100).fill(5))[0] as { cid: string; bytes: Uint8Array<ArrayBuffer> };
    const slow = httpRequest(`${relay.url}/ipfs/${cid}`, {
      method: "PUT",
      headers: { "content-type": "application/vnd.ipld.raw", "content-length": 100 },
    }).on("error", () => {});
    slow.write(bytes.slice(0, 10));
    const busy = await until(async () => {
      const answer = await putBlock(relay.url, cid, bytes);
      return answer.code === "RELAY_BUSY" ? answer : undefined;
    });
    assert.equal(busy.status, 503);
    slow.destroy();
    await until(async () => (await putBlock(relay.url, cid, bytes)).code === undefined);
  });

  it("keeps upload slots for others while one address sends slowly", async () => {
    const { relay } = await world({ concurrentUploads: 8 }, { trustProxy: 1 });
    const { cid, bytes } = blocksOf(new Uint8Array(100).fill(5))[0] as { cid: string; bytes: Uint8Array<ArrayBuffer> };
    const headers = { "content-type": "application/vnd.ipld.raw", "x-forwarded-for": "198.51.100.7" };
    const slow = Array.from({ length: 8 }, () => {
      const request = httpRequest(`${relay.url}/ipfs/${cid}`, {
        method: "PUT",
        headers: { ...headers, "content-length": 100 },
      });
      request.on("error", () => {}).write(bytes.slice(0, 1));
      return request;
    });
    await until(async () => (await call(relay.url, "PUT", `/ipfs/${cid}`, bytes, headers)).code === "RELAY_BUSY");
    const elsewhere = { ...headers, "x-forwarded-for": "203.0.113.5" };
    assert.equal((await call(relay.url, "PUT", `/ipfs/${cid}`, bytes, elsewhere)).code, undefined);
    for (const request of slow) request.destroy();
  });

  it("evicts the slowest upload for an address without a slot, however many send slowly", async () => {
    const { relay } = await world({ concurrentUploads: 3 }, { trustProxy: 1 });
    const { cid, bytes } = blocksOf(new Uint8Array(600_000).fill(5))[0] as {
      cid: string;
      bytes: Uint8Array<ArrayBuffer>;
    };
    const headersOf = (address: string): Record<string, string> => ({
      "content-type": "application/vnd.ipld.raw",
      "x-forwarded-for": address,
    });
    const begin = (address: string, size: number): { request: ClientRequest; ended: Promise<number | undefined> } => {
      const headers = { ...headersOf(address), "content-length": bytes.length };
      const request = httpRequest(`${relay.url}/ipfs/${cid}`, { method: "PUT", headers });
      const ended = new Promise<number | undefined>((resolve) => {
        request
          .on("response", (response) => resolve(response.resume().statusCode))
          .on("error", () => resolve(undefined));
      });
      request.write(bytes.slice(0, size));
      return { request, ended };
    };
    const slow = ["198.51.100.1", "198.51.100.2"].map((address) => begin(address, 1));
    const fast = begin("198.51.100.3", 500_000);
    const put = (address: string): ReturnType<typeof call> =>
      call(relay.url, "PUT", `/ipfs/${cid}`, bytes, headersOf(address));
    // An address that has a slot can't evict for a second one.
    for (const index of [1, 2, 3]) await until(async () => (await put(`198.51.100.${index}`)).code === "RELAY_BUSY");
    assert.equal((await put("203.0.113.1")).code, undefined);
    assert.equal(await Promise.race(slow.map(({ ended }) => ended)), undefined, "one was cut");
    fast.request.end(bytes.slice(500_000));
    assert.equal(await fast.ended, 200, "the fast one was not");
    for (const { request } of slow) request.destroy();
  });

  it("responds to waiting readers on close, and releases its folder and port", async () => {
    const { relay, options } = await world();
    const waiting = page(relay.url, "?waitMs=20000");
    await until(async () => (await metric(relay.url, 'held{what="streams"}')) === 1);
    await relay.close();
    assert.deepEqual((await waiting).json.messages, []);
    const again = await startRelay(options);
    await assertCode(startRelay(options), "ALREADY_RUNNING");
    const other = await mkdtemp(join(tmpdir(), "quorate-relay-"));
    await assertCode(startRelay({ ...options, dataDir: other, port: Number(new URL(again.url).port) }), "PORT_IN_USE");
    await again.close();
    await rm(other, { recursive: true });
  });

  it("keeps messages, profiles, blocks and sequence numbers across a restart, and removes orphaned files", async () => {
    const { relay, options, dataDir } = await world();
    const envelope = await message();
    const { json } = await post(relay.url, envelope);
    const { cid, bytes } = blocksOf(new Uint8Array(100).fill(6))[0] as { cid: string; bytes: Uint8Array };
    await putBlock(relay.url, cid, bytes);
    const { cursor } = (await page(relay.url)).json;
    await relay.close();
    const orphan = join(dataDir, "blocks", cid.slice(-3, -1), "bafkreiorphan");
    await writeFile(orphan, "x");
    await writeFile(join(dataDir, "blocks", "tmp", "half"), "x");

    const again = await start(options);
    assert.equal((await post(again.url, envelope)).json.seq, json.seq);
    assert.deepEqual((await page(again.url)).json.cursor, cursor);
    assert.equal((await fetch(`${again.url}/ipfs/${cid}?format=raw`)).status, 200);
    await assert.rejects(readFile(orphan));
    assert.deepEqual(await readdir(join(dataDir, "blocks", "tmp")), []);
  });

  it("refuses data that a newer version wrote", async () => {
    for (const change of ["PRAGMA user_version = 5", "INSERT INTO kysely_migration VALUES ('9999', '2099-01-01')"]) {
      const { relay, options, dataDir } = await world();
      await relay.close();
      const file = openDatabase(join(dataDir, "relay.sqlite"));
      file.exec(change);
      file.close();
      await assertCode(startRelay(options), "STATE_NEWER");
    }
  });

  it("lists every invalid setting", async () => {
    const error = await assertCode(
      startRelay({ dataDir: "", markets: [], port: 70_000, limits: { sourceShare: 101 } }),
      "RELAY_CONFIG_INVALID",
    );
    for (const name of ["dataDir", "markets", "port", "limits.sourceShare"])
      assert.ok(error.message.includes(name), name);
    const typo = { dataDir: "x", markets: [testDomain], limits: { mesages: 1 } };
    await assertCode(startRelay(typo as unknown as StartRelayOptions), "RELAY_CONFIG_INVALID");
  });
});
