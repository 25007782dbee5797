import assert from "node:assert/strict";
import { request as httpRequest } from "node:http";
import { after, describe, it } from "node:test";
import { FatalError, silentLogger } from "@quorate/core/internal";
import { assertCode, recordingLogger, testAddress, testHash } from "@quorate/testkit";
import {
  createDomainClient,
  domainError,
  domainRoutes,
  encodeProfile,
  MAX_DOMAIN_BODY_BYTES,
  signProfile,
} from "@quorate/wire/internal";
import { asker, World } from "../../testing/world.ts";
import { type DomainLimits, defaultDomainLimits } from "../config.ts";
import { createDomainApp, type HttpPorts, listen } from "./http.ts";

const servers: Awaited<ReturnType<typeof listen>>[] = [];
after(async () => {
  for (const server of servers) await server.close();
});

async function serve(
  ports: Partial<HttpPorts>,
  { limits = {}, refusalMs = 0 }: { limits?: Partial<DomainLimits>; refusalMs?: number } = {},
): Promise<string> {
  const config = {
    trustProxy: 0,
    refusalMs,
    listen: { host: "127.0.0.1", port: 0 },
    limits: { ...defaultDomainLimits, writesPerMinute: 10_000, ...limits },
  };
  const unused = (): never => {
    throw new Error("not used");
  };
  const app = createDomainApp({
    config,
    info: unused,
    key: unused,
    expireKey: unused,
    question: unused,
    subject: unused,
    logger: silentLogger,
    ...ports,
  });
  const server = await listen(app, config);
  servers.push(server);
  return server.url;
}

type Raw = { readonly status: number; readonly body: string; readonly headers: Headers };
async function post(url: string, body: string | Uint8Array<ArrayBuffer>, type = "application/json"): Promise<Raw> {
  const response = await fetch(url, { method: "POST", body, headers: { "content-type": type } });
  return { status: response.status, body: await response.text(), headers: response.headers };
}

const keyRequest = JSON.stringify({ dataset: testHash(1), asker: testAddress(1) });
const getErrorCode = ({ body }: Raw): string => (JSON.parse(body) as { error: { code: string } }).error.code;

describe("a data provider's HTTP API", () => {
  it("handles a whole question from the client library", async () => {
    const profile = await signProfile(
      { body: { name: "Tidewater", agents: [], engines: [], endpoints: [] }, createdAt: 1, expiry: 2 },
      asker,
      { chainId: 31_337, market: testAddress(2) },
    );
    using world = await World.start({ config: { profile: encodeProfile(profile) } });
    const { domain } = world;
    const url = await serve({
      info: () => domain.info(),
      key: (request, source) => domain.key(request, source),
      question: (message) => domain.question(message),
      subject: (action, message) => domain.subject(action, message),
    });
    const client = createDomainClient({ url });
    const info = await client.info();
    assert.equal(info.datasets[0]?.dataset, world.dataset);
    assert.equal(info.datasets[0]?.offers[0]?.price, 1_000n);
    assert.deepEqual(info.profile, profile);
    // Subjects use the provider's clock, including on cross-origin pages.
    assert.ok(Math.abs((client.time() ?? 0) - Date.now() / 1_000) < 60);
    const { headers } = await fetch(url + domainRoutes.getInfo.path);
    assert.match(headers.get("access-control-expose-headers") ?? "", /\bDate\b/);
    const { key } = await client.questionKey({ dataset: world.dataset, asker: asker.address });
    assert.equal(key.asker, asker.address);
    const { message, query } = await world.prepare();
    const { quote } = await client.question(message);
    assert.equal(quote.query, query);
    await assertCode(client.questionKey({ dataset: testHash(9), asker: asker.address }), "UNKNOWN_DATASET");
  });

  it("refuses with identical status, headers and body, whatever the reason", async () => {
    using world = await World.start();
    const { domain } = world;
    const url = await serve({
      question: (message) => domain.question(message),
      subject: (action, message) => domain.subject(action, message),
    });
    const messages = await Promise.all([
      world.prepare({ person: 5n }).then(({ message }) => message),
      world.prepare({ consentFor: 5n }).then(({ message }) => message),
      world.prepare({ notAfter: 5 }).then(({ message }) => message),
      world.prepare({ leaf: 5n }).then(({ message }) => message),
      world.prepare().then(({ message }) => ({ ...message, encryptionKey: testHash(5) })),
    ]);
    const answers: Raw[] = [];
    for (const message of messages)
      answers.push(await post(url + domainRoutes.postQuestion.path, JSON.stringify(message)));
    const { encryptionKey, dataset, sealed } = messages[0] as (typeof messages)[number];
    for (const { path } of [domainRoutes.postEnrol, domainRoutes.postRecords, domainRoutes.postAudit])
      answers.push(await post(url + path, JSON.stringify({ encryptionKey, dataset, sealed })));
    const shape = ({ status, body, headers }: Raw): unknown => {
      const names = [...headers.entries()].filter(([name]) => !/^(date|ratelimit)$/.test(name));
      return { status, body, headers: names };
    };
    assert.equal(answers[0]?.status, 403);
    assert.equal(getErrorCode(answers[0] as Raw), "CANNOT_ANSWER");
    for (const answer of answers) assert.deepEqual(shape(answer), shape(answers[0] as Raw));
  });

  it("delays refusals to a multiple of a fixed time, however long the check took", async (t) => {
    // The test sets the server's clock, so a busy machine can't change how long the work took.
    let nowMs = Math.ceil(performance.now());
    t.mock.method(performance, "now", () => nowMs);
    const timers = t.mock.method(globalThis, "setTimeout");
    let workMs = 0;
    const quantumMs = 300;
    const url = await serve(
      {
        key: async () => {
          nowMs += workMs;
          throw domainError("CANNOT_ANSWER", "cannot answer");
        },
      },
      { refusalMs: quantumMs },
    );
    for (const [duration, multiple] of [
      [1, 1],
      [120, 1],
      [340, 2],
    ] as const) {
      workMs = duration;
      const delayMs = multiple * quantumMs - duration;
      const startedAt = Date.now();
      await post(url + domainRoutes.postKey.path, keyRequest);
      assert.ok(
        timers.mock.calls.some(({ arguments: [, ms] }) => ms === delayMs),
        `waits ${delayMs} ms after ${duration} ms of work`,
      );
      assert.ok(Date.now() - startedAt >= delayMs - 5, "answers only after that wait");
    }
  });

  it("rejects malformed or oversized requests, and wrong types or methods, with an error code", async () => {
    const url = await serve({});
    const path = url + domainRoutes.postKey.path;
    const cases: readonly (readonly [Promise<Raw>, number, string])[] = [
      [post(path, "{"), 400, "MALFORMED_JSON"],
      [post(path, new Uint8Array([0x22, 0xff, 0x22])), 400, "MALFORMED_JSON"],
      [post(path, "{}"), 400, "INVALID_MESSAGE"],
      [post(path, "null"), 400, "INVALID_MESSAGE"],
      [post(path, JSON.stringify({ ...JSON.parse(keyRequest), extra: 1 })), 400, "INVALID_MESSAGE"],
      [post(path, keyRequest, "text/plain"), 415, "UNSUPPORTED_MEDIA_TYPE"],
      [post(path, " ".repeat(MAX_DOMAIN_BODY_BYTES + 1)), 413, "PAYLOAD_TOO_LARGE"],
      [post(`${url}/v1/nothing`, "{}"), 404, "NOT_FOUND"],
      [post(url + domainRoutes.getInfo.path, "{}"), 405, "METHOD_NOT_ALLOWED"],
    ];
    for (const [promise, status, code] of cases) {
      const answer = await promise;
      assert.deepEqual([answer.status, getErrorCode(answer)], [status, code]);
    }
  });

  it("reveals no details of an unexpected failure", async () => {
    const logger = recordingLogger();
    const url = await serve({
      logger,
      key: async () => {
        throw new Error("SECRET of the database");
      },
      question: async () => {
        throw new FatalError("RECORD_ENDED", "SECRET");
      },
    });
    const answer = await post(url + domainRoutes.postKey.path, keyRequest);
    assert.deepEqual([answer.status, getErrorCode(answer)], [500, "INTERNAL"]);
    assert.doesNotMatch(answer.body, /SECRET/);
    assert.equal(logger.entries.filter(({ event }) => event === "request_failed").length, 1);
  });

  it("asks callers to retry while the disk is full", async () => {
    const full = Object.assign(new Error("database or disk is full"), { errcode: 13 });
    const url = await serve({ key: () => Promise.reject(full) });
    const answer = await post(url + domainRoutes.postKey.path, keyRequest);
    assert.deepEqual([answer.status, getErrorCode(answer)], [503, "DOMAIN_BUSY"]);
  });

  it("frees a one-time key's place when its asker ends it, and never extends one", async () => {
    using world = await World.start({ config: { limits: { openKeysPerSource: 1 } } });
    const client = createDomainClient({
      url: await serve({ expireKey: (request) => world.domain.expireKey(request) }),
    });
    const takeKey = async () =>
      (await world.domain.key({ dataset: world.dataset, asker: asker.address }, "lender")).key;

    const { encryptionKey } = await takeKey();
    for (const expiresInS of [60, 600]) await client.expireKey({ encryptionKey, expiresInS });
    await assertCode(takeKey(), "TOO_MANY_KEYS");
    world.market.mine([], 60);
    world.follow();
    await takeKey();

    const { message } = await world.prepare();
    await client.expireKey({ encryptionKey: message.encryptionKey, expiresInS: 0 });
    await assertCode(world.domain.question(message), "CANNOT_ANSWER");
  });

  it("limits request rates, open keys and concurrency", async () => {
    const limited = await serve({}, { limits: { writesPerMinute: 2 } });
    const path = limited + domainRoutes.postKey.path;
    const codes = [];
    for (let n = 0; n < 3; n += 1) codes.push(getErrorCode(await post(path, "{}")));
    assert.deepEqual(codes, ["INVALID_MESSAGE", "INVALID_MESSAGE", "RATE_LIMITED"]);

    using world = await World.start({ config: { limits: { openKeysPerSource: 3 } } });
    const request = { dataset: world.dataset, asker: asker.address };
    for (let n = 0; n < 3; n += 1) await world.domain.key(request, "flood");
    await assertCode(world.domain.key(request, "flood"), "TOO_MANY_KEYS");
    await world.domain.key(request, "somebody else");

    using full = await World.start({ config: { limits: { openKeys: 40, openKeysPerSource: 10 } } });
    const flood = { dataset: full.dataset, asker: asker.address };
    const { message } = await full.prepare();
    const takeAll = async (source: string): Promise<void> => {
      for (;;) await full.domain.key(flood, source);
    };
    for (let n = 0; n < 10; n += 1) await assertCode(takeAll(`flood ${n}`), "TOO_MANY_KEYS");
    await full.domain.key(flood, "somebody else");
    for (let n = 10; n < 40; n += 1) await full.domain.key(flood, `flood ${n}`).catch(() => {});
    await assertCode(full.domain.key(flood, "too late"), "TOO_MANY_KEYS");
    assert.equal((await full.records()).records.length, 1, "subjects have room of their own");
    assert.ok((await full.domain.question(message)).signature, "who has a key keeps it");

    const gate = Promise.withResolvers<void>();
    const busy = await serve(
      {
        key: async () => {
          await gate.promise;
          throw domainError("UNKNOWN_DATASET", "none");
        },
      },
      { limits: { concurrentRequests: 1 } },
    );
    const first = post(busy + domainRoutes.postKey.path, keyRequest);
    let second: Raw;
    do second = await post(busy + domainRoutes.postKey.path, "{}");
    while (getErrorCode(second) !== "DOMAIN_BUSY");
    gate.resolve();
    assert.equal(getErrorCode(await first), "UNKNOWN_DATASET");
  });

  it("keeps serving others while a client sends slowly or waits for a refusal", async () => {
    const url = await serve(
      {
        key: async ({ asker: from }) => {
          throw domainError(from === asker.address ? "UNKNOWN_DATASET" : "CANNOT_ANSWER", "no");
        },
      },
      { limits: { concurrentRequests: 1 }, refusalMs: 60_000 },
    );
    const path = url + domainRoutes.postKey.path;
    const honest = JSON.stringify({ dataset: testHash(1), asker: asker.address });
    const headers = { "content-type": "application/json", "content-length": "1000" };
    const slow = Array.from({ length: 15 }, () => {
      const request = httpRequest(path, { method: "POST", headers });
      request.on("error", () => {});
      request.write("{");
      return request;
    });
    const refused = new AbortController();
    const waiting = fetch(path, {
      method: "POST",
      body: keyRequest,
      headers: { "content-type": "application/json" },
      signal: refused.signal,
    });
    assert.equal(getErrorCode(await post(path, honest)), "UNKNOWN_DATASET");
    // After one more incomplete request, this address has to finish some first.
    const last = httpRequest(path, { method: "POST", headers });
    last.on("error", () => {});
    last.write("{");
    let code: string;
    do code = getErrorCode(await post(path, honest));
    while (code === "UNKNOWN_DATASET");
    assert.equal(code, "RATE_LIMITED");
    for (const request of [...slow, last]) request.destroy();
    do code = getErrorCode(await post(path, honest));
    while (code === "RATE_LIMITED");
    assert.equal(code, "UNKNOWN_DATASET");
    refused.abort();
    await assert.rejects(waiting);
  });

  it("reports at startup that its port is in use", async () => {
    const url = await serve({});
    const config = {
      trustProxy: 0,
      listen: { host: "127.0.0.1", port: Number(new URL(url).port) },
      limits: defaultDomainLimits,
    };
    await assertCode(listen((() => {}) as never, config), "PORT_IN_USE");
  });

  it("survives a truncated request", async () => {
    const url = await serve({ key: async () => Promise.reject(domainError("UNKNOWN_DATASET", "none")) });
    const request = httpRequest(url + domainRoutes.postKey.path, {
      method: "POST",
      headers: { "content-type": "application/json", "content-length": "1000" },
    });
    const closed = new Promise<void>((resolve) => request.once("close", () => resolve()));
    request.on("error", () => {});
    request.write("{");
    request.destroy();
    await closed;
    assert.equal(getErrorCode(await post(url + domainRoutes.postKey.path, keyRequest)), "UNKNOWN_DATASET");
  });
});
