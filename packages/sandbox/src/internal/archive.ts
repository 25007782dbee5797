/** The tar block size in bytes. */
const BLOCK = 512;
/** The longest name that fits in a header, in bytes. */
const MAX_NAME = 100;

/** A file in an archive. */
export type Entry = { readonly name: string; readonly content: Uint8Array };

const encoder = new TextEncoder();

/** Writes a reproducible ustar archive with only names and contents. Names over 100 bytes get a pax header. */
export function createArchive(entries: readonly Entry[]): Uint8Array {
  const whole = new Uint8Array(
    entries.reduce((sum, { name, content }) => sum + entryBytes(name, content.length), ARCHIVE_END_BYTES),
  );
  let offset = 0;
  const add = (name: Uint8Array, type: string, content: Uint8Array): void => {
    whole.set(createHeader(name.subarray(0, MAX_NAME), type, content.length), offset);
    whole.set(content, offset + BLOCK);
    offset += BLOCK + padToBlock(content.length);
  };
  for (const { name, content } of entries) {
    const bytes = encoder.encode(name);
    if (bytes.length > MAX_NAME) add(encoder.encode("name"), "x", createPaxRecord(bytes));
    add(bytes, "0", content);
  }
  return whole;
}

/** Two empty blocks end an archive. */
export const ARCHIVE_END_BYTES: number = 2 * BLOCK;

/** The bytes that a file of this name and length takes in an archive. */
export function entryBytes(name: string, length: number): number {
  const bytes = encoder.encode(name);
  const named = bytes.length > MAX_NAME ? BLOCK + padToBlock(createPaxRecord(bytes).length) : 0;
  return named + BLOCK + padToBlock(length);
}

function padToBlock(length: number): number {
  return Math.ceil(length / BLOCK) * BLOCK;
}

/** A `LENGTH path=NAME` record, whose length includes its own digits. */
function createPaxRecord(name: Uint8Array): Uint8Array {
  const rest = name.length + " path=\n".length;
  let length = rest + `${rest}`.length;
  length = rest + `${length}`.length;
  return Uint8Array.of(...encoder.encode(`${length} path=`), ...name, 0x0a);
}

function createHeader(name: Uint8Array, type: string, size: number): Uint8Array {
  const header = new Uint8Array(BLOCK);
  const write = (at: number, text: string): void => header.set(encoder.encode(text), at);
  header.set(name);
  write(100, "0000644\0");
  write(108, "0000000\0");
  write(116, "0000000\0");
  write(124, `${size.toString(8).padStart(11, "0")}\0`);
  write(136, "00000000000\0");
  // The checksum field counts as spaces.
  write(148, "        ");
  write(156, type);
  write(257, "ustar\x0000");
  const sum = header.reduce((total, byte) => total + byte, 0);
  write(148, `${sum.toString(8).padStart(6, "0")}\0 `);
  return header;
}
