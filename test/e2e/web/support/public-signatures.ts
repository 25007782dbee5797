import assert from "node:assert/strict";

/** Messages whose signatures reach a relay, a data provider or the chain anyway. No secret is derived from these. */
const PUBLIC_TYPES: ReadonlySet<string> = new Set(["Envelope", "Permit", "SealedQuestion"]);

/** Fails for every type of message that isn't known to be public, so a new source of secrets can't slip through. */
export function assertPublic(types: readonly string[], channel: string): void {
  const others = types.filter((type) => !PUBLIC_TYPES.has(type));
  assert.deepEqual(others, [], `${channel} saw signatures from which a secret may follow`);
}
