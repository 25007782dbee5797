import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { FailureCause, nameOf } from "../protocol/job.ts";
import { encodeFailure } from "./failure.ts";

test("a failure is encoded in five bytes", () => {
  assert.deepEqual(
    encodeFailure({ cause: FailureCause.NonZeroExit, exitCode: 0x01020304 }),
    Uint8Array.of(1, 1, 2, 3, 4),
  );
});

test("a failure has one canonical encoding", async () => {
  for (const failure of [
    { cause: 1, exitCode: 0 },
    { cause: 2, exitCode: 1 },
    { cause: 0, exitCode: 0 },
    { cause: 7, exitCode: 0 },
  ])
    await assertCode(() => encodeFailure(failure as never), "FAILURE_MALFORMED");
  await assertCode(() => encodeFailure({ cause: FailureCause.NonZeroExit, exitCode: 2 ** 32 }), "FAILURE_MALFORMED");
  await assertCode(() => encodeFailure({ cause: FailureCause.NonZeroExit, exitCode: -1 }), "FAILURE_MALFORMED");
});

test("nameOf returns a constant's name", () => {
  assert.equal(nameOf(FailureCause, 2), "Trap");
  assert.equal(nameOf(FailureCause, 99), "99");
});
