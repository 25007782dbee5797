import { FatalError } from "@quorate/core";

/** A code's alphabet omits I, L, O and U, which are easily confused. */
const CODE = /^[0-9A-HJKMNP-TV-Z]{16}$/;

/**
 * Normalizes a typed enrollment code. It ignores case, spaces and dashes, and reads O as 0 and I or L as 1.
 *
 * @returns The code as the provider printed it, such as `7K2M-9QXR-4TWA-B3CD`.
 * @throws FatalError `ENROLMENT_CODE_INVALID`.
 */
export function parseEnrollmentCode(text: string): string {
  const letters = text
    .replace(/[^\p{L}\p{N}]/gu, "")
    .toUpperCase()
    .replaceAll("O", "0")
    .replace(/[IL]/g, "1");
  if (!CODE.test(letters)) {
    throw new FatalError(
      "ENROLMENT_CODE_INVALID",
      "An enrollment code has 16 letters and digits, like 7K2M-9QXR-4TWA-B3CD. " +
        `${letters.length === 16 ? "This one has a character that codes never have" : `This one has ${letters.length}`}. ` +
        "Compare it with what the provider gave you.",
      { docsPath: "use/queries.md#give-consent" },
    );
  }
  return letters.replace(/(.{4})(?=.)/g, "$1-");
}
