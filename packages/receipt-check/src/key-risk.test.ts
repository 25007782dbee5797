import assert from "node:assert/strict";
import { test } from "node:test";
import type { Hex } from "viem";
import { checkReceipt } from "./check-receipt.ts";
import type { VerificationPoints } from "./internal/verification-key.ts";
import { findKeyRisk } from "./key-risk.ts";
import { mockProof, mockVerificationKey } from "./mock/proofs.ts";
import { mockQueryMarket } from "./mock/query-market.ts";
import { cipherOf } from "./query.ts";
import { parseReceipt, queryOfReceipt, receiptToJson } from "./receipt.ts";
import { describeKeyRisk } from "./verdict.ts";
import { developmentVerifiers, parseVerificationKey } from "./verifiers.ts";
import { verificationKeyOf } from "./verify.ts";

const testKey = verificationKeyOf("scorecard");
const other = parseVerificationKey({ ...mockVerificationKey(), contributors: ["Fennel", "Sorrel"] });
const safe: VerificationPoints = {
  ...other,
  alpha: [16428432848801857252194528405604668803277877773566238944394625302971855135431n, 0n],
  delta: testKey.beta,
};

function getRisk(changes: Partial<VerificationPoints>, chainId = 1, verifierCodeHash: Hex = "0x01") {
  return findKeyRisk({ chainId, circuit: "scorecard", verifierCodeHash }, { scorecard: { ...safe, ...changes } });
}

test("only a ceremony of several on the public phase 1 has no risk", () => {
  assert.equal(getRisk({}), undefined);
  assert.equal(getRisk({ contributors: ["Fennel", "fennel "] }), "one-contributor");
  assert.equal(getRisk({ alpha: other.alpha }), "unknown-phase-1");
});

test("code hashes and points outrank the claimed contributors", () => {
  for (const codeHash of developmentVerifiers.scorecard) assert.equal(getRisk({}, 1, codeHash), "test-keys");
  assert.equal(getRisk({ delta: testKey.delta }), "test-keys");
  assert.equal(getRisk({ delta: safe.gamma }), "test-keys");
  assert.equal(getRisk({ alpha: testKey.alpha }), "development-phase-1");
});

test("omitting the contributors or the key never makes keys look safe", () => {
  assert.equal(getRisk({ contributors: undefined }), "unknown-origin");
  assert.equal(findKeyRisk({ chainId: 1, circuit: "scorecard", verifierCodeHash: "0x01" }), "unknown-origin");
});

test("a local chain reports an unsafe ceremony, but not its usual test keys", () => {
  assert.equal(getRisk(testKey, 31_337), undefined);
  assert.equal(getRisk({ contributors: undefined }, 31_337), undefined);
  assert.equal(getRisk({ contributors: ["Fennel"] }, 31_337), "one-contributor");
});

test("a checker refuses a testnet's receipt with test keys unless told to, and then warns first", async () => {
  const market = mockQueryMarket();
  const attribute = { name: "age", unit: "", scale: 0, signed: false, description: "Age" };
  const statement = { kind: "attribute", attribute, relation: "at-least", value: "18" } as const;
  const moved = { ...parseReceipt(market.receipt({ statement })), chainId: 11_155_420 };

  const query = queryOfReceipt(moved);
  const cipher = cipherOf(true, moved.k, query);
  const receipt = receiptToJson({ ...moved, cipher, proof: mockProof([cipher, moved.nullifier, moved.root, query]) });
  const accepts = { ...market.accepts, chainId: moved.chainId };

  assert.deepEqual((await checkReceipt(receipt, { accepts })).facts, { refusal: "RECEIPT_TEST_KEYS" });
  const { sentence } = await checkReceipt(receipt, { accepts: { ...accepts, testKeys: true } });
  assert.match(sentence, /^Test keys: answers can be forged by anyone\. The proof is valid/);
});

test("each risk has its own warning", () => {
  assert.match(describeKeyRisk("development-phase-1"), /development phase 1/);
  assert.match(describeKeyRisk("one-contributor"), /only one contributor/);
  assert.match(describeKeyRisk("unknown-phase-1"), /unknown phase 1/);
  assert.match(describeKeyRisk("unknown-origin"), /who made them/);
});
