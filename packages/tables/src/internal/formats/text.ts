import type { Doubt } from "../../types.ts";
import { askEncoding, canAnswer } from "./encoding-doubt.ts";
import { createDecoder, detectBom, detectUtf16 } from "./encodings.ts";
import type { Bytes } from "./source.ts";

/** The most to decode at once, so that a file in memory isn't held again as one text. */
const PIECE_BYTES = 2 ** 20;

/** A text file. */
export type OpenText = {
  /** While it's in doubt, the first reading's. */
  readonly encoding: string;
  /** Why this encoding was chosen. */
  readonly evidence: string;
  /** Set unless the encoding was stated, or the file has a byte order mark or is valid UTF-8. */
  readonly doubts: readonly Doubt[];
  /** Streams the text from the start, without its byte order mark. */
  pieces(): AsyncGenerator<string, void>;
};

type FoundEncoding = Omit<OpenText, "pieces">;

/**
 * Opens a text file of any size.
 *
 * @param isByVoters Then `stated` only answers a doubt, and invalid bytes become U+FFFD, so that no ballot stops a count.
 * @throws TableProblem for an unknown encoding.
 */
export async function openText(bytes: Bytes, stated?: string, isByVoters = false): Promise<OpenText> {
  const found = await settleEncoding(bytes, stated, isByVoters);
  const isStrict = !isByVoters && found.doubts.length === 0;
  return {
    ...found,
    async *pieces() {
      const decoder = createDecoder(found.encoding, isStrict);
      for await (const piece of readPieces(bytes)) yield decoder.decode(piece);
      yield decoder.end();
    },
  };
}

/** The question that a file raises unless its encoding is stated. A workbook raises none. */
export async function findEncodingDoubt(bytes: Uint8Array): Promise<Doubt | undefined> {
  const isWorkbook = String.fromCharCode(...bytes.subarray(0, 4)) === "PK\x03\x04";
  return isWorkbook ? undefined : (await findEncoding(() => [bytes], false)).doubts[0];
}

async function settleEncoding(bytes: Bytes, stated: string | undefined, isByVoters: boolean): Promise<FoundEncoding> {
  if (stated === undefined) return await findEncoding(bytes, isByVoters);

  createDecoder(stated);
  const asStated = { encoding: stated, evidence: "as you said", doubts: [] };
  if (!isByVoters) return asStated;

  const found = await findEncoding(bytes, isByVoters);
  return found.doubts.some((doubt) => /^utf-?8/i.test(stated) || canAnswer(doubt, stated)) ? asStated : found;
}

async function findEncoding(bytes: Bytes, isByVoters: boolean): Promise<FoundEncoding> {
  const start = await readStart(bytes);
  const marked = detectBom(start);
  if (marked !== undefined) return { encoding: marked, evidence: "the file begins with its mark", doubts: [] };

  // UTF-16 can pass for UTF-8 that is full of zeros.
  if (detectUtf16(start) === undefined && (await isUtf8(bytes)))
    return { encoding: "utf-8", evidence: "every letter is valid UTF-8", doubts: [] };

  const doubt = await askEncoding(start, readPieces(bytes), isByVoters);
  return { encoding: String(doubt.readings[0]?.value), evidence: "it isn't UTF-8", doubts: [doubt] };
}

async function isUtf8(bytes: Bytes): Promise<boolean> {
  const decoder = createDecoder("utf-8");
  try {
    for await (const piece of readPieces(bytes)) decoder.decode(piece);
    decoder.end();
    return true;
  } catch (error) {
    if (error instanceof TypeError) return false;
    throw error;
  }
}

async function* readPieces(bytes: Bytes): AsyncGenerator<Uint8Array, void> {
  for await (const piece of bytes())
    for (let at = 0; at < piece.length; at += PIECE_BYTES) yield piece.subarray(at, at + PIECE_BYTES);
}

/** The file's first piece. */
export async function readStart(bytes: Bytes): Promise<Uint8Array> {
  for await (const piece of readPieces(bytes)) return piece;
  return new Uint8Array();
}
