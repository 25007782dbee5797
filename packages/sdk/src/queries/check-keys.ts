import { parseVerificationKeys } from "@quorate/receipt-check/internal/questions";

/** Whether every published verification key is well formed. */
export function areKeysUsable(published: Readonly<Record<string, unknown>>): boolean {
  try {
    parseVerificationKeys(published);
    return true;
  } catch {
    return false;
  }
}
