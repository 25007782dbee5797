import { FatalError } from "@quorate/core/internal";

/**
 * Ends a command that has printed its verdict on a certificate, link or receipt, so that only green exits with 0.
 *
 * @throws FatalError `VERDICT_OFFLINE`, `VERDICT_AMBER`
 */
export function requireGreen(verdict: string, hasCaveats: boolean): void {
  if (verdict === "unanchored") {
    throw new FatalError(
      "VERDICT_OFFLINE",
      "The chain wasn't read, so this could be forged. To verify it, leave out --offline.",
    );
  }
  if (verdict !== "accepted" || hasCaveats)
    throw new FatalError("VERDICT_AMBER", "Not fully verified. Read the verdict's caveats before you rely on it.");
}
