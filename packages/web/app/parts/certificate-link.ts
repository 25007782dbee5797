import type { Certificate } from "@quorate/sdk";
import { certificateLinkPart } from "@quorate/sdk/internal/certificates";

/** The last segment of a certificate's link. */
export type FittedLink = {
  readonly part: string;
  /** Whether the evidence was left out to make it fit. */
  readonly isShortened: boolean;
};

/** Fits a certificate into a link, if need be without its evidence. Undefined if it's still too long. */
export function fitLink(certificate: Certificate, maxLength: number): FittedLink | undefined {
  const { evidence, ...rest } = certificate;
  const short = certificateLinkPart(rest);
  if (short.length > maxLength) return undefined;

  const whole = evidence === undefined ? short : certificateLinkPart(certificate);
  return whole.length <= maxLength ? { part: whole, isShortened: false } : { part: short, isShortened: true };
}
