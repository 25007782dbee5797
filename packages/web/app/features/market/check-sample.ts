import { cipherOf, parseReceipt, queryOfReceipt, verifyProof } from "@quorate/receipt-check/internal/questions";
// The receipt of an income question on a local market. To replace it, download one from a question's page.
import sample from "./sample-receipt.json" with { type: "json" };

/** Verifies the sample's Groth16 proof for a claimed answer. Only the true answer passes. */
export function checkSample(answer: boolean): Promise<boolean> {
  const receipt = parseReceipt(sample);
  const query = queryOfReceipt(receipt);
  const cipher = cipherOf(answer, receipt.k, query);

  return verifyProof(receipt.circuit, receipt.proof, [cipher, receipt.nullifier, receipt.root, query]);
}
