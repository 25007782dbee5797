import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeErrorResult, parseAbi } from "viem";
import { explainRevert } from "./revert.ts";

test("decodes revert data into a readable reason", () => {
  const abi = parseAbi(["error SeatNotLate(bytes32 id, uint8 seat, uint40 deadline)"]);
  const data = encodeErrorResult({ abi, errorName: "SeatNotLate", args: [`0x${"01".repeat(32)}`, 2, 99] });
  const reason = explainRevert("REVERTED", data, abi);
  assert.equal(reason.errorName, "SeatNotLate");
  assert.deepEqual(reason.args, [`0x${"01".repeat(32)}`, "2", "99"]);
  const text = encodeErrorResult({ abi: parseAbi(["error Error(string message)"]), errorName: "Error", args: ["no"] });
  assert.match(explainRevert("REVERTED", text, undefined).message, /Error\(no\)/);
  assert.match(explainRevert("REVERTED", "0xdeadbeef", abi).message, /0xdeadbeef/);
});
