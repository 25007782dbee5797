import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { parseEnrollmentCode } from "./enrollment-code.ts";

test("normalizes an enrollment code, and rejects an invalid one before sending it", async () => {
  for (const typed of ["7K2M-9QXR-0T1A-B3CD", "7k2m 9qxr ot1a b3cd", "7K2M9QXROTlAB3CD", " 7k2m–9qxr—0tia–b3cd\n"])
    assert.equal(parseEnrollmentCode(typed), "7K2M-9QXR-0T1A-B3CD");
  for (const typed of ["", "7K2M-9QXR", "7K2M-9QXR-0T1A-B3CU", "7K2M-9QXR-0T1A-B3CDE"])
    await assertCode(async () => parseEnrollmentCode(typed), "ENROLMENT_CODE_INVALID");
});
