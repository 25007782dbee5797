import { hash } from "node:crypto";
import type { CheckResult, Store } from "quorate/sdk/node";

/** `isYes` is false if the proof might be forged, as any on a testnet can be. */
export function isApproved(result: CheckResult, testKeys = false): boolean {
  if (testKeys && result.keyRisk === "test-keys") return result.status === "yes";
  return result.isYes === true;
}

/** Stands for your loan system. A result can arrive twice, so this must be safe to repeat. */
export async function saveDecision(
  decisions: Pick<Store, "put">,
  result: CheckResult,
  testKeys = false,
): Promise<void> {
  const { id, statement, status } = result;
  const decision = { id, statement, status, approved: isApproved(result, testKeys) };
  await decisions.put(`decision-${hash("sha256", id)}`, JSON.stringify(decision));
}
