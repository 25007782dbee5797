// Whether proofs can be forged. A code hash or a curve point outranks what a settings file says, and keys that nothing
// is known about are never safe.
import { isLocalChain } from "@quorate/chain";
import type { Hex } from "viem";
import type { VerificationPoints } from "./internal/verification-key.ts";
import { malleableVerifiers } from "./malleable-verifiers.ts";
import type { Circuit } from "./statement.ts";
import type { KeyRisk } from "./verdict.ts";
import { developmentVerifiers, type VerificationKeys, verificationKeyFor } from "./verifiers.ts";
import { verificationKeyOf } from "./verify.ts";

/** A key's alpha comes from its phase 1. This is its x in Perpetual Powers of Tau, after contribution 80. */
const PUBLIC_ALPHA = 16428432848801857252194528405604668803277877773566238944394625302971855135431n;

/** Where a proof is verified. A receipt has these members. */
export type VerifierInUse = { readonly chainId: number; readonly circuit: Circuit; readonly verifierCodeHash: Hex };

/**
 * Finds why a verifier's proofs might be forged. Undefined for a ceremony of several on the public phase 1. On a local
 * chain, where nothing is real, only an unsafe ceremony is reported.
 */
export function findKeyRisk(verifier: VerifierInUse, keys?: VerificationKeys | undefined): KeyRisk | undefined {
  const { chainId, circuit, verifierCodeHash } = verifier;
  const key = verificationKeyFor(circuit, verifierCodeHash, keys);
  const isTestVerifier = developmentVerifiers[circuit].includes(verifierCodeHash.toLowerCase() as Hex);

  const risk = isTestVerifier ? "test-keys" : assessKey(circuit, key);
  const isUsualLocally = risk === "test-keys" || key?.contributors === undefined;
  return isLocalChain(chainId) && isUsualLocally ? undefined : risk;
}

/** Finds why proofs for a verification key might be forged. */
export function assessKey(circuit: Circuit, key: VerificationPoints | undefined): KeyRisk | undefined {
  if (key === undefined) return "unknown-origin";

  // Delta is gamma until someone adds a secret.
  const testKey = verificationKeyOf(circuit);
  const publicDeltas = [testKey.delta, malleableVerifiers[circuit].delta, key.gamma];
  if (publicDeltas.some(([x]) => String(x) === String(key.delta[0]))) return "test-keys";
  if (key.alpha[0] === testKey.alpha[0]) return "development-phase-1";

  if (key.contributors === undefined) return "unknown-origin";
  const names = new Set(key.contributors.map((name) => name.trim().toLowerCase()));
  if (names.size < 2) return "one-contributor";
  return isOnPublicPhase1(key) ? undefined : "unknown-phase-1";
}

/** Whether a key has the alpha of Perpetual Powers of Tau. Only verifying its proving key shows that it's built on it. */
export function isOnPublicPhase1(key: VerificationPoints): boolean {
  return key.alpha[0] === PUBLIC_ALPHA;
}
