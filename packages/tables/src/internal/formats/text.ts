import type { Doubt } from "../../types.ts";
import { createDecoder, createEncodingCheck, type FoundEncoding } from "./encodings.ts";
import type { Bytes } from "./source.ts";

/** The most to decode at once, so that a file in memory isn't held again as one text. */
const PIECE_BYTES = 2 ** 20;

/** A text file with a known encoding. */
export type OpenText = {
  readonly encoding: string;
  /** Why this encoding was chosen. */
  readonly evidence: string;
  /** Set if another encoding fits too. */
  readonly doubts: readonly Doubt[];
  /** Streams the text from the start, without its byte order mark. */
  pieces(): AsyncGenerator<string, void>;
};

/**
 * Detects the encoding of a file of any size. It scans every byte, since a name in the last line counts too.
 *
 * @param encoding The encoding, if known.
 * @throws TableProblem
 */
export async function openText(bytes: Bytes, encoding?: string): Promise<OpenText> {
  const found = encoding === undefined ? await findEncoding(bytes) : { encoding, evidence: "as you said" };
  createDecoder(found.encoding);
  return {
    encoding: found.encoding,
    evidence: found.evidence,
    doubts: listEncodingDoubts(found),
    async *pieces() {
      const decoder = createDecoder(found.encoding);
      for await (const piece of bytes()) {
        for (let at = 0; at < piece.length; at += PIECE_BYTES)
          yield decoder.decode(piece.subarray(at, at + PIECE_BYTES));
      }
      yield decoder.end();
    },
  };
}

async function findEncoding(bytes: Bytes): Promise<FoundEncoding> {
  const check = createEncodingCheck();
  for await (const piece of bytes()) check.see(piece);
  return check.end();
}

function listEncodingDoubts({ readings }: FoundEncoding): readonly Doubt[] {
  if (readings === undefined) return [];
  return [
    {
      option: "encoding",
      question: "Which letters are right?",
      readings: readings.map(({ encoding, word }) => ({ value: encoding, meaning: word })),
    },
  ];
}
