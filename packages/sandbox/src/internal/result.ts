import { ARCHIVE_END_BYTES, createArchive, entryBytes } from "./archive.ts";

/** A file that a program wrote. */
export type WrittenFile = {
  /** With `/` between folders. */
  readonly name: string;
  readonly content: { readonly length: number; bytes(): Uint8Array };
};

/** Folder whose files don't come back. */
export const SCRATCH = "tmp";

/** Most bytes of a file's name without its folders. */
export const MAX_NAME_BYTES = 255;

/** What no name may hold: other systems couldn't store it, or would take it for a way. */
export const INVALID_NAME: RegExp = /[\p{Cc}\\]/u;

/** Tells whether a file can have a name, with `/` between folders. */
export function isFileName(name: string): boolean {
  const isPart = (part: string): boolean =>
    !["", ".", ".."].includes(part) && new TextEncoder().encode(part).length <= MAX_NAME_BYTES;
  return !INVALID_NAME.test(name) && name.split("/").every(isPart);
}

/** Tells whether a file that a program wrote comes back: neither a hidden nor a temporary one does. */
export function isReturned(name: string): boolean {
  const parts = name.split("/");
  return (parts.length === 1 || parts[0] !== SCRATCH) && !parts.some((part) => part.startsWith("."));
}

/**
 * What a program gives back: its standard output, or an archive where it wrote files too. The output is `stdout` there,
 * if there is any, and each file lies below `files/`.
 *
 * @param output Everything on standard output.
 * @param files In their order.
 * @param limit Most bytes.
 * @returns Undefined if there are more.
 */
export function buildResult(output: Uint8Array, files: readonly WrittenFile[], limit: number): Uint8Array | undefined {
  if (files.length === 0) return output;
  const all = [
    ...(output.length === 0 ? [] : [{ name: "stdout", content: { length: output.length, bytes: () => output } }]),
    ...files.map(({ name, content }) => ({ name: `files/${name}`, content })),
  ];
  let size = ARCHIVE_END_BYTES;
  for (const { name, content } of all) {
    size += entryBytes(name, content.length);
    // Nobody needs the names of the rest.
    if (size > limit) return undefined;
  }
  return createArchive(all.map(({ name, content }) => ({ name, content: content.bytes() })));
}
