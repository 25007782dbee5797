// Stands for your loan system. An application has one record, which gets its decision later.
import { hash } from "node:crypto";
import type { CheckResult, Store } from "quorate/sdk/node";

type Decisions = Pick<Store, "get" | "put">;

/** `isYes` is false if the proof might be forged, as any on a testnet can be. */
export function isApproved(result: CheckResult, testKeys = false): boolean {
  if (testKeys && result.keyRisk === "test-keys") return result.status === "yes";
  return result.isYes === true;
}

/** Keeps the name that a check asks about, because its result names nobody. */
export function saveApplication(decisions: Decisions, id: string, name: string): Promise<void> {
  return decisions.put(toKey(id), JSON.stringify({ id, name, status: "pending" }));
}

export async function findName(decisions: Decisions, id: string): Promise<string | undefined> {
  return JSON.parse((await decisions.get(toKey(id))) ?? "{}").name;
}

/** A result can arrive twice, so this must be safe to repeat. */
export async function saveDecision(decisions: Decisions, result: CheckResult, testKeys = false): Promise<void> {
  const { id, statement, status } = result;
  const name = await findName(decisions, id);
  await decisions.put(
    toKey(id),
    JSON.stringify({ id, name, statement, status, approved: isApproved(result, testKeys) }),
  );
}

function toKey(id: string): string {
  return `decision-${hash("sha256", id)}`;
}
