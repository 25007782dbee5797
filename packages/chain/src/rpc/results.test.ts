import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRpcError } from "../testing/rpc-failures.ts";
import { isResult, requireResult } from "./results.ts";

const BLOCK = { number: "0x1", timestamp: "0x2" };
const LOG = { topics: ["0x01"], data: "0x", blockNumber: "0x1" };

test("takes only a result of the shape that its method promises", () => {
  const cases: readonly (readonly [string, unknown, good: readonly unknown[], bad: readonly unknown[]])[] = [
    ["eth_getBalance", [], ["0x0"], ["0x", "12", ["0x1"], null, undefined]],
    ["eth_call", [], ["0x"], ["rate limited", null]],
    ["eth_getLogs", [], [[], [LOG]], [null, LOG, [LOG, {}], [{ ...LOG, topics: "0x01" }]]],
    ["eth_getBlockByNumber", ["0x9"], [null, BLOCK], [undefined, {}]],
    ["eth_getBlockByNumber", ["latest"], [BLOCK], [null]],
    ["eth_getTransactionCount", ["latest"], ["0x1"], [BLOCK]],
    ["eth_feeHistory", [], [{}, null], [undefined]],
    ["anvil_mine", [], [undefined], []],
  ];

  for (const [method, params, good, bad] of cases) {
    const take = (result: unknown): unknown => requireResult({ method, params }, result, "http://127.0.0.1:1");
    assert.deepEqual(good.map(take), good);
    for (const result of bad) assert.throws(() => take(result), { name: "HttpRequestError" }, method);
  }
});

test("an error ends a read only if it's a node's revert of a method that runs a contract", () => {
  const ends = (error: unknown, method = "eth_call"): boolean => isResult({ method }, error);
  const revert = (changes = {}): Error => buildRpcError(3, "execution reverted", changes);

  for (const error of [revert(), revert({ status: 400 }), revert({ status: 500, data: "0x01" })])
    assert.ok(ends(error));
  for (const error of [
    revert({ status: 500 }),
    new Error("execution reverted"),
    buildRpcError(-32_003, "daily request limit reached"),
  ])
    assert.equal(ends(error), false);
  assert.equal(ends(revert(), "eth_getBalance"), false);
});

test("a revert or a known verdict answers a transaction, and a quota doesn't", () => {
  const answers = (message: string): boolean =>
    isResult({ method: "eth_sendRawTransaction" }, buildRpcError(-32_003, message));

  assert.deepEqual(["execution reverted", "nonce too low", "daily request limit reached"].map(answers), [
    true,
    true,
    false,
  ]);
});
