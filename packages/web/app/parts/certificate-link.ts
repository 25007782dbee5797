import type { Certificate } from "@quorate/sdk";
import { certificateLinkPart } from "@quorate/sdk/internal/certificates";
import { routes } from "../routes.ts";

/** The last segment of a certificate's link. */
export type FittedLink = {
  readonly part: string;
  /** Whether the evidence was left out to make it fit. */
  readonly isShortened: boolean;
};

/** Whether a text is meant as a certificate's link, even if it's cut off or has words around it. */
export function isCertificateLink(text: string): boolean {
  return !text.trimStart().startsWith("{") && text.includes(routes.certificate(""));
}

/** Fits a certificate into a link, if need be without its evidence. Undefined if it's still too long. */
export function fitLink(certificate: Certificate, maxLength: number): FittedLink | undefined {
  const { evidence, ...rest } = certificate;
  const short = certificateLinkPart(rest);
  if (short.length > maxLength) return undefined;

  const whole = evidence === undefined ? short : certificateLinkPart(certificate);
  return whole.length <= maxLength ? { part: whole, isShortened: false } : { part: short, isShortened: true };
}
