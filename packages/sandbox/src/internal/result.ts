import { ARCHIVE_END_BYTES, createArchive, entryBytes } from "./archive.ts";

/** A file that a program wrote. */
export type WrittenFile = {
  /** With `/` between folders. */
  readonly name: string;
  readonly content: { readonly length: number; bytes(): Uint8Array };
};

/** The folder whose files aren't returned. */
export const SCRATCH = "tmp";

/** Maximum length of one path segment. */
export const MAX_NAME_BYTES = 255;

/** Characters that other systems can't store, or would treat as a path separator. */
export const INVALID_NAME: RegExp = /[\p{Cc}\\]/u;

/** Whether this is a valid file name, with `/` between folders. */
export function isFileName(name: string): boolean {
  const isPart = (part: string): boolean =>
    !["", ".", ".."].includes(part) && new TextEncoder().encode(part).length <= MAX_NAME_BYTES;
  return !INVALID_NAME.test(name) && name.split("/").every(isPart);
}

/** Whether a written file is part of the result. Hidden and temporary files aren't. */
export function isReturned(name: string): boolean {
  const parts = name.split("/");
  return (parts.length === 1 || parts[0] !== SCRATCH) && !parts.some((part) => part.startsWith("."));
}

/**
 * Builds a program's result: its stdout, or an archive if it also wrote files. The archive has any output as `stdout`,
 * and the files under `files/`. Returns undefined if the result exceeds `limit` bytes.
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
    // Stop early, since the remaining names aren't needed.
    if (size > limit) return undefined;
  }
  return createArchive(all.map(({ name, content }) => ({ name, content: content.bytes() })));
}
