import { hmac } from "@noble/hashes/hmac.js";
import { md5, ripemd160, sha1 } from "@noble/hashes/legacy.js";
import { sha224, sha256, sha384, sha512, sha512_256 } from "@noble/hashes/sha2.js";
import { keccak_256, keccak_512, sha3_224, sha3_256, sha3_384, sha3_512 } from "@noble/hashes/sha3.js";
import type { CHash } from "@noble/hashes/utils.js";
import type { HashAlgorithm, HashProvider, HashState } from "../src/internal/quickjs/hash-algorithms.ts";

const HASHES: Readonly<Record<HashAlgorithm, CHash>> = {
  md5,
  ripemd160,
  sha1,
  sha224,
  sha256,
  sha384,
  sha512,
  "sha512-256": sha512_256,
  "sha3-224": sha3_224,
  "sha3-256": sha3_256,
  "sha3-384": sha3_384,
  "sha3-512": sha3_512,
  "keccak-256": keccak_256,
  "keccak-512": keccak_512,
};

/** Every algorithm in plain JavaScript. */
export const portableHashes: HashProvider = {
  createHash: (algorithm) => HASHES[algorithm].create(),
  createHmac: (algorithm, key) => hmac.create(HASHES[algorithm], key),
  copy: (state) => (state as HashState & { clone(): HashState }).clone(),
};
