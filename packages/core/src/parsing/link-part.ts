import { deflateSync, inflateSync } from "fflate";
import { fromUtf8, utf8 } from "../bytes.ts";
import { canonicalJson, readJson } from "./canonical-json.ts";

/** Encodes JSON for a URL fragment, as base64url of its canonical form. */
export function toLinkPart(json: unknown): string {
  return toBase64Url(utf8(canonicalJson(json)));
}

/**
 * Encodes JSON compactly for a QR code: a dot, then base64url of the deflated JSON.
 *
 * @param dictionary Text that such JSON usually contains. Readers need the same one.
 */
export function toDenseLinkPart(json: unknown, dictionary?: Uint8Array): string {
  return `.${toBase64Url(deflateSync(utf8(canonicalJson(json)), { level: 9, ...(dictionary && { dictionary }) }))}`;
}

/** Encodes bytes as unpadded base64url. */
export function toBase64Url(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * Decodes base64url.
 *
 * @throws Error if it's malformed.
 */
export function fromBase64Url(text: string): Uint8Array {
  return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (char) => char.charCodeAt(0));
}

/** Inflated data beyond this size is truncated. */
const MAX_INFLATED_BYTES = 4 * 1_048_576;

/**
 * Decodes untrusted output of {@link toLinkPart} or {@link toDenseLinkPart}.
 *
 * @param dictionary The one that it was encoded with, if any.
 * @throws Error if it isn't encoded JSON.
 */
export function fromLinkPart(part: string, dictionary?: Uint8Array): unknown {
  const isDense = part.startsWith(".");
  const bytes = fromBase64Url(isDense ? part.slice(1) : part);
  if (!isDense) return readJson(fromUtf8(bytes));
  return readJson(
    fromUtf8(inflateSync(bytes, { out: new Uint8Array(MAX_INFLATED_BYTES), ...(dictionary && { dictionary }) })),
  );
}
