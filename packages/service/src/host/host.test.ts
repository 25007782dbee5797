import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get as httpGet } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { FatalError, isQuorateError } from "@quorate/core";
import * as z from "zod";
import { startHealthServer } from "./health.ts";
import { createLogger, throttleInfoLogs } from "./logger.ts";
import { createMetrics } from "./metrics.ts";
import { loadPolicyFile, PolicyError, parsePolicy } from "./policy-file.ts";
import { redact } from "./redact.ts";

const directory = mkdtempSync(join(tmpdir(), "quorate-host-"));
after(() => rmSync(directory, { recursive: true, force: true }));

test("redacts secrets at any depth, in any spelling, and in errors and URLs", () => {
  const lines: string[] = [];
  const secret = `0x${"ab".repeat(32)}`;
  const cause = new FatalError("X", "at https://user:hunter2@node.example/v3/0123456789abcdef?key=hunter2", {
    details: { password: "hunter2" },
  });
  const logger = createLogger({
    level: "debug",
    stream: { write: (line: string) => lines.push(line) },
    fields: { apiKey: "hunter2" },
  });
  logger.child({ private_key: secret }).warn("event", {
    privateKey: secret,
    "Private-Key": secret,
    nested: {
      list: [{ passphrase: "hunter2", packageKey: secret }],
      salt: secret,
      map: new Map([["mnemonic", "hunter2"]]),
    },
    raw: secret,
    error: new Error("failed\nRequest body: hunter2", { cause }),
    bytes: new Uint8Array(32).fill(171),
    amount: 10n ** 20n,
    jobId: "0x01",
    token: "0x5FbDB2315678afecb367f032d93F642f64180aa3",
  });
  const [line = ""] = lines;
  assert.doesNotMatch(line, /hunter2|abab|0123456789abcdef/);
  const parsed = JSON.parse(line) as Record<string, unknown>;
  assert.equal(parsed.event, "event");
  assert.equal(parsed.level, "warn");
  assert.equal(parsed.amount, "100000000000000000000");
  assert.equal(parsed.token, "0x5FbDB2315678afecb367f032d93F642f64180aa3");
  assert.match(line, /node\.example/);
  const loop: Record<string, unknown> = {};
  loop.self = loop;
  assert.deepEqual(redact(loop), { self: "[…]" });
  assert.equal(redact("at https://0a1b2c3d4e5f.rpc.example"), "at https://….rpc.example/…");
});

test("honors log levels, and prints one line per event in the pretty format", () => {
  const lines: string[] = [];
  const logger = createLogger({
    level: "warn",
    format: "pretty",
    stream: { write: (line: string) => lines.push(line) },
  });
  logger.info("quiet");
  logger.error("loud", { why: "two words", n: 1 });
  assert.equal(lines.length, 1);
  assert.match(lines[0] ?? "", /^\d\d:\d\d:\d\d ERROR loud why="two words" n=1\n$/);
});

test("escapes untrusted control characters in logs", () => {
  for (const format of ["json", "pretty"] as const) {
    const lines: string[] = [];
    const name = "\u001b[2J\u009b2J\u202e";
    createLogger({ format, stream: { write: (line: string) => lines.push(line) } }).info("refused", { name });
    assert.match(lines.join(""), /^[^\p{Cc}\p{Cf}]+\n$/u);
    if (format === "json") assert.equal(JSON.parse(lines[0] ?? "").name, name);
  }
});

test("throttles logs caused by untrusted callers", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const logger = throttleInfoLogs(
    createLogger({ stream: { write: (line: string) => lines.push(line) } }),
    2,
    () => nowMs,
  );
  for (let n = 0; n < 5; n++) logger.info("refused", { n });
  logger.info("other");
  nowMs = 60_000;
  logger.info("refused", { n: 5 });
  assert.deepEqual(
    lines.map((line) => JSON.parse(line)).map(({ event, n, leftOut }) => [event, n, leftOut]),
    [
      ["refused", 0, undefined],
      ["refused", 1, undefined],
      ["other", undefined, undefined],
      ["refused", 5, 3],
    ],
  );
});

test("allows comments in a policy file, and reports problems with path, line and column", async () => {
  const schema = z.strictObject({
    price: z.string().regex(/^\d+$/),
    offers: z.strictObject({ live: z.number().int().positive() }),
  });
  const file = join(directory, "policy.json");
  writeFileSync(file, '{\n  // cheap\n  "price": "12",\n  "offers": { "live": 3, },\n}\n');
  assert.deepEqual(await loadPolicyFile(file, schema), { price: "12", offers: { live: 3 } });
  const problems = (text: string): [string, number, number][] => {
    try {
      parsePolicy(text, "p.json", schema);
    } catch (error) {
      assert.ok(error instanceof PolicyError && error.code === "POLICY_INVALID");
      return error.problems.map(({ path, line, column }) => [path, line, column]);
    }
    throw new Error("accepted");
  };
  assert.deepEqual(problems('{\n  "price": "x",\n  "offers": {\n    "live": 0\n  }\n}'), [
    ["price", 2, 12],
    ["offers.live", 4, 13],
  ]);
  assert.deepEqual(problems('{ "price": "1",\n "offers": {} }'), [["offers.live", 2, 12]]);
  assert.deepEqual(problems('{ "price": "1",\n "price": "2",\n "offers": {"live": 1} }'), [["price", 2, 2]]);
  assert.equal(problems('{\n "price": }')[0]?.[1], 2);
  assert.deepEqual(problems(""), [["", 1, 1]]);
  assert.deepEqual(problems("[".repeat(10_000)), [["", 1, 1]]);
  for (const wrong of ["x\n".repeat(10_000), `{${'"price": 1,\n'.repeat(10_000)}}`])
    assert.equal(problems(wrong).length, 20);
  assert.deepEqual(problems('{ "price": "1", "offers": {"live": 1}, "__proto__": {"a": 1} }').length, 1);
  await assert.rejects(loadPolicyFile(join(directory, "none.json"), schema), (error) =>
    isQuorateError(error, "POLICY_MISSING"),
  );
});

test("doesn't sample process metrics until they're read, and then returns them all", async () => {
  const script = `import { setTimeout } from "node:timers/promises";
    import { createMetrics } from ${JSON.stringify(import.meta.resolve("./metrics.ts"))};
    const metrics = createMetrics({ defaults: true });
    const rounds = () => performance.nodeTiming.uvMetricsInfo.loopCount;
    await setTimeout(1);
    const before = rounds();
    await setTimeout(500);
    console.log(JSON.stringify([rounds() - before, await metrics.text()]));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script]);
  const [rounds, text] = JSON.parse(stdout) as [number, string];
  assert.ok(rounds < 10, `the event loop went round ${rounds} times`);
  assert.match(text, /^quorate_process_resident_memory_bytes \d/m);
  assert.match(text, /^quorate_nodejs_eventloop_lag_min_seconds \d\./m);
  assert.doesNotMatch(text, / nan$/im);
  const { registry } = createMetrics({ defaults: true });
  assert.ok(registry.getSingleMetric("quorate_process_cpu_seconds_total"));
});

test("health, readiness with named checks, and metrics are served on loopback", async () => {
  const metrics = createMetrics();
  metrics.counter("jobs_total", "Jobs", ["kind"]).inc({ kind: "won" }, 3);
  metrics.counter("jobs_total", "Jobs", ["kind"]).inc({ kind: "won" });
  metrics.gauge("lag_blocks", "Lag", [], () => 7);
  let up = true;
  let looks = 0;
  let nowMs = 1_000;
  const server = await startHealthServer({
    port: 0,
    metrics,
    clock: { now: () => nowMs },
    info: { name: "test" },
    ready: {
      chain: () => {
        looks += 1;
        return { ok: up, detail: "block 5" };
      },
      relay: async () => {
        if (!up) throw new Error("no relay");
        return { ok: true };
      },
    },
  });
  const get = async (path: string, method = "GET") => {
    const response = await fetch(server.url + path, { method });
    return { status: response.status, text: await response.text() };
  };
  assert.match(server.url, /^http:\/\/127\.0\.0\.1:/);
  assert.equal((await get("/health")).status, 200);
  assert.equal((await get("/ready")).status, 200);
  up = false;
  assert.equal((await get("/ready")).status, 200);
  assert.equal(looks, 1, "whoever asks again soon makes it look no further time");
  nowMs += 2_000;
  const down = await get("/ready");
  assert.equal(down.status, 503);
  assert.deepEqual(JSON.parse(down.text), {
    ok: false,
    checks: { chain: { ok: false, detail: "block 5" }, relay: { ok: false, detail: "no relay" } },
  });
  assert.match((await get("/metrics")).text, /quorate_jobs_total\{kind="won"\} 4[\s\S]*quorate_lag_blocks 7/);
  assert.equal((await get("/other")).status, 404);
  assert.equal((await get("/health", "POST")).status, 405);
  const { port } = new URL(server.url);
  for (const [name, status] of [
    ["page.example", 421],
    ["localhost", 200],
    ["agent", 200],
  ] as const) {
    const headers = { host: `${name}:${port}` };
    const [response] = await once(httpGet({ port, path: "/health", headers }), "response");
    response.resume();
    assert.equal(response.statusCode, status, name);
  }
  await assert.rejects(startHealthServer({ port: Number(port), ready: {} }), (error) =>
    isQuorateError(error, "PORT_BUSY"),
  );
  await server.close();
  await assert.rejects(fetch(server.url));
});

test("redacts endpoint keys from all readiness messages", async () => {
  const url = "https://node.example/v3/hunter2";
  const server = await startHealthServer({
    port: 0,
    ready: {
      viem: () => {
        throw new Error(`HTTP request failed.\n\nURL: ${url}\nRequest body: {"hunter2":1}`);
      },
      own: () => {
        throw new FatalError("X", `${url} does not answer`);
      },
      detail: () => ({ ok: false, detail: `asked ${url}` }),
    },
  });
  const text = await (await fetch(`${server.url}/ready`)).text();
  assert.deepEqual((JSON.parse(text) as { checks: unknown }).checks, {
    viem: { ok: false, detail: "HTTP request failed." },
    own: { ok: false, detail: "https://node.example/… does not answer" },
    detail: { ok: false, detail: "asked https://node.example/…" },
  });
  await server.close();
});

async function service(manner: string, ...signals: NodeJS.Signals[]): Promise<{ code: number | null; output: string }> {
  const child = spawn(
    process.execPath,
    [fileURLToPath(new URL("../testing/service-child.ts", import.meta.url)), manner],
    { stdio: ["ignore", "pipe", "ignore"] },
  );
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  await once(child.stdout, "data");
  const closed = once(child, "close");
  for (const signal of signals) {
    child.kill(signal);
    // Pending signals of one kind are merged, so let the first arrive.
    await new Promise((resolve) => setTimeout(resolve, 150));
  }
  const [code] = (await closed) as [number | null];
  return { code, output };
}

test("the first signal stops a service gracefully", async () => {
  const { code, output } = await service("clean", "SIGTERM");
  assert.equal(code, 0);
  assert.match(output, /clean/);
});

test("a second signal force-stops a hung service", async () => {
  assert.equal((await service("hang", "SIGINT", "SIGINT")).code, 130);
});

test("a service that throws exits with code 1", async () => {
  assert.equal((await service("throw")).code, 1);
});
