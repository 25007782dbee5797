import { SaxesParser } from "saxes";
import { damaged, tooLarge } from "./zip.ts";

/** Attributes by their names as written, prefixes included. */
export type Attributes = Readonly<Record<string, string>>;

/** Receives the elements of a document by their local names: `x:row` is `row`. */
export type XmlHandler = {
  /** Returns `false` to skip the element: neither its content nor its end is reported. */
  open(name: string, attributes: Attributes, parent: string | undefined): boolean;
  close?(name: string): void;
  /** The text of one element may come in several calls. */
  text?(text: string, parent: string | undefined): void;
};

const MAX_DEPTH = 1_000;
/** Characters between two tags, which the parser has to hold. A cell of Excel has at most 32,767. */
const MAX_TEXT_LENGTH = 32 * 2 ** 20;

/**
 * Parses a document, and pauses after each piece. Entities that a document declares are never expanded or fetched.
 *
 * @throws TableProblem unless it's well formed to its end.
 */
export function* streamXml(pieces: Iterable<Uint8Array>, handler: XmlHandler): Generator<void, void> {
  const parser = new SaxesParser({ position: false, xmlns: false });
  const path: string[] = [];
  /** Depth inside a skipped element. */
  let skipped = 0;
  let sinceTag = 0;
  const onText = (text: string): void => {
    if (skipped === 0) handler.text?.(text, path.at(-1));
  };
  parser.on("text", onText);
  parser.on("cdata", onText);
  parser.on("opentag", (tag) => {
    sinceTag = 0;
    if (path.length + skipped > MAX_DEPTH) throw damaged("its XML is nested too deeply");
    const name = localName(tag.name);
    // Office files offer an extension as a Choice, and the same content in standard form as a Fallback.
    if (skipped > 0 || name === "Choice" || name === "extLst") skipped += 1;
    else if (isWrapper(name)) path.push(path.at(-1) ?? "");
    else if (handler.open(name, tag.attributes, path.at(-1))) path.push(name);
    else skipped = 1;
  });
  parser.on("closetag", (tag) => {
    if (skipped > 0) skipped -= 1;
    else if (path.pop() === localName(tag.name)) handler.close?.(localName(tag.name));
  });
  // The parser's own message would quote the file's contents.
  parser.on("error", () => {
    throw damaged("its XML is malformed or cut off");
  });
  for (const text of decodeXml(pieces)) {
    sinceTag += text.length;
    parser.write(text);
    if (sinceTag > MAX_TEXT_LENGTH) throw tooLarge("a text in it has millions of characters");
    yield;
  }
  parser.close();
}

/** Parses a document to its end. */
export function parseXml(pieces: Iterable<Uint8Array>, handler: XmlHandler): void {
  for (const _ of streamXml(pieces, handler));
}

/** The value of an attribute, whatever its prefix is. */
export function getAttribute(attributes: Attributes, name: string): string | undefined {
  if (attributes[name] !== undefined) return attributes[name];
  for (const key in attributes) if (localName(key) === name && !key.startsWith("xmlns:")) return attributes[key];
  return undefined;
}

/** Reads an XML Schema boolean. */
export function isTrue(value: string | undefined): boolean {
  return value === "1" || value === "true";
}

/**
 * Decodes a document by its byte order mark or its declaration.
 *
 * @throws TableProblem for bytes that aren't valid in that encoding.
 */
export function* decodeXml(pieces: Iterable<Uint8Array>): Generator<string, void> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for (const piece of pieces) {
    if (piece.length === 0) continue;
    let text: string;
    try {
      decoder ??= new TextDecoder(detectEncoding(piece), { fatal: true });
      text = decoder.decode(piece, { stream: true });
    } catch {
      throw damaged("its XML isn't in the encoding that it declares");
    }
    yield text;
  }
}

function detectEncoding(piece: Uint8Array): string {
  const start = String.fromCharCode(...piece.subarray(0, 100));
  if (start.startsWith("\xff\xfe") || start.startsWith("<\0")) return "utf-16le";
  if (start.startsWith("\xfe\xff") || start.startsWith("\0<")) return "utf-16be";
  const [, declared = "utf-8"] = /^<\?xml[^>]*encoding\s*=\s*["']([\w-]+)/.exec(start) ?? [];
  // .NET declares UTF-16 for XML that was built as a string, however it's saved.
  return /^utf/i.test(declared) ? "utf-8" : declared;
}

function localName(name: string): string {
  return name.slice(name.indexOf(":") + 1);
}

function isWrapper(name: string): boolean {
  return name === "AlternateContent" || name === "Fallback";
}
