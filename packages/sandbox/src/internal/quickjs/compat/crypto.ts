import { CompatOperation, HashRefusal } from "../compat-operations.ts";
import type { Context } from "./context.ts";
import { requireSupported } from "./options.ts";

/** Data crosses to the host in pieces that stay in the processor's cache, and need little memory. */
const CHUNK_BYTES = 131_072;

/** Builds `node:crypto`, whose hashes run on the host. */
export function createCrypto({ ask, askWithBuffer, bytesOf, encode, requireBase }: Context): object {
  function toBytes(data: unknown, encoding: unknown): Uint8Array {
    if (typeof data !== "string") {
      if (ArrayBuffer.isView(data)) return bytesOf(data);
      throw new TypeError("The data must be a string, a Buffer, a typed array or a DataView.");
    }
    if (!isUtf8(encoding)) return Buffer.from(data, encoding as BufferEncoding);
    return data === "" ? new Uint8Array(0) : new Uint8Array(encode(data));
  }

  function sendBytes(handle: number, { buffer, byteOffset, length }: Uint8Array): void {
    const source = buffer instanceof ArrayBuffer ? buffer : new Uint8Array(new Uint8Array(buffer)).buffer;
    const end = byteOffset + length;
    for (let at = byteOffset; at < end; at += CHUNK_BYTES) {
      askWithBuffer(CompatOperation.HashBytes, source.slice(at, Math.min(end, at + CHUNK_BYTES)), handle);
    }
  }

  function open(algorithm: unknown): number {
    const handle = ask(CompatOperation.OpenHash, String(algorithm));
    if (handle === HashRefusal.UnknownAlgorithm) throw new Error(`Digest method not supported: ${algorithm}`);
    return requireHandle(handle);
  }

  class Hash {
    #handle: number | undefined;
    readonly #isHmac: boolean;

    constructor(handle: number, isHmac = false) {
      this.#handle = handle;
      this.#isHmac = isHmac;
    }

    update(data: unknown, encoding?: unknown): this {
      // Text crosses as a C string.
      const isPlain = typeof data === "string" && isUtf8(encoding) && data.isWellFormed() && !data.includes("\0");
      if (isPlain) ask(CompatOperation.HashText, data, this.#getHandle());
      else sendBytes(this.#getHandle(), toBytes(data, encoding));
      return this;
    }

    copy(): Hash {
      if (this.#isHmac) throw new TypeError("An HMAC can't be copied.");
      return new Hash(requireHandle(ask(CompatOperation.CopyHash, this.#getHandle())));
    }

    digest(encoding?: unknown): unknown {
      const handle = this.#getHandle();
      this.#handle = undefined;
      if (encoding === "hex") return ask(CompatOperation.DigestHex, handle);

      const digest = Buffer.from(ask(CompatOperation.Digest, handle) as ArrayBuffer);
      if (encoding === undefined || encoding === null || encoding === "buffer") return digest;
      if (encoding !== "base64url") return digest.toString(encoding as BufferEncoding);
      return digest.toString("base64").replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
    }

    #getHandle(): number {
      if (this.#handle !== undefined) return this.#handle;
      throw Object.assign(new Error("Digest already called"), { code: "ERR_CRYPTO_HASH_FINALIZED" });
    }
  }

  function createHash(algorithm: unknown, options?: unknown): Hash {
    requireSupported("createHash", options, { outputLength: [] });
    return new Hash(open(algorithm));
  }

  function createHmac(algorithm: unknown, key: unknown, options?: { readonly encoding?: unknown }): Hash {
    const bytes = key instanceof ArrayBuffer ? new Uint8Array(key) : toBytes(key, options?.encoding);
    const handle = open(algorithm);
    askWithBuffer(CompatOperation.SetHashKey, new Uint8Array(bytes).buffer, handle);
    return new Hash(handle, true);
  }

  const hash = (algorithm: unknown, data: unknown, encoding: unknown = "hex"): unknown =>
    createHash(algorithm).update(data).digest(encoding);

  return { ...(requireBase("crypto") as object), createHash, createHmac, hash, randomBytes, randomFillSync };
}

function randomBytes(size: number, callback?: (error: null, bytes: Uint8Array) => void): Uint8Array | undefined {
  const bytes = randomFillSync(Buffer.alloc(size));
  if (callback === undefined) return bytes;

  setTimeout(callback, 0, null, bytes);
  return undefined;
}

/** `offset` and `size` count the view's elements. */
function randomFillSync<Target extends Uint8Array | ArrayBuffer>(target: Target, offset = 0, size?: number): Target {
  const view = target instanceof ArrayBuffer ? new Uint8Array(target) : (target as Uint8Array);
  const unit = view.BYTES_PER_ELEMENT ?? 1;
  const length = size === undefined ? view.byteLength - offset * unit : size * unit;
  if (offset < 0 || offset * unit + length > view.byteLength) throw new RangeError("The range is outside the buffer.");

  crypto.getRandomValues(new Uint8Array(view.buffer as ArrayBuffer, view.byteOffset + offset * unit, length));
  return target;
}

function isUtf8(encoding: unknown): boolean {
  return encoding === undefined || encoding === "utf8" || encoding === "utf-8";
}

function requireHandle(handle: unknown): number {
  if (handle !== HashRefusal.TooMany) return handle as number;
  throw new RangeError("Too many hashes are unfinished. Call digest() on each one that you create.");
}
