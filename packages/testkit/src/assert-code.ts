import assert from "node:assert/strict";
import { isQuorateError, type QuorateError } from "@quorate/core";

/**
 * Asserts that a promise or function fails with an error code, and returns the error for further assertions.
 *
 * @throws AssertionError when it succeeds, throws something else, or another code.
 */
export async function assertCode(failing: Promise<unknown> | (() => unknown), code: string): Promise<QuorateError> {
  let thrown: unknown;
  try {
    await (typeof failing === "function" ? failing() : failing);
  } catch (error) {
    thrown = error;
  }
  if (thrown === undefined) assert.fail(`expected an error with code ${code}, but nothing failed`);
  assert.ok(isQuorateError(thrown), `expected a QuorateError with code ${code}, got ${describe(thrown)}`);
  assert.equal(thrown.code, code, `expected code ${code}, got ${describe(thrown)}`);
  return thrown;
}

function describe(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  return `${isQuorateError(thrown) ? thrown.code : thrown.name}: ${thrown.message}`;
}
