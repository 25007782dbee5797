import { Inflate } from "fflate";
import { TableProblem } from "./split-csv.ts";

/**
 * The parts of a ZIP archive. Names are compared without regard to capitals or the kind of slash, as spreadsheets do.
 */
export type Archive = {
  has(name: string): boolean;
  /**
   * Streams a part, so that a sheet may be larger than memory.
   *
   * @throws TableProblem if it's missing or corrupt. Its checksum is verified after the last chunk.
   */
  read(name: string): Generator<Uint8Array, void>;
};

type Entry = {
  readonly isEncrypted: boolean;
  readonly method: number;
  readonly checksum: number;
  readonly size: number;
  readonly packedSize: number;
  readonly offset: number;
};

const SIGNATURES = { entry: 0x02014b50, end: 0x06054b50, zip64Locator: 0x07064b50 };
const [STORED, DEFLATED] = [0, 8];
/** Packed bytes that are unpacked at once. They can grow a thousandfold. */
const PIECE_BYTES = 16_384;
/** A part above this size that also shrank by more than the ratio is a ZIP bomb. Real sheets shrink 5 to 70 times. */
const BOMB = { bytes: 128 * 2 ** 20, ratio: 200 };

/** The refusal of a workbook that breaks the rules of its format. */
export function damaged(why: string): TableProblem {
  return new TableProblem(`it's damaged: ${why}; get a new copy, or open it in a spreadsheet and save it again`);
}

/** The refusal of a workbook that would exhaust memory. */
export function tooLarge(why: string): TableProblem {
  return new TableProblem(`it's too large: ${why}; save the table alone as CSV`);
}

/**
 * Opens an archive by its central directory. fflate's streaming reader goes by local headers, which may be outdated,
 * and notices neither a missing end nor a wrong checksum.
 *
 * @throws TableProblem
 */
export function openArchive(bytes: Uint8Array): Archive {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const entries = new Map<string, Entry | "twice">();
  try {
    for (const [name, entry] of readDirectory(bytes, view)) entries.set(name, entries.has(name) ? "twice" : entry);
  } catch (error) {
    throw error instanceof RangeError ? damaged("its list of parts is unreadable") : error;
  }
  return {
    has: (name) => entries.has(normalizeName(name)),
    *read(name) {
      const entry = entries.get(normalizeName(name));
      if (entry === undefined) throw damaged("a part is missing");
      if (entry === "twice") throw damaged("it has two parts of the same name");
      yield* unpack(bytes, view, entry);
    },
  };
}

function normalizeName(name: string): string {
  return name.replaceAll("\\", "/").replace(/^\//, "").toLowerCase();
}

function* readDirectory(bytes: Uint8Array, view: DataView): Generator<readonly [string, Entry], void> {
  const u16 = (at: number): number => view.getUint16(at, true);
  const u32 = (at: number): number => view.getUint32(at, true);
  const u64 = (at: number): number => Number(view.getBigUint64(at, true));
  let end = bytes.length - 22;
  while (end >= 0 && u32(end) !== SIGNATURES.end) end -= 1;
  if (end < 0) throw damaged("its end is cut off");
  const end64 = end >= 20 && u32(end - 20) === SIGNATURES.zip64Locator ? u64(end - 12) : undefined;
  const count = end64 === undefined ? u16(end + 10) : u64(end64 + 32);
  let at = end64 === undefined ? u32(end + 16) : u64(end64 + 48);
  const decoder = new TextDecoder();
  for (let n = 0; n < count; n += 1) {
    if (u32(at) !== SIGNATURES.entry) throw new RangeError();
    const extra = at + 46 + u16(at + 28);
    const comment = extra + u16(at + 30);
    // Fields that overflow 32 bits follow each other in the extra field with the ID 1.
    let wide = extra;
    while (wide + 4 <= comment && u16(wide) !== 1) wide += 4 + u16(wide + 2);
    const [size = 0, packedSize = 0, offset = 0] = [24, 20, 42].map((field) => {
      if (u32(at + field) !== 0xffff_ffff) return u32(at + field);
      wide += 8;
      return u64(wide - 4);
    });
    yield [
      normalizeName(decoder.decode(bytes.subarray(at + 46, extra))),
      { isEncrypted: (u16(at + 8) & 1) === 1, method: u16(at + 10), checksum: u32(at + 16), size, packedSize, offset },
    ];
    at = comment + u16(at + 32);
  }
}

function* unpack(bytes: Uint8Array, view: DataView, entry: Entry): Generator<Uint8Array, void> {
  const { method, offset, packedSize } = entry;
  if (entry.isEncrypted) throw new TableProblem("it has a password; save it without one");
  if (method !== STORED && method !== DEFLATED) throw damaged("it's packed by an unknown method");
  if (entry.size > BOMB.bytes && entry.size > packedSize * BOMB.ratio)
    throw tooLarge(`a part unpacks to ${Math.round(entry.size / 2 ** 20)} MiB`);
  if (offset + 30 > bytes.length) throw damaged("a part is missing");
  const start = offset + 30 + view.getUint16(offset + 26, true) + view.getUint16(offset + 28, true);
  const packed = bytes.subarray(start, start + packedSize);
  const pieces: Uint8Array[] = [];
  const inflate = new Inflate((piece) => pieces.push(piece));
  let [size, checksum] = [0, 0];
  for (let at = 0; at < packed.length; at += PIECE_BYTES) {
    const input = packed.subarray(at, at + PIECE_BYTES);
    try {
      if (method === STORED) pieces.push(input);
      else inflate.push(input, at + PIECE_BYTES >= packed.length);
    } catch {
      throw damaged("unpacking it failed");
    }
    for (const piece of pieces.splice(0)) {
      size += piece.length;
      if (size > entry.size) throw damaged("a part is larger than it claims");
      checksum = crc32(piece, checksum);
      yield piece;
    }
  }
  if (size !== entry.size || checksum !== entry.checksum) throw damaged("a part doesn't match its checksum");
}

const CRC_TABLE = /* @__PURE__ */ Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

/** Browsers have no CRC-32, and fflate doesn't export its own. */
function crc32(bytes: Uint8Array, before: number): number {
  let crc = ~before;
  for (let n = 0; n < bytes.length; n += 1)
    crc = (CRC_TABLE[(crc ^ (bytes[n] as number)) & 0xff] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}
