import { canAnswer, findEncodingDoubt, openText } from "@quorate/tables/internal";

/** Whether a mapping's encoding applies to a file. One that was saved again as Unicode shows its own. */
export async function isSavedAs(bytes: Uint8Array, saved: string): Promise<boolean> {
  const doubt = await findEncodingDoubt(bytes);
  if (doubt !== undefined) return canAnswer(doubt, saved);

  // Only a workbook is still in doubt as a text, and no encoding changes how it's read.
  const { encoding, doubts } = await openText(() => [bytes]);
  if (doubts.length > 0) return true;

  return /^utf/i.test(saved) ? saved.toLowerCase() === encoding : bytes.every((byte) => byte < 0x80);
}
