import { type KnownVerifiers, parseVerificationKeys, type VerificationKeys } from "@quorate/proofs/internal";
import type { NetworkConfig } from "../../src/config.ts";

/** Code hashes of a network's trusted verifiers, by circuit. */
export function knownVerifiers(network: Pick<NetworkConfig, "verifiers">): KnownVerifiers {
  return {
    "sealed-answer": network.verifiers?.["sealed-answer"] ?? [],
    scorecard: network.verifiers?.scorecard ?? [],
  };
}

/** A network's published verification keys. */
export function knownKeys(network: Pick<NetworkConfig, "verificationKeys">): VerificationKeys {
  return parseVerificationKeys(network.verificationKeys);
}
