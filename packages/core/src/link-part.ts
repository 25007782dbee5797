import { deflateSync, inflateSync } from "fflate";
import { fromUtf8, utf8 } from "./bytes.ts";
import { canonicalJson, readJson } from "./canonical-json.ts";

/**
 * Packs JSON so that it fits into the fragment of an address: base64url of its canonical form.
 *
 * @param json Plain JSON.
 */
export function toLinkPart(json: unknown): string {
  return toBase64Url(utf8(canonicalJson(json)));
}

/**
 * Packs JSON more tightly, for a QR code: a point, then base64url of its deflated form.
 *
 * @param json Plain JSON.
 * @param dictionary Text that such JSON usually contains. Readers need the same one.
 */
export function toDenseLinkPart(json: unknown, dictionary?: Uint8Array): string {
  return `.${toBase64Url(deflateSync(utf8(canonicalJson(json)), { level: 9, ...(dictionary && { dictionary }) }))}`;
}

/**
 * Bytes as text for addresses.
 *
 * @param bytes Any.
 * @returns Base64url without padding.
 */
export function toBase64Url(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Most that a part may unfold to, bytes: the rest is cut off. */
const MAX_INFLATED_BYTES = 4 * 1_048_576;

/**
 * Reads what {@link toLinkPart} or {@link toDenseLinkPart} packed.
 *
 * @param part From an address that anybody may have written.
 * @param dictionary That it was packed with, if any.
 * @throws Error when it is no packed JSON.
 */
export function fromLinkPart(part: string, dictionary?: Uint8Array): unknown {
  const isDense = part.startsWith(".");
  const binary = atob((isDense ? part.slice(1) : part).replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  if (!isDense) return readJson(fromUtf8(bytes));
  return readJson(
    fromUtf8(inflateSync(bytes, { out: new Uint8Array(MAX_INFLATED_BYTES), ...(dictionary && { dictionary }) })),
  );
}
