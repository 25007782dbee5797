import { type ConsentRequest, parseConsentRequest } from "@quorate/proofs/internal";
import { readShared } from "../../../lib/share.ts";

/**
 * Reads a request for consent.
 *
 * @throws FatalError `SHARED_TEXT_INVALID`, `CONSENT_REQUEST_INVALID`.
 */
export function readRequest(text: string): ConsentRequest {
  return parseConsentRequest(readShared(text, "a request for consent"));
}
