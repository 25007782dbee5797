// The encrypted content of a link's block: a nonce, then deflated JSON under AES-GCM.
import { concatBytes, readJson, utf8 } from "@quorate/core/internal";
import { type Hex, hexToBytes, sha256 } from "viem";

/** A small block could otherwise fill a reader's memory. */
export const MAX_INFLATED_BYTES: number = 32 * 1_048_576;

const NONCE_BYTES = 12;

/** Compresses and encrypts JSON. Undefined if it's too large for readers to open. */
export async function seal(json: unknown, key: Hex): Promise<Uint8Array | undefined> {
  const text = utf8(JSON.stringify(json));
  if (text.length > MAX_INFLATED_BYTES) return undefined;

  // The nonce follows from the content, so that an organizer can make a lost block again.
  const deflated = await deflate(text);
  const iv = sha256(concatBytes(hexToBytes(key), deflated), "bytes").slice(0, NONCE_BYTES);
  const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await importKey(key), deflated);
  return concatBytes(iv, new Uint8Array(sealed));
}

/** Reverses {@link seal}. Undefined if the key is wrong, or the content is damaged or too large. */
export async function unseal(sealed: Uint8Array, key: Hex): Promise<unknown> {
  const cipher = { name: "AES-GCM", iv: sealed.slice(0, NONCE_BYTES) };
  const imported = await importKey(key);
  try {
    const deflated = await crypto.subtle.decrypt(cipher, imported, sealed.slice(NONCE_BYTES));
    return readJson(await transform(new Uint8Array(deflated), new DecompressionStream("deflate")));
  } catch {
    return undefined;
  }
}

/** Compresses bytes as {@link seal} does. */
export function deflate(bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  return transform(bytes, new CompressionStream("deflate"));
}

async function transform(
  bytes: Uint8Array,
  stream: CompressionStream | DecompressionStream,
): Promise<Uint8Array<ArrayBuffer>> {
  let total = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, output) {
      total += chunk.length;
      if (total > MAX_INFLATED_BYTES) throw new RangeError("The content is too large.");
      output.enqueue(chunk);
    },
  });

  const limited = new Blob([new Uint8Array(bytes)]).stream().pipeThrough(stream).pipeThrough(limit);
  return new Uint8Array(await new Response(limited).arrayBuffer());
}

function importKey(key: Hex): ReturnType<typeof crypto.subtle.importKey> {
  return crypto.subtle.importKey("raw", new Uint8Array(hexToBytes(key)), "AES-GCM", false, ["encrypt", "decrypt"]);
}
