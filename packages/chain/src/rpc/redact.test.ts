import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { RpcRequestError } from "viem";
import { redactError } from "./redact.ts";

function redact(url: string, message: string): RpcRequestError {
  return redactError(new RpcRequestError({ url, body: {}, error: { code: 3, message } }), url) as RpcRequestError;
}

test("removes a key from the path, the query or the credentials", () => {
  for (const [url, key] of [
    ["https://rpc.test/v2/AbcdEfgh-Ijkl_9", "AbcdEfgh"],
    ["https://rpc.test/v2/abcdefgh-ijkl9", "abcdefgh"],
    ["https://rpc.test/v2/-_bcd1234", "bcd1234"],
    ["https://rpc.test?key=abcdefghijklmnopq", "abcdefgh"],
    ["https://user:s3cret@rpc.test", "s3cret"],
  ] as const) {
    const printed = inspect(redact(url, `Unknown key in ${url.split("rpc.test")[1]}`), { depth: null });
    assert.ok(printed.includes("rpc.test") && !printed.includes(key), printed);
  }
});

test("keeps the words by which a revert is recognized, even if the URL has them", () => {
  assert.equal(redact("https://rpc.test/execution/reverted", "execution reverted").details, "execution reverted");
});
