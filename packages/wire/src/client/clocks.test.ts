import assert from "node:assert/strict";
import { test } from "node:test";
import { watchClocks } from "./clocks.ts";

const NOW = Date.parse("2026-12-18T12:00:00Z");

/** Returns the skew that a client detects from relays whose clocks are the given seconds ahead. */
async function learned(...ahead: readonly (number | undefined)[]): Promise<number | undefined> {
  const answer = async (input: unknown): Promise<Response> => {
    const skew = ahead[Number(new URL(String(input)).port) - 9_000];
    const headers = skew === undefined ? {} : { date: new Date(NOW + skew * 1_000).toUTCString() };
    return new Response("{}", { headers });
  };
  const clocks = watchClocks(answer as typeof fetch, { now: () => NOW });
  for (const [index] of ahead.entries()) await clocks.fetch(`http://127.0.0.1:${9_000 + index}/v1/info`);
  return clocks.behindS();
}

test("detects skew in both directions, as the smallest that all relays report", async () => {
  assert.equal(await learned(540), 540);
  assert.equal(await learned(540, 600, undefined), 540);
  assert.equal(await learned(-10_800, -10_000), -10_000);
});

test("ignores the time of a cached response", async () => {
  const headers = {
    date: new Date(NOW - 86_400_000).toUTCString(),
    "cache-control": "public, max-age=29030400, immutable",
  };
  const clocks = watchClocks(async () => new Response("", { headers }), { now: () => NOW });
  await clocks.fetch("http://127.0.0.1:9000/ipfs/x");
  assert.equal(clocks.behindS(), undefined);
});

test("reports no skew if it's small, if relays disagree, or if none responds", async () => {
  assert.equal(await learned(300, -300), undefined);
  assert.equal(await learned(540, 0), undefined);
  assert.equal(await learned(540, -540), undefined);
  assert.equal(await learned(undefined), undefined);
  assert.equal(await learned(), undefined);
});
