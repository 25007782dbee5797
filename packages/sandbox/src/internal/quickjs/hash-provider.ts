import { HASH_ALGORITHMS, type HashProvider, type HashState } from "./hash-algorithms.ts";

/** The part of `node:crypto` that's used here. */
type NodeCrypto = Omit<HashProvider, "copy"> & { getHashes(): readonly string[] };
type Host = { readonly process?: { getBuiltinModule?(name: string): unknown } };

let provider: Promise<HashProvider> | undefined;

/**
 * Loads Node's native hashes, or portable ones in browsers and where OpenSSL lacks Keccak. Programs can't tell them
 * apart, because fuel depends only on the number of bytes.
 */
export function loadHashProvider(): Promise<HashProvider> {
  const load = async (): Promise<HashProvider> =>
    findNativeHashes() ?? (await import("../../generated/portable-hashes.ts")).portableHashes;
  provider ??= load();
  return provider;
}

function findNativeHashes(): HashProvider | undefined {
  const native = (globalThis as Host).process?.getBuiltinModule?.("node:crypto") as NodeCrypto | undefined;
  if (native === undefined) return undefined;

  const available = native.getHashes();
  if (!HASH_ALGORITHMS.every((algorithm) => available.includes(algorithm))) return undefined;

  return {
    createHash: native.createHash,
    createHmac: native.createHmac,
    copy: (state) => (state as HashState & { copy(): HashState }).copy(),
  };
}
