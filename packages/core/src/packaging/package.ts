import { bigEndian, concatBytes, equalBytes, utf8 } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import { canonicalJson, readJson } from "../parsing/canonical-json.ts";
import { type Manifest, parseManifest } from "./manifest.ts";
import { isDataFileName } from "./spaced-names.ts";

/** A program and its data. */
export type Package = {
  readonly manifest: Manifest;
  /** Files by name: `manifest.program` and its data. Shared files are missing until `completePackage` adds them. */
  readonly files: ReadonlyMap<string, Uint8Array>;
};

/** Maximum size of an encoded package. With its length prefix, it fills the largest size class, 128 MiB. */
export const MAX_PACKAGE_BYTES: number = 2 ** 27 - 8;
/** Maximum files per package. */
export const MAX_FILES = 1_024;
/** Maximum size of an encoded manifest. */
const MAX_MANIFEST_BYTES = 65_536;

const MAGIC = utf8("QRTPKG\x01\n");

/**
 * Encodes a package; equal packages give equal bytes.
 *
 * `magic (8) ‖ manifest length (4) ‖ manifest (canonical JSON) ‖ file count (4) ‖ files`, each file `name length (2) ‖
 * name ‖ size (4) ‖ bytes`, sorted by name, integers big-endian.
 *
 * @throws FatalError `MANIFEST_MALFORMED`; `PACKAGE_MALFORMED` when program, standard input or names are wrong;
 *   `PACKAGE_TOO_LARGE`.
 */
export function encodePackage(pkg: Package): Uint8Array {
  const manifest = utf8(canonicalJson(parseManifest(pkg.manifest)));
  const names = ownFiles(pkg);
  checkFiles(pkg.manifest, names);
  if (manifest.length > MAX_MANIFEST_BYTES) throw tooLarge("manifest", manifest.length, MAX_MANIFEST_BYTES);
  const entries = names.flatMap((name) => {
    const bytes = pkg.files.get(name) as Uint8Array;
    return [bigEndian(name.length, 2), utf8(name), bigEndian(bytes.length, 4), bytes];
  });
  const size = entries.reduce((sum, part) => sum + part.length, MAGIC.length + 8 + manifest.length);
  if (size > MAX_PACKAGE_BYTES) throw tooLarge("package", size, MAX_PACKAGE_BYTES);
  return concatBytes(MAGIC, bigEndian(manifest.length, 4), manifest, bigEndian(names.length, 4), ...entries);
}

/**
 * Decodes an untrusted package. It accepts only the canonical encoding that {@link encodePackage} produces.
 *
 * @throws FatalError `PACKAGE_MALFORMED`.
 */
export function decodePackage(bytes: Uint8Array): Package {
  if (bytes.length > MAX_PACKAGE_BYTES) malformed(`it is larger than ${MAX_PACKAGE_BYTES} bytes`);
  const reader = new Reader(bytes);
  if (!equalBytes(reader.take(MAGIC.length), MAGIC)) malformed("it does not begin as a package of version 1");
  const manifest = decodeManifest(reader.take(reader.integer(4), MAX_MANIFEST_BYTES));
  const count = reader.integer(4);
  if (count > MAX_FILES) malformed(`it holds more than ${MAX_FILES} files`);
  const files = new Map<string, Uint8Array>();
  let previous = "";
  for (let index = 0; index < count; index++) {
    const name = decodeName(reader.take(reader.integer(2)), manifest);
    if (name <= previous) malformed("its files are not in order, or one is there twice");
    files.set(name, reader.take(reader.integer(4)).slice());
    previous = name;
  }
  if (!reader.isAtEnd()) malformed("bytes follow its last file");
  checkFiles(manifest, [...files.keys()]);
  return { manifest, files };
}

/** Lists the files that a package includes, in order, without its shared files. */
export function ownFiles({ manifest, files }: Package): string[] {
  const shared = manifest.shared ?? {};
  return [...files.keys()].filter((name) => !Object.hasOwn(shared, name)).sort(byCodeUnit);
}

class Reader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  take(length: number, max: number = this.#bytes.length): Uint8Array {
    if (length > max || length > this.#bytes.length - this.#offset) malformed("it ends too early");
    const part = this.#bytes.subarray(this.#offset, this.#offset + length);
    this.#offset += length;
    return part;
  }

  integer(length: number): number {
    return this.take(length).reduce((value, byte) => value * 256 + byte, 0);
  }

  isAtEnd(): boolean {
    return this.#offset === this.#bytes.length;
  }
}

function decodeManifest(bytes: Uint8Array): Manifest {
  let manifest: Manifest;
  try {
    manifest = parseManifest(readJson(bytes));
  } catch (cause) {
    return malformed("its manifest cannot be read", cause);
  }
  if (!equalBytes(utf8(canonicalJson(manifest)), bytes)) malformed("its manifest is not in canonical form");
  return manifest;
}

function decodeName(bytes: Uint8Array, { engine }: Manifest): string {
  const name = String.fromCharCode(...bytes.subarray(0, 256));
  if (bytes.length > 255 || !isDataFileName(name, engine)) malformed("the name of a file is not safe");
  return name;
}

/**
 * Checks that a package's file names, including shared ones, are unique and safe to write inside a directory.
 *
 * @param own The names of all or some of the included files.
 * @returns All the names.
 * @throws FatalError `PACKAGE_MALFORMED`.
 */
export function checkFileNames(manifest: Manifest, own: readonly string[]): ReadonlySet<string> {
  const names = [...own, ...Object.keys(manifest.shared ?? {})];
  if (names.length > MAX_FILES) malformed(`it holds more than ${MAX_FILES} files`);
  if (new Set(own).size < own.length) malformed("two of its files have the same name");
  const known = new Set(names);
  if (known.size < names.length) malformed("it contains a file that its manifest lists as shared");
  for (const name of names) {
    if (!isDataFileName(name, manifest.engine)) malformed(`${JSON.stringify(name)} isn't a safe relative file name`);
  }
  for (const name of names) {
    for (let slash = name.indexOf("/"); slash !== -1; slash = name.indexOf("/", slash + 1)) {
      if (known.has(name.slice(0, slash))) malformed(`"${name.slice(0, slash)}" is both a file and a folder`);
    }
  }
  return known;
}

function checkFiles(manifest: Manifest, own: readonly string[]): void {
  const known = checkFileNames(manifest, own);
  if (!known.has(manifest.program)) malformed(`the program "${manifest.program}" isn't one of its files`);
  for (const { stdin } of [manifest, ...(manifest.tasks ?? [])]) {
    if (stdin !== undefined && !known.has(stdin)) malformed(`the standard input "${stdin}" isn't one of its files`);
  }
}

function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : 1;
}

function malformed(why: string, cause?: unknown): never {
  throw new FatalError("PACKAGE_MALFORMED", `The package cannot be used: ${why}.`, { cause });
}

function tooLarge(what: string, size: number, max: number): FatalError {
  return new FatalError(
    "PACKAGE_TOO_LARGE",
    `The ${what} has ${size} bytes, but the limit is ${max}. Make it smaller.`,
    {
      details: { size, most: max },
    },
  );
}
