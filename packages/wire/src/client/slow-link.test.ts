import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { blocksOf } from "@quorate/core/internal";
import { recordingLogger, testAddress } from "@quorate/testkit";
import { createRelayClient } from "./client.ts";

const TICK_MS = 100;
const LATENCY_MS = 1_500;
const BLOCKS = blocksOf(Uint8Array.from({ length: 2 ** 22 }, (_, index) => index % 251));
const [BLOCK = assert.fail()] = BLOCKS;

/** How many bytes a relay is willing to move in a tick, after it has moved these. */
type Relay = (moved: number) => number;
type Flow = { relay: Relay; from: number; size: number; moved: number; move(count: number): void };

const honest: Relay = () => Infinity;

/** Relays behind one link of 1 Mbit/s, in simulated time. */
function simulate(t: TestContext, relays: readonly Relay[]) {
  const link = { now: 0, bytes: 0 };
  const flows = new Set<Flow>();
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(performance, "now", () => link.now);

  const urls = relays.map((_, index) => `http://relay${index}.test`);
  const fetch = async (url: unknown, { body, signal }: RequestInit = {}): Promise<Response> => {
    const { bytes } = BLOCKS.find(({ cid }) => `${url}`.includes(cid)) ?? assert.fail();
    const relay = relays[urls.indexOf(new URL(`${url}`).origin)] ?? assert.fail();
    const start = (stream: ReadableStreamDefaultController): void => {
      const move = (count: number): void => {
        if (!body) stream.enqueue(bytes.subarray(flow.moved, flow.moved + count));
        flow.moved += count;
        if (flow.moved === flow.size && flows.delete(flow)) stream.close();
      };
      const flow = { relay, from: link.now + LATENCY_MS, size: bytes.length, moved: 0, move };
      flows.add(flow);
      signal?.addEventListener("abort", () => flows.delete(flow));
    };
    return new Response(new ReadableStream({ start }));
  };

  const tick = (): void => {
    link.now += TICK_MS;
    const active = [...flows].filter(({ from }) => from <= link.now);
    for (const { relay, size, moved, move } of active) {
      const count = Math.min(Math.floor((125 * TICK_MS) / active.length), relay(moved), size - moved);
      link.bytes += count;
      move(count);
    }
    t.mock.timers.tick(TICK_MS);
  };

  // Hashing on another thread would take simulated time.
  t.mock.method(crypto.subtle, "digest", async (_: unknown, bytes: Uint8Array) => hash("sha256", bytes, "buffer"));

  const run = async <T>(call: Promise<T>): Promise<T> => {
    const settled = Promise.allSettled([call]);
    while (!(await Promise.race([settled, setImmediate()]))) {
      assert.ok(link.now < 200_000, "the call is stuck");
      tick();
    }
    return await call;
  };

  const logger = recordingLogger();
  const client = createRelayClient({ urls, fetch, logger, domain: { chainId: 1, market: testAddress(1) } });
  return { client, link, run, logger };
}

test("blocks cross a slow link once, although three relays have them", async (t) => {
  const { client, link, run } = simulate(t, [honest, honest, honest]);
  await run(Promise.all(BLOCKS.map(({ cid }) => client.getBlock(cid))));
  assert.ok(link.bytes < 1.05 * 2 ** 22, `${link.bytes} bytes`);
});

test("an upload isn't abandoned while a slow link may still be carrying it", async (t) => {
  const { client, link, run } = simulate(t, [honest, honest, honest]);
  await run(Promise.all(BLOCKS.map(({ cid, bytes }) => client.putBlock(cid, bytes))));
  assert.equal(link.bytes, 3 * 2 ** 22);
});

const unhelpful: Record<string, Relay> = {
  drips: () => 1,
  "stays just above the timeout's rate": () => 250,
  "stalls after taking the lead": (moved) => (moved < 500_000 ? Infinity : 0),
};
for (const [name, relay] of Object.entries(unhelpful)) {
  test(`a relay that ${name} doesn't hold up a block`, async (t) => {
    const { client, link, run } = simulate(t, [relay, honest]);
    assert.deepEqual(await run(client.getBlock(BLOCK.cid)), BLOCK.bytes);
    assert.ok(link.now < 30_000, `${link.now} simulated ms`);
  });
}

test("a lone relay that drips times out, and each retry is logged", async (t) => {
  const { client, run, logger } = simulate(t, [() => 1]);
  const info = t.mock.method(logger, "info");
  await assert.rejects(run(client.getBlock(BLOCK.cid)), { code: "RELAYS_UNREACHABLE" });
  assert.deepEqual(
    info.mock.calls.map((call) => call.arguments[0]),
    ["request_retried", "request_retried"],
  );
});
