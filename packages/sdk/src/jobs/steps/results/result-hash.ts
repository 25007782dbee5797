// Hashing the largest result takes seconds, and comparing it with a known one almost no time.
import { equalBytes, type Hex, resultHashOf } from "@quorate/core/internal";
import { bytesToHex } from "viem";

type KnownResult = { readonly bytes: WeakRef<Uint8Array>; readonly hash: Hex };

/** The local results that are still in memory, by result key. */
const localResults = new Map<Hex, KnownResult>();

const registry = new FinalizationRegistry<Hex>((key) => {
  if (localResults.get(key)?.bytes.deref() === undefined) localResults.delete(key);
});

/** Computes `resultHashOf`, unless the same job's local result has the same bytes. */
export function hashResult(resultKey: Uint8Array, bytes: Uint8Array): Hex {
  const known = localResults.get(bytesToHex(resultKey));
  const knownBytes = known?.bytes.deref();
  if (known !== undefined && knownBytes !== undefined && equalBytes(knownBytes, bytes)) return known.hash;

  return resultHashOf(resultKey, bytes);
}

/**
 * Like {@link hashResult}, and remembers the hash for as long as the bytes are in use.
 *
 * @param bytes The output of a local run, which must not be modified afterward.
 */
export function hashLocalResult(resultKey: Uint8Array, bytes: Uint8Array): Hex {
  const key = bytesToHex(resultKey);
  const hash = hashResult(resultKey, bytes);

  localResults.set(key, { bytes: new WeakRef(bytes), hash });
  registry.register(bytes, key);
  return hash;
}
