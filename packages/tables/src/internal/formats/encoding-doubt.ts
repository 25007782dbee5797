// A file that isn't UTF-8 doesn't say what it is, and a guess turns Hélène into Hélčne. So the user picks by its names.
import type { Doubt } from "../../types.ts";
import { createDecoder, detectUtf16 } from "./encodings.ts";

/** What spreadsheets save. Any other can be stated. */
const OFFERED: readonly string[] = [
  ...[1252, 1250, 1251, 1253, 1254].map((page) => `windows-${page}`),
  ...["macintosh", "cp850", "shift_jis", "gbk", "big5", "euc-kr"],
];
const MAX_WORDS = 2_000;
const SHOWN_WORDS = 3;
const MAX_SHOWN_LENGTH = 30;

/**
 * Offers the encodings that can decode a file's words, each with a few of them.
 *
 * @param isByVoters Then invalid bytes rule out no encoding, since one ballot could have them.
 */
export async function askEncoding(
  start: Uint8Array,
  pieces: AsyncIterable<Uint8Array>,
  isByVoters: boolean,
): Promise<Doubt> {
  const order = detectUtf16(start);
  const words = order === undefined ? await listWords(pieces) : [start.subarray(0, 2 * MAX_SHOWN_LENGTH)];
  const isDamagedUtf8 = isByVoters && words.some((word) => tryDecoding([word], "utf-8", true));
  const offered =
    order === undefined ? [...OFFERED, ...(isDamagedUtf8 ? ["utf-8"] : [])] : [order, "utf-16le", "utf-16be"];

  const shown = new Set(words.slice(0, SHOWN_WORDS).keys());
  const readings: { readonly value: string; readonly texts: readonly string[] }[] = [];
  for (const value of offered) {
    const texts = tryDecoding(words, value, !isByVoters && order === undefined);
    const differences = readings.map((earlier) => earlier.texts.findIndex((text, at) => text !== texts?.[at]));
    if (texts === undefined || differences.includes(-1)) continue;

    // No two readings may look the same.
    for (const at of differences) shown.add(at);
    readings.push({ value, texts });
  }

  const toName = (text = ""): string => text.slice(0, MAX_SHOWN_LENGTH).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, "\ufffd");
  return {
    option: "encoding",
    question: "It isn't UTF-8. Which letters are right? If none are, save it as UTF-8.",
    readings: readings.map(({ value, texts }) => ({
      value,
      meaning: [...shown].map((at) => toName(texts[at])).join(", "),
    })),
  };
}

/** Whether an encoding that was saved for another file can answer this one's doubt. It needn't be among the readings. */
export function canAnswer({ readings }: Doubt, saved: string): boolean {
  const isUtf16 = (name: unknown): boolean => /^utf-16/i.test(String(name));
  return isUtf16(readings[0]?.value) ? isUtf16(saved) : !/^utf/i.test(saved);
}

/** The words with a byte beyond ASCII, commonest first. The second byte of an East Asian character is at least 0x40. */
async function listWords(pieces: AsyncIterable<Uint8Array>): Promise<readonly Uint8Array[]> {
  // DOS has a character for each byte, in one code unit.
  const alphabet = createDecoder("cp850").decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  const counts = new Map<string, number>();
  const count = (word: string): void => {
    if (/\P{ASCII}/u.test(word) && counts.size < MAX_WORDS) counts.set(word, (counts.get(word) ?? 0) + 1);
  };

  let rest = "";
  for await (const piece of pieces) {
    const words = (rest + createDecoder("cp850").decode(piece)).split(/[^@-\uffff]+/);
    rest = words.pop() ?? "";
    words.forEach(count);
    if (counts.size >= MAX_WORDS) break;
  }
  count(rest);

  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  return sorted.map(([word]) => Uint8Array.from(word, (character) => alphabet.indexOf(character)));
}

function tryDecoding(words: readonly Uint8Array[], encoding: string, isStrict: boolean): readonly string[] | undefined {
  const decoder = createDecoder(encoding, isStrict);
  try {
    return words.map((word) => decoder.decode(word) + decoder.end());
  } catch {
    return undefined;
  }
}
