import type { EnvelopeKind } from "../bodies.ts";

/** Whether a message belongs to the requests topic and names its market in its body, rather than to a job's topic. */
export function belongsToRequests<E extends { readonly kind: EnvelopeKind }>(
  envelope: E,
): envelope is Extract<E, { readonly kind: "request" | "requirements" }> {
  return envelope.kind === "request" || envelope.kind === "requirements";
}
