// Receipts from the first release must stay readable. They're in test/vectors/released.json.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Circuit } from "@quorate/receipt-check/internal/questions";
import {
  developmentVerifiers,
  parseReceipt,
  queryOfReceipt,
  type VerifyReceiptParameters,
  verificationKeyOf,
  verifyProof,
  verifyReceipt,
} from "@quorate/receipt-check/internal/questions";
import { assertCode } from "@quorate/testkit";
import type { Address, Hex } from "viem";

const released = JSON.parse(
  readFileSync(new URL("../../../test/vectors/released.json", import.meta.url), "utf8"),
) as Readonly<{
  verifiers: Readonly<Record<Circuit, readonly Hex[]>>;
  questions: readonly { answer: boolean; receipt?: unknown }[];
  scorecards: readonly { answer: boolean; receipt: unknown }[];
}>;
const shown = [...released.questions, ...released.scorecards].flatMap(({ answer, receipt }) =>
  receipt === undefined ? [] : [{ answer, receipt: parseReceipt(receipt) }],
);

const acceptedFor = (receipt: (typeof shown)[number]["receipt"]): VerifyReceiptParameters => ({
  chainId: receipt.chainId,
  market: receipt.market as Address,
  providers: [receipt.provider],
  verifiers: released.verifiers,
  now: receipt.statement.asOf,
});

test("first-release receipts verify under their verifiers' keys, for both answers and both circuits", async () => {
  const kinds = shown.map(({ answer, receipt }) => `${receipt.circuit} ${answer}`);
  assert.deepEqual(kinds, ["sealed-answer true", "sealed-answer false", "scorecard true", "scorecard false"]);
  for (const { answer, receipt } of shown) {
    assert.equal((await verifyReceipt(receipt, acceptedFor(receipt))).answer, answer);
    assert.ok(developmentVerifiers[receipt.circuit].includes(receipt.verifierCodeHash));
  }
});

test("a first-release receipt with a flipped answer fails its proof", async () => {
  for (const { answer, receipt } of shown) {
    const changed = { ...receipt, cipher: receipt.cipher + (answer ? -1n : 1n) };
    await assertCode(verifyReceipt(changed, acceptedFor(receipt)), "RECEIPT_PROOF");
  }
});

test("first-release proofs fail under the current keys, and a receipt can't choose its key", async () => {
  for (const { receipt } of shown) {
    const { circuit, proof, cipher, nullifier, root } = receipt;
    const signals = [cipher, nullifier, root, queryOfReceipt(receipt)] as const;
    assert.equal(await verifyProof(circuit, proof, signals), true);
    assert.equal(await verifyProof(circuit, proof, signals, verificationKeyOf(circuit)), false);
    const [current] = developmentVerifiers[circuit];
    const renamed = { ...receipt, verifierCodeHash: current as Hex };
    const accepted = { ...acceptedFor(receipt), verifiers: developmentVerifiers };
    await assertCode(verifyReceipt(renamed, accepted), "RECEIPT_PROOF");
  }
});
