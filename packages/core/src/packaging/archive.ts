import { equalBytes, fromUtf8, utf8 } from "../bytes.ts";

const BLOCK = 512;
/** Type flags: a regular file, or the long name of the next one. */
const TYPES = ["0", "x"];

/** A file in an archive. */
export type ArchiveEntry = { readonly name: string; readonly content: Uint8Array };

/**
 * Reads an untrusted tar archive in the sandbox's format: POSIX ustar with only names and contents.
 *
 * @returns The files in order, or undefined for anything else, including other tar variants.
 */
export function readArchive(archive: Uint8Array): readonly ArchiveEntry[] | undefined {
  const entries: ArchiveEntry[] = [];
  let long: string | undefined;
  let offset = 0;

  while (offset + BLOCK <= archive.length && archive[offset] !== 0) {
    const header = archive.subarray(offset, offset + BLOCK);
    const size = Number.parseInt(String.fromCharCode(...header.subarray(124, 135)), 8);
    const type = String.fromCharCode(header[156] as number);
    const name = header.subarray(0, 100);
    if (!TYPES.includes(type) || !equalBytes(header, buildHeader(name, type, size))) return undefined;

    const end = offset + BLOCK + size;
    const next = offset + BLOCK * (1 + Math.ceil(size / BLOCK));
    if (next > archive.length || archive.subarray(end, next).some((byte) => byte !== 0)) return undefined;

    const content = archive.slice(offset + BLOCK, end);
    try {
      if (type === "0") {
        entries.push({ name: long ?? fromUtf8(name).replace(/\0+$/, ""), content });
        long = undefined;
      } else if (long === undefined) long = /^\d+ path=(.+)\n$/s.exec(fromUtf8(content))?.[1];
    } catch {
      // Names are UTF-8.
      return undefined;
    }
    if (type !== "0" && long === undefined) return undefined;
    offset = next;
  }

  const isWhole = archive.length === offset + 2 * BLOCK && archive.subarray(offset).every((byte) => byte === 0);
  return entries.length > 0 && long === undefined && isWhole ? entries : undefined;
}

function buildHeader(name: Uint8Array, type: string, size: number): Uint8Array {
  const header = new Uint8Array(BLOCK);
  header.set(name);
  const fields = [
    [100, "0000644\x000000000\x000000000\x00"],
    [124, `${size.toString(8).padStart(11, "0")}\x00${"0".repeat(11)}\x00${" ".repeat(8)}${type}`],
    [257, "ustar\x0000"],
  ] as const;
  for (const [at, text] of fields) header.set(utf8(text), at);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.set(utf8(`${sum.toString(8).padStart(6, "0")}\0 `), 148);
  return header;
}
