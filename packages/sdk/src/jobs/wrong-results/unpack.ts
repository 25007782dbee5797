// Opens the archives in a result, so that their contents can be compared without their timestamps.

/** An archive's contents by name. */
export type Parts = ReadonlyMap<string, Uint8Array>;

const TAR_BLOCK = 512;
const ZIP = { entry: 0x02014b50, end: 0x06054b50, deflated: 8 };
/** Where workbooks and other office documents say when they were made. */
const DOCUMENT_PROPERTIES = ["docProps/core.xml", "meta.xml"];
const PDF_TIMES = /\/(CreationDate|ModDate)\s*\(D:[^)]*\)|\/ID\s*\[[^\]]*\]/g;

/** Undefined for anything but an intact ZIP, gzip, tar or PDF file. */
export async function unpack(bytes: Uint8Array): Promise<Parts | undefined> {
  const has = (text: string, at = 0): boolean => toLetters(bytes.subarray(at, at + text.length)) === text;

  try {
    if (has("ustar", 257)) return readTar(bytes);
    if (has("PK\x03\x04")) return await readZip(bytes);
    if (bytes[0] === 0x1f && bytes[1] === 0x8b) return new Map([["", await inflate(bytes, "gzip")]]);
    if (has("%PDF-"))
      return new Map([["", new TextEncoder().encode(toLetters(bytes.subarray(1)).replace(PDF_TIMES, ""))]]);
  } catch {
    // It only begins like one.
  }
  return undefined;
}

/** One letter for each byte. */
export function toLetters(bytes: Uint8Array): string {
  return new TextDecoder("latin1").decode(bytes);
}

function readTar(bytes: Uint8Array): Parts {
  const parts = new Map<string, Uint8Array>();
  const decoder = new TextDecoder();
  let longName: string | undefined;

  for (let at = 0; bytes[at]; ) {
    const size = Number.parseInt(toLetters(bytes.subarray(at + 124, at + 136)), 8);
    if (!(size >= 0)) throw new RangeError("a size is unreadable");

    const content = bytes.subarray(at + TAR_BLOCK, at + TAR_BLOCK + size);
    const isExtendedHeader = toLetters(bytes.subarray(at + 156, at + 157)) === "x";
    const name = longName ?? decoder.decode(bytes.subarray(at, at + 100)).replace(/\0.*/s, "");
    if (!isExtendedHeader) parts.set(parts.has(name) ? `${name} (${parts.size})` : name, content);

    longName = isExtendedHeader ? /^\d+ path=(.*)/m.exec(decoder.decode(content))?.[1] : undefined;
    at += TAR_BLOCK * (1 + Math.ceil(size / TAR_BLOCK));
  }
  return parts;
}

async function readZip(bytes: Uint8Array): Promise<Parts> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const u16 = (at: number): number => view.getUint16(at, true);
  const u32 = (at: number): number => view.getUint32(at, true);

  let end = bytes.length - 22;
  while (u32(end) !== ZIP.end) end -= 1;

  const parts = new Map<string, Uint8Array>();
  for (let at = u32(end + 16); u32(at) === ZIP.entry; at += 46 + u16(at + 28) + u16(at + 30) + u16(at + 32)) {
    const name = new TextDecoder().decode(bytes.subarray(at + 46, at + 46 + u16(at + 28)));
    if (DOCUMENT_PROPERTIES.includes(name)) continue;

    const header = u32(at + 42);
    const start = header + 30 + u16(header + 26) + u16(header + 28);
    const packed = bytes.subarray(start, start + u32(at + 20));
    parts.set(name, u16(at + 10) === ZIP.deflated ? await inflate(packed, "deflate-raw") : packed);
  }
  if (parts.size === 0) throw new RangeError("the directory is unreadable");
  return parts;
}

async function inflate(bytes: Uint8Array, format: "gzip" | "deflate-raw"): Promise<Uint8Array> {
  const stream = new Blob([bytes.slice()]).stream().pipeThrough(new DecompressionStream(format));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
