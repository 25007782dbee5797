import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { HttpRequestError, RpcRequestError } from "viem";
import { redactError, redactOwnUrl } from "./redact.ts";

function redact(url: string, message: string): RpcRequestError {
  return redactError(new RpcRequestError({ url, body: {}, error: { code: 3, message } }), url) as RpcRequestError;
}

test("removes a key from the path, the query or the credentials", () => {
  for (const [url, key] of [
    ["https://rpc.test/v2/AbcdEfgh-Ijkl_9", "AbcdEfgh"],
    ["https://rpc.test?key=abcdefghijklmnopq", "abcdefgh"],
    ["https://Key0a1b2c3d.rpc.test", "0a1b2c3d"],
    ["https://user:s3cret@rpc.test", "s3cret"],
    ["https://user:pass@rpc.test/tiny", "tiny"],
  ] as const) {
    const printed = inspect(redact(url, `Unknown key in ${url}`), { depth: null });
    assert.ok(printed.includes("rpc.test") && !printed.includes(key), printed);
  }
});

test("removes a key that an endpoint quotes inside a longer word", () => {
  assert.equal(redact("https://rpc.test/v2/Key12345", "No route %2Fv2%2FKey12345").details, "No route %2Fv2%2F…");
});

test("removes a key that is quoted alone, in a header or in a nested error", () => {
  const url = "https://user:pa%24%24word@Key0a1b2c3d.rpc.test/v2/lowercase?token=short1";
  const quoted = `${btoa("user:pa$$word")} pa$$word key0a1b2c3d.rpc.test /v2/lowercase short1`;
  const headers = new Headers({ location: url, "retry-after": "7" });
  const error = new HttpRequestError({ url, headers, cause: new AggregateError([new Error(quoted)]) });

  const printed = inspect(redactError(error, url), { depth: null });
  assert.doesNotMatch(printed, /dXNlcj|pa\$\$word|pa%24|0a1b2c3d|lowercase|short1/);
  assert.equal(error.headers?.get("retry-after"), "7");
});

test("removes the key of a caller's own transport", () => {
  const error = new HttpRequestError({ url: "https://rpc.test/v2/Key12345" });
  assert.doesNotMatch(inspect(redactOwnUrl(new Error(error.message, { cause: error }))), /Key12345/);
});

test("keeps revert data that happens to contain the key", () => {
  const [url, data] = ["https://rpc.test/00000000", `0x${"0".repeat(64)}`];
  const error = new RpcRequestError({ url, body: {}, error: { code: 3, message: "reverted", data } });
  assert.equal((redactError(error, url) as RpcRequestError).data, data);
});

test("keeps the words by which a revert is recognized, even if the URL has them", () => {
  assert.equal(redact("https://rpc.test/execution/reverted", "execution reverted").details, "execution reverted");
});

test("removes a key from the data of a JSON-RPC error", () => {
  const [url, data] = ["https://rpc.test/v2/Key12345", { denied: [{ key: "Key12345" }] }];
  const error = new RpcRequestError({ url, body: {}, error: { code: -32_000, message: "denied", data } });

  const printed = inspect(redactError(error, url), { depth: null });
  assert.ok(printed.includes("denied: [") && !printed.includes("Key12345"), printed);
});
