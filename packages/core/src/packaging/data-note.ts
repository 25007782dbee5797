// A note about a package's data, in environment variables. A manifest can be disclosed without the data, so the note
// is encrypted with the content key, which is only disclosed with the whole package.
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes, fromUtf8, KEY_BYTES, utf8 } from "../bytes.ts";
import { messageCipher } from "../crypto/bulk-crypto.ts";
import type { Package } from "./package.ts";

const PREFIX = "QUORATE_DATA_NOTE_";
const SEALED = "sealed:";
/** In code points, so that a piece fits the 4,096 UTF-16 units of a variable. */
const PIECES = /.{1,2048}/gsu;
const NONCE_BYTES = 12;
/** Notes are padded to a power of two from this size on. */
const MIN_BYTES = 512;

/** Returns a package's note about its data, which may still be sealed. */
export function readDataNote({ manifest: { env } }: Pick<Package, "manifest">): string | undefined {
  const pieces: string[] = [];
  while (Object.hasOwn(env, PREFIX + pieces.length)) pieces.push(env[PREFIX + pieces.length] as string);
  return pieces.length === 0 ? undefined : pieces.join("");
}

/** Replaces a package's note about its data, or removes it. Only use it with a program that reads no variables. */
export function withDataNote<T extends Pick<Package, "manifest">>(pkg: T, note: string | undefined): T {
  const others = Object.entries(pkg.manifest.env).filter(([name]) => !name.startsWith(PREFIX));
  const pieces = (note?.match(PIECES) ?? []).map((piece, n) => [PREFIX + n, piece]);
  return { ...pkg, manifest: { ...pkg.manifest, env: Object.fromEntries([...others, ...pieces]) } };
}

/**
 * Encrypts a package's note, deterministically.
 *
 * @param contentKey From `derivePackageKeys`.
 */
export function sealDataNote(pkg: Package, contentKey: Uint8Array): Package {
  const note = readDataNote(pkg);
  if (note === undefined || note.startsWith(SEALED)) return pkg;

  const text = utf8(note);
  const padded = new Uint8Array(Math.max(MIN_BYTES, 2 ** Math.ceil(Math.log2(text.length))));
  padded.set(text);

  const nonce = hkdf(sha256, contentKey, sha256(text), utf8("quorate/data-note-nonce/v1"), NONCE_BYTES);
  const sealed = concatBytes(nonce, createCipher(contentKey, nonce).encrypt(padded));
  return withDataNote(pkg, SEALED + btoa(Array.from(sealed, (byte) => String.fromCharCode(byte)).join("")));
}

/** Reverses {@link sealDataNote}. A note that this key doesn't open stays sealed. */
export function openDataNote(pkg: Package, contentKey: Uint8Array): Package {
  const note = readDataNote(pkg);
  if (note === undefined || !note.startsWith(SEALED)) return pkg;

  try {
    const sealed = Uint8Array.from(atob(note.slice(SEALED.length)), (letter) => letter.charCodeAt(0));
    const padded = createCipher(contentKey, sealed.subarray(0, NONCE_BYTES)).decrypt(sealed.subarray(NONCE_BYTES));
    return withDataNote(pkg, fromUtf8(padded).replaceAll("\0", ""));
  } catch {
    return pkg;
  }
}

function createCipher(contentKey: Uint8Array, nonce: Uint8Array): ReturnType<typeof messageCipher> {
  const key = hkdf(sha256, contentKey, undefined, utf8("quorate/data-note-key/v1"), KEY_BYTES);
  return messageCipher(key, nonce, new Uint8Array());
}
