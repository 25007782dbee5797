import assert from "node:assert/strict";
import { test } from "node:test";
import { startLimitedNode } from "@quorate/testkit";
import { HttpRequestError } from "viem";
import { rpcTransport } from "../index.ts";
import { createLogReader, type LogReader, type LogSearch } from "./log-reader.ts";
import { getRateLimiter } from "./rate-limiter.ts";
import { viemBlockSource } from "./viem-source.ts";

const listBlocks = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const rpcError = (message: string): Error => Object.assign(new Error(message), { code: -32_000 });
const httpError = (status: number): Error => new HttpRequestError({ status, url: "http://127.0.0.1" });

/** Has one log in each block, which is the block's number. */
function createEndpoint(maxBlocks: number, error: Error) {
  const widths: number[] = [];
  const fetchPage = async (from: number, to: number): Promise<number[]> => {
    widths.push(to - from + 1);
    if (to - from + 1 > maxBlocks) throw error;
    return listBlocks(from, to);
  };
  return { widths, fetchPage };
}

async function readAll(reader: LogReader, search: Omit<LogSearch<number>, "from" | "to">, to = 5_000) {
  const pages: (readonly number[])[] = [];
  for await (const { logs } of reader.read({ from: 1, to, concurrency: 10, ...search })) pages.push(logs);
  return (search.isNewestFirst ? pages.toReversed() : pages).flat();
}

const refusals: Readonly<Record<string, readonly [maxBlocks: number, Error]>> = {
  "a stated limit": [5, rpcError("eth_getLogs is limited to a 5 range")],
  "a limit that is stated too high": [499, rpcError("eth_getLogs is limited to a 500 range")],
  "an unstated limit": [7, rpcError("block range is too wide")],
  "a small limit in unknown words": [7, rpcError("no")],
  "an overloaded backend": [600, rpcError("no backend is currently healthy to serve traffic")],
  "a gateway's timeout": [600, httpError(504)],
  "a bare HTTP 413": [600, httpError(413)],
  "a small limit behind a bare HTTP 413": [50, httpError(413)],
  "a small limit behind a bare HTTP 400": [50, httpError(400)],
};
for (const [title, [maxBlocks, error]] of Object.entries(refusals)) {
  test(`reads each block once despite ${title}`, async () => {
    for (const isNewestFirst of [false, true]) {
      const { fetchPage, widths } = createEndpoint(maxBlocks, error);

      assert.deepEqual(await readAll(createLogReader(), { fetchPage, isNewestFirst }), listBlocks(1, 5_000));
      assert.ok(widths.filter((width) => width > maxBlocks).length <= 25, widths.join());
    }
  });
}

test("remembers a stated limit between searches", async () => {
  const reader = createLogReader();
  const endpoint = createEndpoint(10, rpcError("up to a 10 block range"));

  await readAll(reader, endpoint);
  await readAll(reader, endpoint);

  assert.deepEqual(endpoint.widths, [5_000, ...Array(1_000).fill(10)]);
});

test("outgrows a free plan's range, but never the configured one", async () => {
  const endpoint = createEndpoint(5_000, rpcError("no"));
  await readAll(createLogReader({ limit: 30 }, 10), endpoint);
  assert.equal(Math.max(...endpoint.widths), 30);
});

test("gives up soon during an outage, and keeps its range", async () => {
  const reader = createLogReader({ limit: 5_000 });
  const endpoint = createEndpoint(0, httpError(502));

  await assert.rejects(readAll(reader, endpoint), { status: 502 });

  assert.deepEqual([endpoint.widths, reader.maxBlocks()], [[5_000, 625, 100], 5_000]);
});

test("doesn't take a narrow page's failure for the endpoint's limit", async () => {
  const reader = createLogReader({ limit: 5_000 });
  await readAll(reader, createEndpoint(3, rpcError("oops")), 4);
  assert.equal(reader.maxBlocks(), 5_000);
});

test("doesn't retry what a narrower page can't fix", async () => {
  const messages = ["over rate limit", "Monthly capacity limit exceeded.", "pruned history unavailable"];
  for (const error of [...messages.map(rpcError), new Error("a log is malformed")]) {
    const endpoint = createEndpoint(0, error);
    await assert.rejects(readAll(createLogReader(), endpoint), error);
    assert.deepEqual(endpoint.widths, [5_000]);
  }
});

test("a range that is refused with HTTP 413 shrinks, and batching stays on", async (t) => {
  for (const error of [
    { code: -32_614, message: "eth_getLogs is limited to a 500 range" },
    { code: -32_000, message: "no" },
  ]) {
    const rules = { logRange: 500, says: { range: { status: 413, ...error } } };
    const node = await startLimitedNode(rules, async (method) => (method === "eth_getLogs" ? [] : "0xffff"));
    t.after(() => node.close());

    const { request } = rpcTransport([node.url])({});
    await assert.rejects(request({ method: "eth_getLogs", params: [{ fromBlock: "0x0", toBlock: "0xffff" }] }), /413/);
    assert.equal(await getRateLimiter(node.url).take(async (isUnbatched) => isUnbatched), false);

    const source = viemBlockSource(node.url);
    assert.deepEqual(await source.logsRange(1, 4_000, { address: `0x${"11".repeat(20)}` }), []);
    assert.equal(source.logRange?.(), 500);
  }
});

test("keeps a stated limit through occasional errors", async () => {
  const reader = createLogReader();
  const endpoint = createEndpoint(200, rpcError("max block range 200"));
  let calls = 0;
  const fetchPage = async (from: number, to: number): Promise<number[]> => {
    if (++calls % 15 === 0) throw rpcError("internal error");
    return endpoint.fetchPage(from, to);
  };

  assert.deepEqual(await readAll(reader, { fetchPage }, 20_000), listBlocks(1, 20_000));
  assert.deepEqual([...new Set(endpoint.widths)], [20_000, 200]);
});
