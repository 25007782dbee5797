// Former names of `sdk/queries`.

import { findOffer } from "../queries/fetch-dataset.ts";
import { parseEnrollmentCode } from "../queries/subject/enrollment-code.ts";
import { toConsentFile } from "../queries/subject/handover.ts";

/** @deprecated Use {@link findOffer}. */
export const offerFor: typeof findOffer = findOffer;

/** @deprecated Use {@link parseEnrollmentCode}. */
export const readEnrolmentCode: typeof parseEnrollmentCode = parseEnrollmentCode;

/** @deprecated Use {@link toConsentFile}. */
export const consentFileOf: typeof toConsentFile = toConsentFile;
