import { dateReadings } from "./dates.ts";
import { hasExponent, numberIn } from "./numbers.ts";

/**
 * What a cell looks like. `address` covers accounts, email addresses and URLs, and `other` is text that reads like a
 * sentence.
 */
export type Shape = "empty" | "number" | "date" | "address" | "name" | "other";

const ADDRESS = /^(?:0x[\da-f]{8,}|[^\s@]+@[^\s@]+\.[^\s@]+|@\w+|[a-z]+:\/\/\S+|[\w.-]+\.eth)$/i;
/** Lowercase words within the names of people and companies. */
const PARTICLE = /^(?:van|von|de[lnr]?|d[aiou]s?|l[ae]|te[nr]|zu|bin|bint|ibn|al|el|y|&|[a-z]{1,2}['’-]\p{Lu}.*)$/u;

/** Anything longer is prose. */
const MAX_LENGTH = 300;

/** Whether a trimmed cell's shape is `number`, which is quicker to tell than its shape. */
export function isNumberCell(text: string): boolean {
  return text.length <= MAX_LENGTH && (numberIn(text) !== undefined || hasExponent(text));
}

/** Classifies a trimmed cell. */
export function classifyCell(text: string): Shape {
  if (text === "") return "empty";
  if (text.length > MAX_LENGTH) return "other";
  if (ADDRESS.test(text)) return "address";
  if (isNumberCell(text)) return "number";
  if (Object.keys(dateReadings(text)).length > 0) return "date";
  const words = text.split(/\s+/);
  if (words.length > 5 || /[:!?()=*#©]|\b(19|20)\d\d\b/.test(text) || !/[\p{L}\p{N}]/u.test(text)) return "other";
  return words.length === 1 || words.every((word) => !/^\p{Ll}/u.test(word) || PARTICLE.test(word)) ? "name" : "other";
}

/** Whether a shape is a value, which titles and headings normally don't contain. */
export function isValue(shape: Shape): boolean {
  return shape === "number" || shape === "date" || shape === "address";
}

const PLACEHOLDER = /^(?:n\/?a|none|null|nan|tb[ad]|unknown|missing|absent|pending|keine?|k\.? ?a\.?|[-–—?]+)$/i;

/** Whether a cell has what people type for a missing value. */
export function isPlaceholder(text: string): boolean {
  return PLACEHOLDER.test(text);
}

/** Headings that aren't anybody's name. */
const HEADING =
  /^(?:names?|namen|(?:sur|nick|user|file|first|last|full|vor|nach|familien|kunden)name|nom|nombre|naam|e?mail|id|nr|address(?:es)?|adresse|accounts?|wallets?|participants?|entrants?|attendees?|recipients?|teilnehmer(?:innen)?|url|amount|betrag|(?:personal|kunden)(?:nummer|nr))$/;
/** Words that appear in headings, but may also appear in rows. */
const HEADING_PART =
  /^(?:person|member|employee|student|customer|candidate|voter|donor|bidder|street|phone|telefon|e|first|second|last|full|given|family|group|gruppe|team|class|klasse|project|item|meter|reading|period|price|quantity|value|wert|date|datum|day|time|timestamp|year|month|city|country|number|no|type|status|title|description|comments?|notes?|list|file|text|word|input|ballots?|votes?|count|tickets?)$/;

/** Splits text into lowercase words and numbers. */
export function splitWords(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** Whether a cell says by itself that it's a heading: `Name`, `E-mail address`, `first_name`. */
export function isHeadingWord(text: string): boolean {
  return isMadeOfHeadingWords(text) && splitWords(text).some((word) => HEADING.test(word));
}

/** Whether a cell could be a heading by its words: `Price` could, although it's also a surname. */
export function isMadeOfHeadingWords(text: string): boolean {
  if (text.length > 60 || /@|^no\s/i.test(text)) return false;
  const words = splitWords(text);
  return words.length > 0 && words.every((word) => HEADING.test(word) || HEADING_PART.test(word));
}

const ORDINALS = [
  /^(?:first|erste?)$/,
  /^(?:second|zweite?)$/,
  /^(?:third|dritte?)$/,
  /^(?:fourth|vierte?)$/,
  /^(?:fifth|fünfte?)$/,
  /^sixth$/,
  /^seventh$/,
  /^eighth$/,
  /^ninth$/,
  /^tenth$/,
];
const CHOICE = /^(?:choice|preference|pref|rank|ranking|pick|vote|wahl|wunsch|präferenz|rang|choix|opción|keuze)$/;

/** Whether a lowercase word means a choice on a ballot. */
export function isChoiceWord(word: string): boolean {
  return CHOICE.test(word);
}

/** The rank that a ballot's column stands for: 2 for `2`, `Choice 2`, `Ward 7 2nd preference` or `Second choice`. */
export function parseRank(heading: string): number | undefined {
  if (/^[1-9]\d{0,2}$/.test(heading)) return Number(heading);

  const words = heading.toLowerCase().match(/\p{L}+|\d+/gu) ?? [];
  const isChoice = words.some(isChoiceWord) || /^\d+(?:st|nd|rd|th|\.)$/i.test(heading);
  const ordinals = listOrdinals(heading);
  const ranks = ordinals.length > 0 ? ordinals : words.map(Number).filter((rank) => rank > 0 && Number.isFinite(rank));
  return isChoice && ranks.length === 1 ? ranks[0] : undefined;
}

function listOrdinals(heading: string): readonly number[] {
  return splitWords(heading)
    .map((word) => /^(\d+)(?:st|nd|rd|th)$/.exec(word)?.[1] ?? ORDINALS.findIndex((ordinal) => ordinal.test(word)) + 1)
    .map(Number)
    .filter((rank) => rank > 0);
}

/** Whether a heading can only mean this rank. In `Rank 1 (worst)`, other words may turn a plain number around. */
export function isCertainRank(heading: string, rank: number): boolean {
  const isBare = (heading.toLowerCase().match(/\p{L}+/gu) ?? []).every(isChoiceWord);
  return parseRank(heading) === rank && (isBare || listOrdinals(heading).length > 0);
}

/** Checks whether two column names differ only in case, spaces or punctuation. */
export function isSameColumn(a: string, b: string): boolean {
  return plain(a) === plain(b);
}

function plain(name: string): string {
  return name
    .normalize("NFKC")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}#]/gu, "");
}
