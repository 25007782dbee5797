/**
 * An encoding with two bytes for a character, and whether a pair is one of its everyday characters or punctuation
 * marks.
 */
const ENCODINGS: Readonly<Record<string, (lead: number, trail: number) => boolean>> = {
  shift_jis: (lead) => (lead >= 0x81 && lead <= 0x83) || (lead >= 0x88 && lead <= 0x98),
  "euc-kr": (lead, trail) => trail >= 0xa1 && (lead === 0xa1 || lead === 0xa3 || (lead >= 0xb0 && lead <= 0xc8)),
  gbk: (lead, trail) => trail >= 0xa1 && (lead === 0xa1 || lead === 0xa3 || (lead >= 0xb0 && lead <= 0xd7)),
  big5: (lead) => lead === 0xa1 || (lead >= 0xa4 && lead <= 0xc6),
};

/**
 * Finds the encodings of Japanese, Korean and Chinese that fit a text. Byte by byte, such a text can pass for Greek or
 * Russian.
 *
 * @param lines Those with bytes beyond ASCII, each byte as a character.
 * @returns Each with a word as it would read.
 */
export function findEastAsian(
  lines: readonly string[],
): readonly { readonly encoding: string; readonly word: string }[] {
  return Object.entries(ENCODINGS).flatMap(([encoding, isCommon]) => {
    const decoder = new TextDecoder(encoding);
    const text = decoder.decode(Uint8Array.from(lines.join("\n"), (character) => character.charCodeAt(0)));
    const pairs = lines.flatMap((line) => line.match(/[\x80-\xff][\x40-\xfe]?/g) ?? []);
    const common = pairs.filter((pair) => pair.length === 2 && isCommon(pair.charCodeAt(0), pair.charCodeAt(1)));
    // An accent and the letter after it make a pair too, but in the middle of a Latin word.
    const words = text.match(/(?<![\p{L}\ufffd])[\p{sc=Han}\p{sc=Hangul}\p{scx=Hira}\p{scx=Kana}]{2,}/gu) ?? [];
    const [word] = words;
    const fits = common.length >= pairs.length * 0.8 && words.join("").length >= pairs.length / 2;
    return fits && word !== undefined ? { encoding, word: word.slice(0, 20) } : [];
  });
}
