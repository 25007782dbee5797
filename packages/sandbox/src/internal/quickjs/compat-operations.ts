/**
 * The host operations of the Node compatibility layer. They're apart from `operations.ts`, which is compiled into
 * released engines and so can't change.
 */
export const CompatOperation = {
  /** Starts a hash by name. Returns its handle, or a {@link HashRefusal}. */
  OpenHash: 14,
  /** Turns a new hash into an HMAC with the given key. */
  SetHashKey: 15,
  HashText: 16,
  HashBytes: 17,
  /** Returns the handle of a copy, or a {@link HashRefusal}. */
  CopyHash: 18,
  /** Ends a hash, and returns its digest as a buffer. */
  Digest: 19,
  /** The same in hex, which is slow to produce in the interpreter. */
  DigestHex: 20,
  /** Says that the program exported a result, even an empty one. */
  DiscardLog: 21,
  /** Returns a time zone's rules by name, or an empty string. */
  TimeZone: 22,
} as const;

/** The stream of `console.log`. Standard output is 1, and standard error 2. */
export const LOG_STREAM = 0;

/** Why a hash wasn't started. */
export const HashRefusal = { UnknownAlgorithm: -1, TooMany: -2 } as const;
