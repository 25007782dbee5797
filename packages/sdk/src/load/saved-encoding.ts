import { isAscii } from "node:buffer";
import { openText } from "@quorate/tables/internal";

/**
 * Compares a mapping's encoding with a file. Unicode shows itself beyond doubt, but among the older encodings the user
 * may have corrected the detection.
 *
 * @returns Whether it applies, and if so, another encoding that the file seems to have.
 */
export async function checkSavedEncoding(
  bytes: Uint8Array,
  saved: string,
): Promise<{ readonly applies: boolean; readonly likelier?: string }> {
  const isWorkbook = Buffer.from(bytes.subarray(0, 4)).toString("latin1") === "PK\x03\x04";
  const isUnicode = (name: string): boolean => /^utf/i.test(name);
  if (isWorkbook) return { applies: true };

  const { encoding, doubts } = await openText(() => [bytes]);
  const isPlain = encoding === "utf-8" && isAscii(bytes);
  if (isUnicode(saved) || (isUnicode(encoding) && !isPlain)) return { applies: saved.toLowerCase() === encoding };

  const isReading = doubts[0]?.readings.some(({ value }) => value === saved);
  if (isPlain || isReading || (await decode(bytes, saved)) === (await decode(bytes, encoding)))
    return { applies: true };
  return { applies: true, likelier: encoding };
}

/** Undefined for an unknown encoding or invalid bytes, which the table reader then explains. */
async function decode(bytes: Uint8Array, encoding: string): Promise<string | undefined> {
  try {
    let text = "";
    for await (const piece of (await openText(() => [bytes], encoding)).pieces()) text += piece;
    return text;
  } catch {
    return undefined;
  }
}
