import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { planFees } from "./fees.ts";
import { classifyBroadcastError, revertData, revertDataIn } from "./rpc-errors.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const gwei = 10n ** 9n;

test("planned fees stay within the cap, cover the base fee, and bump a replacement by more than 10%", () => {
  const fee = fc.bigInt({ min: 0n, max: 1000n * gwei });
  fc.assert(
    fc.property(
      fee,
      fee,
      fee,
      fee,
      fc.option(fc.tuple(fee, fee)),
      (baseFee, suggested, cap, maxPriorityFee, earlier) => {
        const [one, two] = earlier ?? [0n, 0n];
        const [low, high] = one < two ? [one, two] : [two, one];
        const previous = earlier === null ? undefined : { maxFee: high, priorityFee: low };
        const fees = planFees({
          baseFee,
          suggested,
          cap,
          maxPriorityFee,
          ...(previous === undefined ? {} : { previous }),
        });
        if (fees === undefined) {
          // Planning fails only when the cap leaves no room.
          const least = previous === undefined ? baseFee : previous.maxFee + previous.maxFee / 8n + 1n;
          assert.ok(
            cap < least ||
              cap < baseFee ||
              (previous !== undefined && cap < previous.priorityFee + previous.priorityFee / 8n + 1n) ||
              (previous !== undefined && cap < suggested),
          );
          return;
        }
        assert.ok(fees.maxFee <= cap && fees.maxFee >= baseFee && fees.priorityFee <= fees.maxFee);
        if (previous !== undefined) {
          assert.ok(fees.maxFee * 10n >= previous.maxFee * 11n);
          assert.ok(fees.priorityFee * 10n >= previous.priorityFee * 11n);
        } else assert.ok(fees.priorityFee <= maxPriorityFee);
      },
    ),
    { numRuns: 2000 },
  );
});

test("classifies each client's broadcast errors, and leaves unknown ones unclassified", () => {
  const cases: [string, string][] = [
    ["already known", "known"],
    ["Known transaction: 0x12", "known"],
    ["ALREADY_EXISTS: already known", "known"],
    ["transaction already imported", "known"],
    ["nonce too low: next nonce 5, tx nonce 3", "nonce-too-low"],
    ["OldNonce, Current nonce: 3, nonce of rejected tx: 1", "nonce-too-low"],
    ["Nonce too low. Expected nonce to be 1 but got 0.", "nonce-too-low"],
    ["replacement transaction underpriced", "underpriced"],
    ["transaction underpriced: tip needed 1, tip permitted 0", "underpriced"],
    ["max fee per gas less than block base fee: address 0x1", "underpriced"],
    ["insufficient funds for gas * price + value", "insufficient-funds"],
    ["Insufficient funds for gas * price + value", "insufficient-funds"],
    ["Sender doesn't have enough funds to send tx", "insufficient-funds"],
    ["transaction gas price below minimum: gas tip cap 2000000000, minimum needed 25000000000", "underpriced"],
    ["intrinsic gas too low", "invalid"],
    ["exceeds block gas limit", "invalid"],
    ["internal error", "unknown"],
    ["fetch failed", "unknown"],
  ];
  for (const [message, verdict] of cases)
    assert.equal(classifyBroadcastError(new Error("RPC request failed", { cause: { message } })), verdict, message);
});

test("finds revert data in each client's error format, including older Nethermind's prefix", () => {
  const error = (data: unknown): Error =>
    new Error("outer", { cause: Object.assign(new Error("VM execution error."), { data }) });
  for (const data of ["0xdeadbeef", "Reverted 0xdeadbeef", { data: "0xdeadbeef" }]) {
    assert.equal(revertDataIn(error(data)), "0xdeadbeef");
  }
  assert.equal(revertDataIn(error("Reverted")), undefined);
  assert.equal(revertData(error("Reverted")), "0x");
  assert.equal(revertData(new Error("execution reverted")), "0x");
  assert.equal(revertData(new Error("fetch failed")), undefined);
});
