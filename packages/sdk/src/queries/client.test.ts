import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { developmentVerifiers, parseVerificationKey } from "@quorate/proofs/internal";
import { testHash } from "@quorate/testkit";
import { getTrustedProofs } from "./client.ts";

test("accepts the development verifiers on local chains only, and the network's own everywhere", () => {
  assert.deepEqual(getTrustedProofs({ chainId: 31_337 }).verifiers, developmentVerifiers);
  const verifiers = { scorecard: [testHash(1)] };
  assert.deepEqual(getTrustedProofs({ chainId: 1, verifiers }).verifiers, { "sealed-answer": [], ...verifiers });
});

test("reads the network's published verification keys", () => {
  const file = new URL("../../../../circuits/keys/scorecard.json", import.meta.url);
  const { verificationKey } = JSON.parse(readFileSync(file, "utf8"));
  const { verificationKeys } = getTrustedProofs({ chainId: 1, verificationKeys: { scorecard: verificationKey } });
  assert.deepEqual(verificationKeys.scorecard, parseVerificationKey(verificationKey));
});
