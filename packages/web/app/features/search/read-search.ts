import type { Address, Hex } from "viem";

/** What was typed or pasted into the search. */
export type Search =
  /** A link to a page of this app, on any host. */
  | { readonly kind: "page"; readonly fragment: string }
  | { readonly kind: "address"; readonly address: Address }
  | { readonly kind: "id"; readonly id: Hex }
  | { readonly kind: "text"; readonly text: string };

/** Without the punctuation of a sentence around the link. */
const PAGE = /#\/[a-z]\S*[^\s.,;:!?)>\]"']/;
/** Alone, or in a text such as a block explorer's link. */
const WHOLE_HEX = /\b(?:0x)?([0-9a-f]{64}|[0-9a-f]{40})\b/;
/** As the app shortens IDs, or as people type that. */
const SHORT_HEX = /^(?:0x)?([0-9a-f]+)\s*(?:…|\.{2,3})\s*([0-9a-f]*)$/;

export function readSearch(typed: string): Search {
  const [fragment] = PAGE.exec(typed) ?? [];
  if (fragment !== undefined) return { kind: "page", fragment };

  const text = typed.trim().toLowerCase();
  const [, digits] = WHOLE_HEX.exec(text) ?? [];
  if (digits === undefined) return { kind: "text", text };
  return digits.length === 40 ? { kind: "address", address: `0x${digits}` } : { kind: "id", id: `0x${digits}` };
}

/** Whether a search's text is an ID's short form or a part of it, or has only words of the name. */
export function isMatch(text: string, { id = "", name = "" }: { id?: string; name?: string | undefined }): boolean {
  if (text === "") return false;

  const hex = id.toLowerCase();
  const [, start, end = ""] = SHORT_HEX.exec(text) ?? [];
  if (start !== undefined && hex.startsWith(`0x${start}`) && hex.endsWith(end)) return true;

  const words = simplify(text).split(/\s+/);
  return hex.includes(text) || words.every((word) => simplify(name).includes(word));
}

function simplify(text: string): string {
  return text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
}
