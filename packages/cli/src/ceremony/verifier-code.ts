// Builds verifier contracts without a compiler. All verifiers share their code, and differ in the key that it reads.
import { scorecardVerifierArtifact } from "@quorate/abi/artifacts";
import type { Hex } from "@quorate/core/internal";
import { type VerificationPoints, verificationKeyOf } from "@quorate/receipt-check/internal/questions";
import { concat, size, toHex } from "viem";

const OP = {
  EQ: "0x14",
  OR: "0x17",
  CODECOPY: "0x39",
  CHAINID: "0x46",
  JUMPI: "0x57",
  JUMPDEST: "0x5b",
  PUSH0: "0x5f",
  PUSH4: "0x63",
  DUP1: "0x80",
  RETURN: "0xf3",
  REVERT: "0xfd",
} as const;

/** The deployed code of a key's verifier: the compiled `ScorecardVerifier`, with the key's 24 words replaced. */
export function buildVerifierCode(key: VerificationPoints): Hex {
  const placeholders = listWords(verificationKeyOf("scorecard"));
  const words = listWords(key);
  const pattern = new RegExp(placeholders.join("|"), "g");
  const template = scorecardVerifierArtifact.deployedBytecode;

  // A compiler may shorten a constant that starts with a zero byte.
  if (new Set(template.match(pattern)).size !== words.length)
    throw new Error("ScorecardVerifier's code doesn't contain every word of its key in full");
  return template.replace(pattern, (found) => words[placeholders.indexOf(found)] as string) as Hex;
}

function listWords({ alpha, beta, gamma, delta, signals }: VerificationPoints): readonly string[] {
  return [alpha, ...beta, ...gamma, ...delta, ...signals].flat().map((word) => word.toString(16).padStart(64, "0"));
}

/**
 * The creation code that deploys a verifier.
 *
 * @param chainIds - If given, it reverts on every other chain.
 */
export function buildCreationCode(code: Hex, chainIds?: readonly number[]): Hex {
  const guard = chainIds === undefined ? "0x" : buildChainGuard(chainIds);
  const copyFrom = (offset: number): Hex =>
    concat([guard, push(size(code)), OP.DUP1, push(offset), OP.PUSH0, OP.CODECOPY, OP.PUSH0, OP.RETURN]);
  return concat([copyFrom(size(copyFrom(0))), code]);
}

function buildChainGuard(chainIds: readonly number[]): Hex {
  const isListed = [OP.PUSH0, ...chainIds.flatMap((chainId) => [push(chainId), OP.CHAINID, OP.EQ, OP.OR])];
  const jumpOrRevert = (to: number): Hex => concat([...isListed, push(to), OP.JUMPI, OP.PUSH0, OP.PUSH0, OP.REVERT]);
  return concat([jumpOrRevert(size(jumpOrRevert(0))), OP.JUMPDEST]);
}

function push(value: number): Hex {
  return concat([OP.PUSH4, toHex(value, { size: 4 })]);
}
