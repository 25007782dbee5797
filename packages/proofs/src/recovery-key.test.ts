import assert from "node:assert/strict";
import { test } from "node:test";
import { bytesToHex } from "viem";
import { generateRecoveryKey, recoverSubjectSecret } from "./recovery-key.ts";

const KEY = "0123456789ABCDEFGHJKMNPQRSTVP7FK";
const SECRET = "0xa1638bd52279c351ff89c596a8e3e550f094fb173c2743c1d3c774328b81428e";

test("a recovery key gives the same secret however it's typed", () => {
  for (const typed of [KEY, ` ${KEY.toLowerCase()}\n`, KEY.replace("0123", "Ol23 – ")])
    assert.equal(bytesToHex(recoverSubjectSecret(typed)), SECRET);
});

test("rejects a typo at any position, and a key of another length", () => {
  const typos = [...KEY].map((character, at) => KEY.slice(0, at) + (character === "X" ? "Y" : "X") + KEY.slice(at + 1));
  for (const typed of [...typos, "", KEY.slice(0, 16), `${KEY}0`])
    assert.throws(() => recoverSubjectSecret(typed), { code: "RECOVERY_KEY_INVALID" });
});

test("generated keys are valid and differ", () => {
  const key = generateRecoveryKey();
  assert.match(key, /^\w{4}(-\w{4}){7}$/);
  assert.notDeepEqual(recoverSubjectSecret(key), recoverSubjectSecret(generateRecoveryKey()));
});
