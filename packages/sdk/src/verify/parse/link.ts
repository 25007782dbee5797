// A link is the hash of an encrypted block, and its key. See docs/protocol/keys.md (Links).
import { concatBytes, FatalError, fromBase64Url, hex, listPastedParts, toBase64Url } from "@quorate/core/internal";
import { type Hex, hexToBytes, keccak256 } from "viem";

/** What a short link holds. */
export type Link = {
  /** SHA-256 of the announcement's block. */
  readonly hash: Hex;
  /** Decrypts the announcement and its results. Servers never see it. */
  readonly key: Hex;
};

const HASH_BYTES = 32;
const KEY_BYTES = 16;
const ROUTE = "#/link/";
const PART = /^[\w-]{64}$/;

/**
 * Makes a link's key. Messengers drop a dash or underscore from the end of a link, so it never ends with one.
 *
 * @param seed Secret bytes that always give the same key. Without them, it's random.
 */
export function generateLinkKey(seed: Uint8Array = crypto.getRandomValues(new Uint8Array(HASH_BYTES))): Hex {
  for (let bytes = keccak256(seed, "bytes"); ; bytes = keccak256(bytes, "bytes")) {
    const key = bytes.subarray(0, KEY_BYTES);
    if (/[a-z\d]$/i.test(toBase64Url(key.subarray(1)))) return hex(key);
  }
}

/** The 64 characters that end a link. */
export function formatLinkPart({ hash, key }: Link): string {
  return toBase64Url(concatBytes(hexToBytes(hash), hexToBytes(key)));
}

/** The URL that opens a link in a web app of its market. */
export function formatLink(app: string, link: Link): string {
  return new URL(`${ROUTE}${formatLinkPart(link)}`, app).href;
}

/** Whether a text is meant as an announcement's link, even if it's cut off. A file can quote one. */
export function isLink(text: string): boolean {
  return !text.trimStart().startsWith("{") && listPastedParts(text, ROUTE).length > 0;
}

/**
 * Finds the link in a text, or parses a link's last 64 characters. Its host is ignored: only the reader's own servers
 * are asked.
 *
 * @throws FatalError `LINK_INVALID`
 */
export function parseLink(text: string): Link {
  const links = listPastedParts(isLink(text) ? text : ROUTE + text.trim(), ROUTE);
  const [part, ...others] = new Set(links.flat().filter((each) => PART.test(each)));
  if (part === undefined)
    throw new FatalError("LINK_INVALID", "This link is incomplete or damaged. Ask the sender for the whole link.");
  if (others.length > 0) throw new FatalError("LINK_INVALID", "This text has several links. Paste only one.");

  const bytes = fromBase64Url(part);
  return { hash: hex(bytes.subarray(0, HASH_BYTES)), key: hex(bytes.subarray(HASH_BYTES)) };
}
