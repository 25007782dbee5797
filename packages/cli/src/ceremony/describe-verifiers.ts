import type { Hex } from "@quorate/core/internal";
import {
  assessKey,
  CIRCUITS,
  type Circuit,
  describeKeyRisk,
  developmentVerifiers,
  parseVerificationKeys,
  type VerificationKeys,
  verificationKeyFor,
} from "@quorate/receipt-check/internal/questions";
import { keccak256 } from "viem";
import type { Network } from "../state/config.ts";
import { quoteName } from "./transcript.ts";
import { buildVerifierCode } from "./verifier-code.ts";

/** Who made the keys of a network's verifiers, and the warnings about them. */
export function describeVerifiers(network: Pick<Network, "verifiers" | "verificationKeys">): readonly string[] {
  const keys = parseVerificationKeys(network.verificationKeys);
  const lines = CIRCUITS.flatMap((circuit) =>
    (network.verifiers?.[circuit] ?? []).flatMap((hash) => describeVerifier(circuit, hash.toLowerCase() as Hex, keys)),
  );
  return [...new Set(lines)];
}

function describeVerifier(circuit: Circuit, codeHash: Hex, keys: VerificationKeys): readonly string[] {
  if (developmentVerifiers[circuit].includes(codeHash)) return [describeKeyRisk("test-keys")];

  const lines: string[] = [];
  const key = verificationKeyFor(circuit, codeHash, keys);
  if (key?.contributors?.length) {
    const names = key.contributors.map(quoteName).join(", ");
    lines.push(`The keys are from a ceremony by ${names}. Names are self-reported: confirm with one whom you trust.`);
  }

  const risk = assessKey(circuit, key);
  if (risk !== undefined) lines.push(describeKeyRisk(risk));

  if (key !== undefined && keccak256(buildVerifierCode(key)) !== codeHash)
    lines.push(`The verifier with code hash ${codeHash} may be unsafe: this version can't rebuild it from its key.`);
  return lines;
}
