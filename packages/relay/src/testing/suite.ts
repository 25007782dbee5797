// The tests that every storage must pass. They run on SQLite here, and on PostgreSQL in test/integration/cluster.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import {
  blocksOf,
  cidOf,
  DAG_PB_CODEC,
  type Hex,
  hashRequirements,
  jobIdOf,
  MAX_BLOCK_BYTES,
  requirementsOf,
} from "@quorate/core/internal";
import { buildManifest, buildRequest, testAddress, testDomain, testHash, until } from "@quorate/testkit";
import {
  type Envelope,
  encodeEnvelope,
  encodePresence,
  encodeProfile,
  encodeTerms,
  MAX_MESSAGE_BYTES,
  MAX_PAGE_BYTES,
  MAX_PROFILE_LIFETIME_S,
  MAX_WAIT_MS,
  REQUESTS_TOPIC,
  signEnvelope,
  signPresence,
  signProfile,
  signTerms,
} from "@quorate/wire/internal";
import type { PrivateKeyAccount } from "viem/accounts";
import { testLinks } from "./link-suite.ts";
import { testTrust } from "./trust-suite.ts";
import {
  type Answer,
  call,
  events,
  key,
  message,
  metric,
  nowS,
  page,
  post,
  putBlock,
  topic,
  useWorlds,
} from "./world.ts";

const otherMarket = { chainId: 1, market: testAddress(0x11) };
let nonce = 0;

/** Where a relay under test keeps its data. */
export type TestStorage = {
  /** Sets up a new data folder. */
  prepare?(dataDir: string): Promise<unknown>;
  /** Whether a block's bytes are stored. */
  hasBlock(dataDir: string, cid: string): Promise<boolean>;
};

/** Defines the tests. Call it in a suite. */
export function testStorage(storage: TestStorage): void {
  const { world, start } = useWorlds(storage.prepare);

  describe("messages", () => {
    it("are stored once, numbered in order, and read after a cursor", async () => {
      const base = (await world()).relay.url;
      const [a, b] = [await message(), await message()];
      const first = await post(base, a);
      assert.equal(first.status, 201);
      const again = await post(base, a);
      assert.deepEqual([again.status, again.json.seq, again.json.duplicate], [200, first.json.seq, true]);
      const second = await post(base, b);
      assert.ok(Number(second.json.seq) > Number(first.json.seq));

      const all = await page(base);
      const { messages, cursor, more } = all.json as { messages: unknown[]; cursor: string; more: boolean };
      assert.deepEqual(messages, [
        { seq: first.json.seq, message: encodeEnvelope(a) },
        { seq: second.json.seq, message: encodeEnvelope(b) },
      ]);
      assert.equal(more, false);
      assert.deepEqual((await page(base, `?after=${cursor}`)).json, { messages: [], cursor, more: false });
      const stranger = await page(base, "?after=ffff-1");
      assert.equal((stranger.json.messages as unknown[]).length, 2, "a cursor of another database reads everything");
      const ahead = await page(base, `?after=${cursor.split("-")[0]}-999999`);
      assert.equal((ahead.json.messages as unknown[]).length, 2, "a number that was never given out reads everything");
      assert.deepEqual((await page(base, "", testHash(1))).json.messages, [], "topics are apart");
    });

    it("are deduplicated regardless of signature encoding", async () => {
      const base = (await world()).relay.url;
      const envelope = await message();
      const first = await post(base, envelope);
      const v = envelope.signature.slice(-2) === "1b" ? "00" : "01";
      const respelled = { ...envelope, signature: `${envelope.signature.slice(0, -2)}${v}` as Hex };
      const again = await post(base, respelled);
      assert.deepEqual([again.status, again.json.seq], [200, first.json.seq]);
    });

    it("wake a long poll, which otherwise ends after its timeout", async () => {
      const base = (await world()).relay.url;
      const of = testHash(0x71);
      const cursor = (await page(base, "", of)).json.cursor;
      const waiting = page(base, `?after=${cursor}&waitMs=${MAX_WAIT_MS}`, of);
      await until(async () => (await metric(base, 'held{what="streams"}')) === 1);
      const envelope = await message({ topic: of });
      await post(base, envelope);
      const { messages } = (await waiting).json as { messages: { message: unknown }[] };
      assert.deepEqual(messages[0]?.message, encodeEnvelope(envelope));
      const startedAt = performance.now();
      assert.deepEqual((await page(base, "?waitMs=150", testHash(0x72))).json.messages, []);
      assert.ok(performance.now() - startedAt >= 140);
    });

    it("stream as server-sent events that resume from the last ID", async () => {
      const base = (await world()).relay.url;
      const of = testHash(0x73);
      const [a, b] = [await message({ topic: of }), await message({ topic: of })];
      await post(base, a);
      const first = await events(base, of, 1);
      assert.deepEqual(first[0]?.message, encodeEnvelope(a));
      const later = events(base, of, 1, { "last-event-id": first[0]?.id as string });
      await post(base, b);
      assert.deepEqual((await later)[0]?.message, encodeEnvelope(b));
    });

    it("are rejected if anything about them is invalid", async () => {
      const base = (await world()).relay.url;
      const good = await message();
      const json = encodeEnvelope(good);
      const cases: Record<string, [unknown, number, string]> = {
        "forged body": [{ ...json, body: { reason: "other" } }, 403, "BAD_SIGNATURE"],
        "forged sender": [{ ...json, sender: testAddress(1) }, 403, "BAD_SIGNATURE"],
        "forged topic": [{ ...json, topic: testHash(2) }, 403, "BAD_SIGNATURE"],
        "other market": [
          encodeEnvelope(
            await signEnvelope(
              { kind: "redelivery", topic, body: { reason: "x" }, createdAt: nowS, expiry: nowS + 9 },
              key(0),
              otherMarket,
            ),
          ),
          403,
          "BAD_SIGNATURE",
        ],
        expired: [encodeEnvelope(await message({ createdAt: nowS - 9, expiry: nowS })), 400, "MESSAGE_EXPIRED"],
        early: [
          encodeEnvelope(await message({ createdAt: nowS + 900, expiry: nowS + 999 })),
          400,
          "MESSAGE_FROM_FUTURE",
        ],
        "too long a life": [encodeEnvelope(await message({ expiry: nowS + 46 * 86_400 })), 400, "LIFETIME_TOO_LONG"],
        "unknown kind": [{ ...json, kind: "gossip" }, 400, "INVALID_MESSAGE"],
        "prototype key": [`${JSON.stringify(json).slice(0, -1)},"__proto__":{"x":1}}`, 400, "INVALID_MESSAGE"],
        "deep nesting": ["[".repeat(15_000) + "]".repeat(15_000), 400, "INVALID_MESSAGE"],
        "broken JSON": ['{"kind":', 400, "MALFORMED_JSON"],
        "invalid UTF-8": [
          Buffer.concat([Buffer.from('{"kind":"'), Buffer.from([0xff, 0xfe]), Buffer.from('"}')]),
          400,
          "MALFORMED_JSON",
        ],
        nothing: ["", 400, "MALFORMED_JSON"],
        "huge body": [" ".repeat(MAX_MESSAGE_BYTES + 1), 413, "PAYLOAD_TOO_LARGE"],
      };
      for (const [what, [body, status, code]] of Object.entries(cases)) {
        const answer = await call(base, "POST", "/v1/messages", body);
        assert.deepEqual([answer.status, answer.code], [status, code], what);
      }
      for (const [what, headers, status, code] of [
        ["form", { "content-type": "application/x-www-form-urlencoded" }, 415, "UNSUPPORTED_MEDIA_TYPE"],
        ["text", { "content-type": "text/plain" }, 415, "UNSUPPORTED_MEDIA_TYPE"],
        ["compressed", { "content-encoding": "gzip" }, 415, "UNSUPPORTED_MEDIA_TYPE"],
      ] as const) {
        const answer = await call(base, "POST", "/v1/messages", json, headers);
        assert.deepEqual([answer.status, answer.code], [status, code], what);
      }
      assert.equal((await post(base, good)).status, 201, "the genuine message still goes in");
    });

    it("can only be read with valid queries", async () => {
      const base = (await world()).relay.url;
      for (const [path, code] of [
        ["/v1/topics/0x12/messages", "INVALID_TOPIC"],
        [`/v1/topics/${topic.toUpperCase()}/messages`, "INVALID_TOPIC"],
        ["/v1/topics/..%2F..%2Fetc/messages", "INVALID_TOPIC"],
        [`/v1/topics/${topic}/messages?after=1`, "INVALID_QUERY"],
        [`/v1/topics/${topic}/messages?after=a-1&after=a-2`, "INVALID_QUERY"],
        [`/v1/topics/${topic}/messages?waitMs=-1`, "INVALID_QUERY"],
        [`/v1/topics/${topic}/messages?waitMs=${MAX_WAIT_MS + 1}`, "INVALID_QUERY"],
        [`/v1/topics/${topic}/messages?waitMs=1e3`, "INVALID_QUERY"],
        ["/v1/topics/%E0%A4%A/messages", "MALFORMED_URL"],
        ["/v1/profiles/0x1", "INVALID_QUERY"],
      ] as const) {
        const answer = await call(base, "GET", path);
        assert.deepEqual([answer.status, answer.code], [400, code], path);
      }
      const wrong = await call(base, "DELETE", "/v1/messages");
      assert.deepEqual([wrong.status, wrong.code, wrong.headers.get("allow")], [405, "METHOD_NOT_ALLOWED", "POST"]);
      const nowhere = await call(base, "GET", "/v1/../admin");
      assert.deepEqual([nowhere.status, nowhere.code], [404, "NOT_FOUND"]);
    });

    it("disappear when they expire, before and after garbage collection", async () => {
      const { relay, clock } = await world();
      const [short, long] = [await message({ expiry: nowS + 10 }), await message({ expiry: nowS + 600 })];
      for (const envelope of [short, long]) await post(relay.url, envelope);
      clock.advance(10_000);
      assert.equal(((await page(relay.url)).json.messages as unknown[]).length, 1);
      assert.deepEqual(await relay.collect(), { messages: 1, blocks: 0, profiles: 0 });
      assert.deepEqual(await relay.collect(), { messages: 0, blocks: 0, profiles: 0 });
      assert.equal(await metric(relay.url, 'held{what="messages"}'), 1);
    });

    it("are paginated by size too", async () => {
      const { relay } = await world({ perSenderAndTopic: 100, sourceShare: 100 });
      for (let index = 0; index < 60; index++) {
        const body = { sealed: `${index}`.padStart(12_000, "A") };
        const draft = { kind: "offer" as const, topic, body, createdAt: nowS, expiry: nowS + 60 };
        assert.equal((await post(relay.url, await signEnvelope(draft, key(1), testDomain))).code, undefined);
      }
      const first = (await page(relay.url)).json as { messages: { message: unknown }[]; cursor: string; more: boolean };
      const size = JSON.stringify(first.messages[0]?.message).length;
      assert.deepEqual([first.messages.length, first.more], [Math.ceil(MAX_PAGE_BYTES / size), true]);
      const rest = (await page(relay.url, `?after=${first.cursor}`)).json as typeof first;
      assert.deepEqual([first.messages.length + rest.messages.length, rest.more], [60, false]);
    });

    it("are stored once when they arrive together", async () => {
      const { relay } = await world();
      const envelope = await message();
      const answers = await Promise.all(Array.from({ length: 8 }, () => post(relay.url, envelope)));
      assert.deepEqual(answers.map(({ status }) => status).sort(), [...Array(7).fill(200), 201]);
      assert.equal(new Set(answers.map(({ json }) => json.seq)).size, 1);
    });

    it("never reuse a number, so cursors outlive them and a restart", async () => {
      const { relay, clock, options } = await world();
      await post(relay.url, await message({ expiry: nowS + 1 }));
      const { cursor } = (await page(relay.url)).json;
      clock.advance(1_000);
      assert.equal((await relay.collect()).messages, 1);
      await relay.close();
      const { url } = await start(options);
      assert.equal((await page(url, `?after=${cursor}`)).json.cursor, cursor);
      await post(url, await message());
      assert.equal(((await page(url, `?after=${cursor}`)).json.messages as unknown[]).length, 1);
    });

    it("are paginated", async () => {
      const { relay } = await world({ perSenderAndTopic: 1_000, othersPerTopic: 1_000 });
      const all = await Promise.all(Array.from({ length: 230 }, () => message()));
      await Promise.all(all.map((envelope) => post(relay.url, envelope)));
      const first = (await page(relay.url)).json as { messages: { seq: number }[]; cursor: string; more: boolean };
      assert.deepEqual([first.messages.length, first.more], [200, true]);
      const rest = (await page(relay.url, `?after=${first.cursor}`)).json as typeof first;
      assert.deepEqual([rest.messages.length, rest.more], [30, false]);
      const seqs = [...first.messages, ...rest.messages].map(({ seq }) => seq);
      assert.deepEqual(
        seqs,
        [...new Set(seqs)].sort((a, b) => a - b),
      );
    });
  });

  describe("quotas", () => {
    it("stop a flooding sender without affecting others", async () => {
      const { relay } = await world({ perSenderAndTopic: 3, othersPerTopic: 100, messagesPerSender: 5 });
      const statuses = async (count: number, of: Hex, signer: PrivateKeyAccount): Promise<string[]> => {
        const got: string[] = [];
        for (let index = 0; index < count; index++) {
          const { status, code } = await post(relay.url, await message({ topic: of }, signer));
          got.push(code ?? String(status));
        }
        return got;
      };
      assert.deepEqual(await statuses(4, topic, key(1)), ["201", "201", "201", "SENDER_QUOTA_EXCEEDED"]);
      assert.deepEqual(
        await statuses(3, testHash(2), key(1)),
        ["201", "201", "SENDER_QUOTA_EXCEEDED"],
        "over all topics",
      );
      assert.deepEqual(await statuses(1, topic, key(2)), ["201"]);
    });

    it("limit one address with many keys to its share of a topic, without evictions", async () => {
      const { relay } = await world({ othersPerTopic: 12, sourceShare: 25 }, { trustProxy: 1 });
      const from = async (ip: string, signer: PrivateKeyAccount): Promise<string> => {
        const body = encodeEnvelope(await message({}, signer));
        const { status, code } = await call(relay.url, "POST", "/v1/messages", body, { "x-forwarded-for": ip });
        return code ?? String(status);
      };
      assert.equal(await from("192.0.2.9", key(0)), "201", "an honest message is there first");
      const flood: string[] = [];
      // A port that a proxy appends doesn't make it a different address.
      for (let index = 1; index <= 5; index++) flood.push(await from(`198.51.100.7:${4_000 + index}`, key(index)));
      assert.deepEqual(flood, ["201", "201", ...Array(3).fill("SOURCE_QUOTA_EXCEEDED")]);
      assert.equal(await from("2001:db8:1:100::1", key(6)), "201");
      assert.equal(await from("2001:db8:1:fff::2", key(7)), "SOURCE_QUOTA_EXCEEDED", "a site is one source");
      assert.equal(await from("2001:db8:2:100::1", key(8)), "201", "whoever has nothing here gets in");
      const held = (await page(relay.url)).json.messages as { message: { sender: string } }[];
      assert.equal(held[0]?.message.sender, key(0).address.toLowerCase(), "the honest message was not put out");
    });

    it("limit the whole relay, and free up as messages expire", async () => {
      const { relay, clock } = await world({ messages: 2, sourceShare: 100 });
      const send = async (changes: object): Promise<string> => {
        const { code } = await post(relay.url, await message({ topic: testHash(++nonce), ...changes }));
        return code ?? "ok";
      };
      assert.deepEqual([await send({ expiry: nowS + 5 }), await send({}), await send({})], ["ok", "ok", "RELAY_FULL"]);
      clock.advance(6_000);
      // Expired messages take no room, even before garbage collection.
      assert.equal(await send({}), "ok");
    });

    it("rate-limit each address, and say when to retry", async () => {
      const { relay } = await world({ writesPerMinute: 2, readsPerMinute: 50 });
      const envelopes = [await message(), await message(), await message()];
      const answers: Answer[] = [];
      for (const envelope of envelopes) answers.push(await post(relay.url, envelope));
      assert.deepEqual(
        answers.map(({ code }) => code ?? "ok"),
        ["ok", "ok", "RATE_LIMITED"],
      );
      assert.ok(Number(answers[2]?.headers.get("retry-after")) > 0);
      assert.equal((await page(relay.url)).status, 200, "reads have a budget of their own");
    });

    it("limit waiting readers, and release their slots when they leave", async () => {
      const { relay } = await world({ streamsPerSource: 2 });
      const leave = new AbortController();
      const pending = [1, 2].map(() =>
        fetch(`${relay.url}/v1/topics/${topic}/messages?waitMs=20000`, { signal: leave.signal }).catch(() => undefined),
      );
      await until(async () => (await metric(relay.url, 'held{what="streams"}')) === 2);
      const third = await page(relay.url, "?waitMs=1000");
      assert.deepEqual([third.status, third.code], [429, "TOO_MANY_STREAMS"]);
      assert.equal((await page(relay.url)).status, 200, "reading without a wait is always possible");
      leave.abort();
      await Promise.all(pending);
      await until(async () => (await metric(relay.url, 'held{what="streams"}')) === 0);
    });

    const requestOf = async (signer: PrivateKeyAccount): Promise<Envelope<"request">> => {
      const requirements = requirementsOf(buildManifest());
      const request = buildRequest({
        requester: signer.address,
        requirementsHash: hashRequirements(requirements),
        nonce: BigInt(nonce++),
      });
      const body = { request, requirements, ...testDomain };
      const draft = { kind: "request" as const, topic: REQUESTS_TOPIC, body, createdAt: nowS, expiry: nowS + 60 };
      return signEnvelope(draft, signer, testDomain);
    };

    it("reserve room in a full topic for the requester, offering providers and providers with a profile", async () => {
      const { relay, clock, options } = await world({ othersPerTopic: 2, offersPerTopic: 2, sourceShare: 100 });
      const [requester, provider, agent] = [key(20), key(21), key(22)];
      const request = await requestOf(requester);
      const job = jobIdOf(request.body.request, testDomain);
      const send = async (envelope: Envelope, to = relay.url): Promise<string> =>
        (await post(to, envelope)).code ?? "ok";
      const offerOf = (signer: PrivateKeyAccount): Promise<Envelope> =>
        signEnvelope(
          { kind: "offer", topic: job, body: { sealed: "AAAA" }, createdAt: nowS, expiry: nowS + 600 },
          signer,
          testDomain,
        );
      const speak = (signer: PrivateKeyAccount): Promise<Envelope> => message({ topic: job }, signer);
      assert.equal(await send(request), "ok");
      for (const n of [1, 2]) {
        assert.deepEqual([await send(await offerOf(key(n))), await send(await speak(key(n + 2)))], ["ok", "ok"]);
      }
      assert.equal(await send(await offerOf(agent)), "TOPIC_FULL");
      const profile = await signProfile(
        {
          body: { name: "Quorum Labs", agents: [agent.address], engines: [], endpoints: [] },
          createdAt: nowS,
          expiry: nowS + 900,
        },
        provider,
        testDomain,
      );
      await call(relay.url, "PUT", `/v1/profiles/${provider.address}`, encodeProfile(profile));
      assert.equal(await send(await offerOf(agent)), "ok");

      // The request ends long before the job does.
      clock.advance(61_000);
      assert.equal((await relay.collect()).messages, 1);
      await relay.close();
      const again = await start(options);
      assert.equal(await send(await speak(key(5)), again.url), "TOPIC_FULL");
      for (const who of [agent, requester]) {
        assert.deepEqual(
          [await send(await speak(who), again.url), await send(await speak(who), again.url)],
          ["ok", "ok"],
        );
      }
    });

    it("limit how much one address reads", async () => {
      const { relay } = await world({ readBytesPerMinute: 1_000 });
      await post(relay.url, await message({ body: { reason: "x".repeat(280) } }));
      const codes: (string | undefined)[] = [];
      for (let n = 0; n < 3; n++) codes.push((await page(relay.url)).code);
      assert.deepEqual(codes, [undefined, undefined, "RATE_LIMITED"]);
    });

    it("keep the market's requests in their own topic", async () => {
      const { relay } = await world({ requests: 4, sourceShare: 100, requestsPerSender: 1 });
      const send = async (signer: PrivateKeyAccount): Promise<string> =>
        (await post(relay.url, await requestOf(signer))).code ?? "ok";
      assert.deepEqual(
        [await send(key(1)), await send(key(1)), await send(key(2))],
        ["ok", "SENDER_QUOTA_EXCEEDED", "ok"],
      );
    });
  });

  testTrust(world);
  testLinks({ world, start });

  describe("blocks", () => {
    const bytes = new Uint8Array(5_000).map((_, index) => index % 251);
    const { cid } = blocksOf(bytes)[0] as { cid: string };

    it("are uploaded by CID and served as by an IPFS gateway", async () => {
      const base = (await world()).relay.url;
      assert.equal((await putBlock(base, cid, bytes)).status, 201);
      assert.equal((await putBlock(base, cid, bytes)).status, 200);
      const response = await fetch(`${base}/ipfs/${cid}?format=raw`);
      assert.deepEqual(new Uint8Array(await response.arrayBuffer()), bytes);
      for (const [name, value] of Object.entries({
        "content-type": "application/vnd.ipld.raw",
        "content-length": "5000",
        "content-disposition": `attachment; filename="${cid}.bin"`,
        "cache-control": "public, max-age=29030400, immutable",
        etag: `"${cid}.raw"`,
        "x-ipfs-path": `/ipfs/${cid}`,
        "x-content-type-options": "nosniff",
        "access-control-allow-origin": "*",
      })) {
        assert.equal(response.headers.get(name), value, name);
      }
      const accept = await fetch(`${base}/ipfs/${cid}`, { headers: { accept: "application/vnd.ipld.raw" } });
      assert.equal((await accept.arrayBuffer()).byteLength, 5_000);
      const head = await fetch(`${base}/ipfs/${cid}?format=raw`, { method: "HEAD" });
      assert.deepEqual([head.status, head.headers.get("content-length"), await head.text()], [200, "5000", ""]);
      const cached = await fetch(`${base}/ipfs/${cid}?format=raw`, { headers: { "if-none-match": `W/"${cid}.raw"` } });
      assert.deepEqual([cached.status, await cached.text()], [304, ""]);
      const named = await fetch(`${base}/ipfs/${cid}?format=raw&filename=${encodeURIComponent('März "a".bin')}`);
      await named.arrayBuffer();
      assert.equal(
        named.headers.get("content-disposition"),
        `attachment; filename="M_rz _a_.bin"; filename*=UTF-8''M%C3%A4rz%20%22a%22.bin`,
      );
      assert.equal(named.headers.get("content-type"), "application/vnd.ipld.raw");
      assert.equal((await fetch(`${base}/ipfs/bafkqaaa?format=raw`)).status, 200, "the probe of IPFS clients");
    });

    it("are accepted in every allowed form: dag-pb, empty and maximum size", async () => {
      const base = (await world()).relay.url;
      const root = cidOf(DAG_PB_CODEC, bytes).toString();
      assert.equal((await putBlock(base, root, bytes, "application/octet-stream")).status, 201);
      const empty = blocksOf(new Uint8Array())[0] as { cid: string };
      assert.equal((await putBlock(base, empty.cid, new Uint8Array())).status, 201);
      assert.equal((await (await fetch(`${base}/ipfs/${empty.cid}?format=raw`)).arrayBuffer()).byteLength, 0);
      const largest = blocksOf(new Uint8Array(MAX_BLOCK_BYTES).fill(3))[0] as { cid: string; bytes: Uint8Array };
      assert.equal((await putBlock(base, largest.cid, largest.bytes)).status, 201);
    });

    it("are rejected if they're too large, don't match, or have an unsupported CID", async () => {
      const base = (await world()).relay.url;
      const large = new Uint8Array(MAX_BLOCK_BYTES + 1);
      for (const [what, path, body, type, status, code] of [
        ["too large", cid, large, undefined, 413, "PAYLOAD_TOO_LARGE"],
        ["other bytes", cid, bytes.slice(1), undefined, 400, "BLOCK_MISMATCH"],
        ["JSON", cid, bytes, "application/json", 415, "UNSUPPORTED_MEDIA_TYPE"],
        ["CIDv0", "QmbWqxBEKC3P8tqsKc98xmWNzrzDtRLMiMPL8wBuTGsMnR", bytes, undefined, 400, "INVALID_CID"],
        ["upper case", cid.toUpperCase(), bytes, undefined, 400, "INVALID_CID"],
        ["traversal", "..%2F..%2Fetc%2Fpasswd", bytes, undefined, 400, "INVALID_CID"],
        ["NUL", `${cid.slice(0, -1)}%00`, bytes, undefined, 400, "INVALID_CID"],
        ["padding bits", `${cid.slice(0, -1)}b`, bytes, undefined, 400, "INVALID_CID"],
      ] as const) {
        const answer = await putBlock(base, path, body, type);
        assert.deepEqual([answer.status, answer.code], [status, code], what);
      }
      for (const [query, headers, status, code] of [
        [`${cid}`, {}, 406, "NOT_ACCEPTABLE"],
        [`${cid}?format=car`, { accept: "application/vnd.ipld.raw" }, 406, "NOT_ACCEPTABLE"],
        ["..%2fetc?format=raw", {}, 400, "INVALID_CID"],
        [`${cidOf(DAG_PB_CODEC, bytes.slice(2))}?format=raw`, {}, 404, "BLOCK_NOT_FOUND"],
        [
          `${cidOf(DAG_PB_CODEC, bytes.slice(2))}?format=raw`,
          { "cache-control": "only-if-cached" },
          412,
          "BLOCK_NOT_CACHED",
        ],
      ] as const) {
        const answer = await call(base, "GET", `/ipfs/${query}`, undefined, headers);
        assert.deepEqual([answer.status, answer.code], [status, code], query);
      }
    });

    it("stay within quotas of the relay and of each address", async () => {
      const { relay } = await world({ blockBytes: 20_000, sourceShare: 60 });
      const blocks = [1, 2].map(
        (fill) => blocksOf(new Uint8Array(4_000).fill(fill))[0] as { cid: string; bytes: Uint8Array },
      );
      const results = await Promise.all(blocks.map((block) => putBlock(relay.url, block.cid, block.bytes)));
      assert.deepEqual(
        results.map(({ code }) => code ?? "ok").sort(),
        ["SOURCE_QUOTA_EXCEEDED", "ok"],
        "also when they race",
      );
    });

    it("expire on time, and live longer after another upload", async () => {
      const { relay, clock, dataDir } = await world({ blockLifetimeS: 100 });
      const get = async (): Promise<number> => (await fetch(`${relay.url}/ipfs/${cid}?format=raw`)).status;
      const state = async (): Promise<unknown> => (await fetch(`${relay.url}/v1/blocks/${cid}`)).json();
      await putBlock(relay.url, cid, bytes);
      assert.deepEqual(await state(), { size: bytes.length, expiry: nowS + 100 });
      clock.advance(99_000);
      assert.equal((await relay.collect()).blocks, 0);
      await putBlock(relay.url, cid, bytes);
      assert.deepEqual(await state(), { size: bytes.length, expiry: nowS + 199 });
      clock.advance(99_000);
      assert.equal(await get(), 200);
      clock.advance(1_000);
      assert.equal(await get(), 404);
      assert.equal((await relay.collect()).blocks, 1);
      assert.equal(await storage.hasBlock(dataDir, cid), false);
      assert.equal(await metric(relay.url, 'held{what="blockBytes"}'), 0);
    });
  });

  describe("profiles", () => {
    const terms = {
      tokens: {},
      leastCalloutBps: 0,
      engines: [],
      windows: {
        leastCommitSeconds: 1,
        longestCommitSeconds: 9,
        leastRevealSeconds: 1,
        longestRevealSeconds: 9,
        longestLockSeconds: 99,
      },
      limits: { fuel: 1, memoryBytes: 1, outputBytes: 1, wallTimeMs: 1, packageBytes: 1 },
    };
    const body = { name: "Quorum Labs", agents: [key(1).address], engines: [], endpoints: [] };
    const sign = (createdAt: number, changes = {}) =>
      signProfile({ body: { ...body, ...changes }, createdAt, expiry: nowS + 900 }, key(0), testDomain);
    const path = `/v1/profiles/${key(0).address}`;

    it("are only replaced by newer ones, and include an agent's latest heartbeat", async () => {
      const { relay, clock } = await world();
      const put = async (profile: object, to = path): Promise<string> => {
        const { status, code } = await call(relay.url, "PUT", to, profile);
        return code ?? String(status);
      };
      const [older, newer] = [
        encodeProfile(await sign(nowS - 9)),
        encodeProfile(await sign(nowS - 5, { name: "New" })),
      ];
      assert.deepEqual([await put(newer), await put(newer), await put(older)], ["201", "200", "OUTDATED"]);
      assert.equal(await put({ ...newer, createdAt: nowS - 1 }), "BAD_SIGNATURE");
      assert.equal(await put(newer, `/v1/profiles/${key(3).address}`), "INVALID_PROFILE");

      const draft = { provider: key(0).address, createdAt: nowS - 4, expiry: nowS + 60 };
      const presence = encodePresence(await signPresence(draft, key(1), testDomain));
      assert.equal(await put(presence, `${path}/presence`), "200");
      const forged = encodePresence(await signPresence(draft, key(2), testDomain));
      assert.equal(await put(forged, `${path}/presence`), "BAD_SIGNATURE");
      const earlier = encodePresence(await signPresence({ ...draft, createdAt: nowS - 50 }, key(1), testDomain));
      assert.equal(await put(earlier, `${path}/presence`), "OUTDATED");
      assert.deepEqual((await call(relay.url, "GET", path)).json, { profile: newer, presence });
      assert.deepEqual((await call(relay.url, "GET", "/v1/profiles")).json, {
        profiles: [{ profile: newer, presence }],
      });

      const dismissed = encodeProfile(await sign(nowS - 1, { agents: [] }));
      assert.equal(await put(dismissed), "201");
      assert.deepEqual((await call(relay.url, "GET", path)).json, { profile: dismissed });
      clock.advance(900_000);
      assert.equal((await call(relay.url, "GET", path)).code, "PROFILE_NOT_FOUND");
      assert.equal(await put(presence, `${path}/presence`), "MESSAGE_EXPIRED");
    });

    it("include an agent's latest terms, which are listed while valid", async () => {
      const { relay, clock } = await world();
      const put = async (statement: object, of = path): Promise<string> => {
        const { status, code } = await call(relay.url, "PUT", `${of}/terms`, statement);
        return code ?? String(status);
      };
      const termsAt = async (createdAt: number, signer = key(1)): Promise<Record<string, unknown>> => {
        const draft = { provider: key(0).address, terms, createdAt, expiry: nowS + 600 };
        return encodeTerms(await signTerms(draft, signer, testDomain));
      };
      const listed = async (): Promise<unknown> => (await call(relay.url, "GET", "/v1/terms")).json.terms;
      const [older, newer] = [await termsAt(nowS - 9), await termsAt(nowS - 5)];
      assert.equal(await put(newer), "PROFILE_NOT_FOUND");
      await call(relay.url, "PUT", path, encodeProfile(await sign(nowS - 9)));
      assert.deepEqual([await put(newer), await put(newer), await put(older)], ["200", "200", "OUTDATED"]);
      assert.equal(await put(await termsAt(nowS, key(2))), "BAD_SIGNATURE");
      assert.equal(await put({ ...newer, body: { text: "\ud800" } }), "BAD_SIGNATURE");
      assert.equal(await put({ ...newer, body: { text: "x".repeat(20_000) } }), "PAYLOAD_TOO_LARGE");
      assert.equal(await put({ ...newer, expiry: nowS + 9_999 }), "LIFETIME_TOO_LONG");
      assert.deepEqual(await listed(), [newer]);

      clock.advance(601_000);
      assert.deepEqual(await listed(), []);
      clock.advance(-601_000);
      await call(relay.url, "PUT", path, encodeProfile(await sign(nowS - 1, { agents: [] })));
      assert.deepEqual(await listed(), [], "a dismissed agent does not speak");
    });

    it("can't be replaced by older, longer-lived ones after expiring", async () => {
      const { relay, clock } = await world();
      const put = async (createdAt: number, lifeS: number): Promise<string> => {
        const draft = { body, createdAt, expiry: createdAt + lifeS };
        const { status, code } = await call(
          relay.url,
          "PUT",
          path,
          encodeProfile(await signProfile(draft, key(0), testDomain)),
        );
        return code ?? String(status);
      };
      assert.equal(await put(nowS, 60), "201");
      clock.advance(61_000);
      assert.equal((await relay.collect()).profiles, 0);
      assert.equal(await put(nowS - 1, MAX_PROFILE_LIFETIME_S), "OUTDATED");
      clock.advance(MAX_PROFILE_LIFETIME_S * 1_000);
      assert.equal((await relay.collect()).profiles, 1, "by now every older one has ended too");
    });

    it("stay within the relay's quota, even when they arrive together", async () => {
      const { relay } = await world({ profiles: 3, sourceShare: 100 }, { trustProxy: 1 });
      const draft = { body, createdAt: nowS, expiry: nowS + 900 };
      const profiles = await Promise.all([1, 2, 3, 4, 5, 6].map((index) => signProfile(draft, key(index), testDomain)));
      const answers = await Promise.all(
        profiles.map((profile, index) =>
          call(relay.url, "PUT", `/v1/profiles/${profile.provider}`, encodeProfile(profile), {
            "x-forwarded-for": `192.0.2.${index}`,
          }),
        ),
      );
      const codes = answers.map(({ code }) => code ?? "ok").sort();
      assert.deepEqual(codes, [...Array(3).fill("RELAY_FULL"), ...Array(3).fill("ok")]);
    });

    it("are paginated by provider", async () => {
      const { relay } = await world({ sourceShare: 100 });
      const providers: string[] = [];
      for (let index = 0; index < 53; index++) {
        const profile = await signProfile({ body, createdAt: nowS, expiry: nowS + 900 }, key(100 + index), testDomain);
        await call(relay.url, "PUT", `/v1/profiles/${profile.provider}`, encodeProfile(profile));
        providers.push(profile.provider.toLowerCase());
      }
      const first = (await call(relay.url, "GET", "/v1/profiles")).json as {
        profiles: { profile: { provider: string } }[];
        next: string;
      };
      const rest = (await call(relay.url, "GET", `/v1/profiles?after=${first.next}`)).json as typeof first;
      assert.equal(first.profiles.length, 50);
      assert.equal("next" in rest, false);
      assert.deepEqual(
        [...first.profiles, ...rest.profiles].map(({ profile }) => profile.provider),
        providers.sort(),
      );
    });
  });
}
