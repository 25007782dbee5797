import { type KnownVerifiers, parseVerificationKeys, type VerificationKeys } from "@quorate/proofs";
import type { NetworkConfig } from "../../src/config.ts";

/** Code hashes of the verifiers whose word is taken on a network, by circuit. */
export function knownVerifiers(network: Pick<NetworkConfig, "verifiers">): KnownVerifiers {
  return {
    "sealed-answer": network.verifiers?.["sealed-answer"] ?? [],
    scorecard: network.verifiers?.scorecard ?? [],
  };
}

/** Published keys that proofs are held against on a network. */
export function knownKeys(network: Pick<NetworkConfig, "verificationKeys">): VerificationKeys {
  return parseVerificationKeys(network.verificationKeys);
}
