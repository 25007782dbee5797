import type { Hex } from "@quorate/core/internal";
import { type ConsentFile, parseConsentFile } from "@quorate/sdk/internal/queries";
import { readShared } from "../../lib/share.ts";

/** The setting that passes a consent to the asker, if both use the same browser. */
export function consentSetting(query: Hex): string {
  return `consent/${query.toLowerCase()}`;
}

/**
 * Reads a consent that came back.
 *
 * @throws FatalError `CONSENT_FILE_INVALID`, `CONSENT_FILE_OTHER_QUERY`.
 */
export function readConsentFile(text: string, query: Hex): ConsentFile {
  return parseConsentFile(readShared(text, "a consent"), query);
}
