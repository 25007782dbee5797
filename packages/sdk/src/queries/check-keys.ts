import { parseVerificationKeys } from "@quorate/proofs";

/** Whether every published verification key is well formed. */
export function areKeysUsable(published: Readonly<Record<string, unknown>>): boolean {
  try {
    parseVerificationKeys(published);
    return true;
  } catch {
    return false;
  }
}
