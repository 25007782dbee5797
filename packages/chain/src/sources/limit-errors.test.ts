import assert from "node:assert/strict";
import { test } from "node:test";
import { parseRpcLimitError, type RpcLimitError } from "./limit-errors.ts";

/** Real providers' error messages, with their codes or HTTP statuses. */
const providerErrors: readonly (readonly [number, string, RpcLimitError | undefined])[] = [
  [-32_005, "query returned more than 10000 results. Try with this block range [0x1, 0x2].", { kind: "range" }],
  [
    -32_600,
    "Under the Free tier plan, you can make eth_getLogs requests with up to a 10 block range.",
    { kind: "range", most: 10 },
  ],
  [-32_614, "eth_getLogs is limited to a 10,000 range", { kind: "range", most: 10_000 }],
  [35, "ranges over 10000 blocks are not supported on freetier", { kind: "range", most: 10_000 }],
  [-32_000, "exceed maximum block range: 50000", { kind: "range", most: 50_000 }],
  [-32_602, "block range is too wide", { kind: "range" }],
  [-32_020, "backend response too large", { kind: "range" }],
  [-32_000, "GetLogs query must be smaller than size 1024", { kind: "range", most: 1_024 }],
  [-32_011, "no backend is currently healthy to serve traffic", undefined],
  [-32_005, "Too many requests", { kind: "rate" }],
  [-32_005, "project ID request rate exceeded", { kind: "rate" }],
  [-32_007, "15/second request limit reached - reduce calls per second or upgrade your account", { kind: "rate" }],
  [429, "Your app has exceeded its compute units per second capacity.", { kind: "rate" }],
  [-32_016, "over rate limit", { kind: "rate" }],
  [31, "Batch of more than 3 requests are not allowed on free tier", { kind: "batch", most: 3 }],
  [402, "You have reached your daily credit limit. To continue, upgrade your plan", { kind: "plan" }],
  [429, "Monthly capacity limit exceeded.", { kind: "plan" }],
  [4444, "pruned history unavailable", { kind: "pruned" }],
  [-32_000, `historical state ${"0a".repeat(32)} is not available`, { kind: "pruned" }],
  [-32_000, "missing trie node 12 (path )", { kind: "pruned" }],
  [-32_601, "the method eth_getBlockReceipts does not exist/is not available", { kind: "missing" }],
  [-32_000, "block range extends beyond current head block", undefined],
  [-32_000, "nonce too low", undefined],
  [3, "execution reverted", undefined],
];

test("classifies providers' error messages", () => {
  for (const [code, message, refusal] of providerErrors)
    assert.deepEqual(parseRpcLimitError(Object.assign(new Error(message), { code })), refusal, message);
});

test("the message outranks the HTTP status", () => {
  for (const [code, message, refusal] of providerErrors.filter(([, , known]) => known !== undefined)) {
    for (const status of [400, 402, 413, 429, 503])
      assert.deepEqual(parseRpcLimitError({ code, message, status }), refusal, `${status} ${message}`);
  }
});

test("data, code and status explain a vague message, in that order", () => {
  const cases: readonly (readonly [object, RpcLimitError])[] = [
    [
      { status: 413, data: "range 9000 is bigger than range limit 2000" },
      { kind: "range", most: 2_000 },
    ],
    [{ status: 429, data: { message: "block range is too wide" } }, { kind: "range" }],
    [{ status: 413, data: { from: "0x1", to: "0x2", limit: 10_000 } }, { kind: "range" }],
    [{ code: -32_005, data: { rate: { allowed_rps: 5 } } }, { kind: "rate" }],
    [{ status: 413, code: -32_614 }, { kind: "range" }],
    [{ code: -32_005, cause: { status: 429 } }, { kind: "rate" }],
    [{ status: 413 }, { kind: "batch" }],
    [{ data: "at most 10 MB" }, { kind: "range" }],
  ];
  for (const [error, refusal] of cases)
    assert.deepEqual(parseRpcLimitError({ message: "exceeds the limit", ...error }), refusal, JSON.stringify(error));
});

test("a rate limit that mentions blocks or archives is still a rate limit", () => {
  for (const message of ["max 25 requests per second, temporarily blocked", "Rate limit exceeded for archive requests"])
    assert.deepEqual(parseRpcLimitError({ status: 429, message }), { kind: "rate" });
});
