/** The hash algorithms by their OpenSSL names, with the fuel that a byte costs. */
export const FUEL_PER_HASHED_BYTE = {
  md5: 16,
  ripemd160: 32,
  sha1: 16,
  sha224: 16,
  sha256: 16,
  sha384: 16,
  sha512: 16,
  "sha512-256": 16,
  "sha3-224": 32,
  "sha3-256": 32,
  "sha3-384": 48,
  "sha3-512": 64,
  "keccak-256": 32,
  "keccak-512": 64,
} as const;

/** The name of a supported hash algorithm. */
export type HashAlgorithm = keyof typeof FUEL_PER_HASHED_BYTE;

/** A hash or HMAC in progress. */
export type HashState = {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array;
};

/** An implementation of every algorithm. */
export type HashProvider = {
  createHash(algorithm: HashAlgorithm): HashState;
  createHmac(algorithm: HashAlgorithm, key: Uint8Array): HashState;
  /** Copies the state of a hash, not of an HMAC. */
  copy(state: HashState): HashState;
};

/** All supported algorithms. */
export const HASH_ALGORITHMS: readonly HashAlgorithm[] = Object.keys(FUEL_PER_HASHED_BYTE) as HashAlgorithm[];

/** Finds an algorithm by any of its usual spellings, such as `SHA-256`. */
export function findHashAlgorithm(name: string): HashAlgorithm | undefined {
  // Other letters could change case differently with the host's Unicode version.
  if (!/^[\w/-]{1,16}$/.test(name)) return undefined;

  const spelling = name
    .toLowerCase()
    .replace(/^(sha|ripemd)-/, "$1")
    .replace("/", "-");
  return HASH_ALGORITHMS.find((algorithm) => algorithm === spelling);
}
