import assert from "node:assert/strict";
import { test } from "node:test";
import { findEndpointAnswers } from "../rpc-errors.ts";
import { buildEndpoint, buildHttpError, buildRpcError } from "../testing/rpc-failures.ts";
import { type Failure, isNodeError, isRefusal, isTransient, isWorthRetrying, pickError } from "./failures.ts";

const INTERNAL = -32_603;
const LIMIT = -32_005;
const INVALID = -32_000;

function fail(error: unknown, { method = "eth_call", failures = 0 } = {}): Failure {
  return { endpoint: buildEndpoint("a", undefined, { failures }), call: { method }, error };
}

/** Which of the errors is thrown, whatever their order. */
function pick(errors: readonly unknown[], method?: string): number {
  const [forward, backward] = [errors, errors.toReversed()].map((ordered) =>
    pickError(ordered.map((error) => fail(error, { method }))),
  );
  assert.equal(Object(forward).details, Object(backward).details);
  return errors.indexOf(forward);
}

test("tells a passing failure from a refusal of the call, and a node from the gateway in front of it", () => {
  const getLogs = { method: "eth_getLogs" };
  const cases: readonly (readonly [Failure, string])[] = [
    ...[undefined, 408, 429, 500].map((status) => [fail(buildHttpError(status)), "transient"] as const),
    [fail(buildHttpError(404)), ""],
    [fail(buildRpcError(INTERNAL)), "transient node"],
    [fail(buildRpcError(INTERNAL, "no", { status: 503 })), "transient"],
    [fail(buildRpcError(INTERNAL, "execution reverted")), "refusal node"],
    [fail(buildRpcError(INVALID)), "refusal node"],
    [fail(buildRpcError(INVALID, "no", { status: 403 })), ""],
    [fail(buildRpcError(INVALID, "plan")), ""],
    [fail(buildRpcError(LIMIT, "rate")), ""],
    [fail(buildRpcError(LIMIT, "range"), getLogs), "refusal node"],
    [fail(buildRpcError(LIMIT, "range")), "transient node"],
    [fail(buildRpcError(LIMIT), getLogs), "transient node"],
  ];

  for (const [index, [failure, expected]] of cases.entries()) {
    const kinds = [
      isTransient(failure) && "transient",
      isRefusal(failure) && "refusal",
      isNodeError(failure) && "node",
    ];
    assert.equal(kinds.filter(Boolean).join(" "), expected, `case ${index}`);
  }
});

test("retries beside one refusal, unless the failing endpoint has the worse record", () => {
  const refusal = fail(buildRpcError(INVALID), { failures: 1 });
  const down = (failures: number): Failure => fail(buildHttpError(), { failures });

  const rounds = [
    [refusal, down(1)],
    [refusal, down(2)],
    [refusal, refusal, down(1)],
  ];
  assert.deepEqual(rounds.map(isWorthRetrying), [true, false, false]);
});

test("throws a node's error before a gateway's, and then the one that most endpoints gave", () => {
  assert.equal(pick([buildHttpError(502), buildHttpError(502), buildRpcError(INTERNAL)]), 2);
  assert.notEqual(pick([buildRpcError(INVALID, "odd"), buildRpcError(INTERNAL), buildRpcError(INTERNAL)]), 0);
});

test("a transaction isn't rejected if one endpoint may have taken it", () => {
  const mayBeTaken = (error: Error): boolean => {
    const rejections = [0, 1].map(() => buildRpcError(INVALID, "insufficient funds"));
    return pick([error, ...rejections], "eth_sendRawTransaction") === 0;
  };

  assert.deepEqual([buildRpcError(INTERNAL), buildHttpError(408), buildHttpError(500)].map(mayBeTaken), [
    true,
    true,
    true,
  ]);
  for (const error of [
    buildRpcError(INTERNAL, "underpriced"),
    buildHttpError(404),
    buildHttpError(undefined, { code: "ENOTFOUND" }),
  ])
    assert.equal(mayBeTaken(error), false);
});

test("lists the endpoints' answers only in an error that several gave, and that can be changed", () => {
  const throwFrom = (error: unknown, count: number): unknown => pickError(Array(count).fill(fail(error)));
  const timeout = new DOMException("late", "TimeoutError");

  assert.equal(findEndpointAnswers(throwFrom(new Error("no"), 1)), undefined);
  assert.equal(findEndpointAnswers(throwFrom(new Error("no"), 2)), "RPC endpoints: a (no), a (no).");
  assert.deepEqual([throwFrom("no", 2), throwFrom(timeout, 2)], ["no", timeout]);
});
