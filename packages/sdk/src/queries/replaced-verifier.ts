import type { Hex } from "viem";
import type { QueryNetwork } from "./types.ts";

type KeySettings = Pick<QueryNetwork, "verifiers" | "verifierAddresses" | "verificationKeys">;

/**
 * Whether a later ceremony has replaced a verifier. A deployment lists its current one last, and names its address.
 * Hashes that were listed by hand have no order.
 */
export function isVerifierReplaced(
  { verifiers, verifierAddresses }: KeySettings,
  circuit: string,
  codeHash: Hex,
): boolean {
  const hashes = (verifiers?.[circuit] ?? []).map((hash) => hash.toLowerCase());
  const hash = codeHash.toLowerCase();
  return verifierAddresses?.[circuit] !== undefined && hashes.includes(hash) && hash !== hashes.at(-1);
}

/** Adds a later deployment's verifiers and keys. Known ones stay, because paid queries and receipts refer to them. */
export function addNewerKeys<T extends KeySettings>(network: T, newer: KeySettings): T {
  const verifiers = { ...network.verifiers };
  for (const [circuit, hashes] of Object.entries(newer.verifiers ?? {}))
    verifiers[circuit] = [...(verifiers[circuit] ?? []).filter((hash) => !hashes.includes(hash)), ...hashes];

  return {
    ...network,
    verifiers,
    verifierAddresses: { ...network.verifierAddresses, ...newer.verifierAddresses },
    verificationKeys: { ...newer.verificationKeys, ...network.verificationKeys },
  };
}
