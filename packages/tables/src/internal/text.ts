import type { Doubt } from "../types.ts";
import { createDecoder, createEncodingCheck, type FoundEncoding } from "./encodings.ts";
import type { Bytes } from "./source.ts";

/** A text whose encoding is known. */
export type OpenText = {
  readonly encoding: string;
  /** Why it's that one. */
  readonly evidence: string;
  /** If another one fits as well. */
  readonly doubts: readonly Doubt[];
  /** The text from its beginning, without its mark. */
  pieces(): AsyncGenerator<string, void>;
};

/**
 * Finds the encoding of a text of any size: every byte is looked at, since a name in the last line counts as well.
 *
 * @param bytes Opens the file anew each time.
 * @param encoding Where it's known.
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
      for await (const piece of bytes()) yield decoder.decode(piece);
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
