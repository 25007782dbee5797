import { ByteReader, ByteWriter } from "./bytes.ts";

/** Code that the engine adds to a known module, in base64. It's metered like the module's own. */
export type ModulePatch = {
  /** Instructions to insert at an offset in the body of the function with this index. */
  readonly insertions: readonly { readonly index: number; readonly offset: number; readonly code: string }[];
  /** Functions to append, each with one of the module's types. */
  readonly functions: readonly { readonly type: number; readonly body: string }[];
};

/** Leaves a module as it is. */
export const NO_PATCH: ModulePatch = { insertions: [], functions: [] };

/** Returns a function's body with the patch's instructions, if it has any for that function. */
export function patchBody({ insertions }: ModulePatch, index: number, body: ByteReader): ByteReader {
  const insertion = insertions.find((each) => each.index === index);
  if (insertion === undefined) return body;

  const patched = new ByteWriter();
  const split = body.pos + insertion.offset;
  patched.copy(body.bytes, body.pos, split);
  patched.raw(decodeCode(insertion.code));
  patched.copy(body.bytes, split, body.end);
  return new ByteReader(patched.view());
}

/** Decodes a patch's instructions or function body. */
export function decodeCode(base64: string): Uint8Array {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}
