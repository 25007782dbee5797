// A site requests consent by linking to a hosted web app, which redirects back with the consent.
import { checkOptions, type Hex, toLinkPart } from "@quorate/core/internal";
import { type ConsentRequest, consentRequestToJson, parseConsentRequest } from "@quorate/proofs/internal";
import { type LinkParameters, linkTo, returned } from "@quorate/receipt-check/internal/links";
import { type ConsentFile, parseConsentFile } from "./subject/handover.ts";

export {
  checkReturnAddress,
  parseReceiptRequest,
  type ReceiptRequest,
  receiptLink,
  returnWithReceipt,
} from "@quorate/receipt-check/internal/links";

const CONSENT = "#quorate-consent=";

/**
 * Creates the link that asks a person for consent. The page explains what you would learn. If they agree, it redirects
 * to your page, where {@link returnedConsent} reads the consent.
 *
 * @param request From `asker.prepare`.
 * @throws FatalError `RETURN_ADDRESS_INVALID`; `CONSENT_REQUEST_INVALID` naming the fields.
 */
export function consentLink(request: ConsentRequest, parameters: LinkParameters): string {
  checkOptions("consentLink", parameters, { app: true, back: true });
  const json = consentRequestToJson(request);
  return linkTo(`consent/${toLinkPart(json)}`, parameters, parseConsentRequest(json).askerName);
}

/**
 * Reads the consent from the URL that a person was redirected to. Pass its `consent` to `asker.quote`.
 *
 * @param address Your page's `location.href`, including the fragment.
 * @param query The query that the consent must be for.
 * @returns Undefined if there's none, for example because they declined.
 * @throws FatalError `CONSENT_FILE_INVALID`, `CONSENT_FILE_OTHER_QUERY`.
 */
export function returnedConsent(address: string, query: Hex): ConsentFile | undefined {
  const json = returned(address, CONSENT);
  return json === undefined ? undefined : parseConsentFile(json.value, query);
}

/**
 * Builds the redirect URL that {@link returnedConsent} reads. The consent is encrypted to the provider, so it's safe in
 * a URL.
 *
 * @param back From {@link checkReturnAddress}.
 */
export function returnWithConsent(back: string, consent: ConsentFile): string {
  return `${back}${CONSENT}${toLinkPart(consent)}`;
}
