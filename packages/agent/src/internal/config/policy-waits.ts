import { type ChainWarning, findWaitWarning, getWait, type Wait, type WaitKind } from "@quorate/chain/internal";
import type { Policy } from "./policy.ts";

type WaitPolicy = Pick<Policy, "confirmations" | "confirmationSeconds" | "finality">;

/** The policy's waits on a chain. Where it only counts blocks, they also last the time that those stand for. */
export function getPolicyWaits(policy: WaitPolicy, chainId: number): Readonly<Record<WaitKind, Wait>> {
  const { confirmations, finality } = policy;
  const confirmationS = policy.confirmationSeconds ?? getWait(chainId, "confirmation", confirmations).seconds;
  const finalityS = finality.seconds ?? getWait(chainId, "finality", finality.depth).seconds;
  return {
    confirmation: { blocks: confirmations, seconds: confirmationS },
    finality: { blocks: finality.depth, seconds: Math.max(finalityS, finality.mode === "depth" ? confirmationS : 0) },
  };
}

/** Warns about each wait that the policy only states in blocks, if the chain has outgrown them. */
export function listWaitWarnings(policy: WaitPolicy, chainId: number, blockMs: number): readonly ChainWarning[] {
  const check = (setting: string, kind: WaitKind, blocks: number): ChainWarning | undefined =>
    findWaitWarning(chainId, { name: `${setting} in the policy`, kind, blocks }, blockMs);
  return [
    policy.confirmationSeconds === undefined ? check("confirmations", "confirmation", policy.confirmations) : undefined,
    policy.finality.seconds === undefined ? check("finality.depth", "finality", policy.finality.depth) : undefined,
  ].filter((warning) => warning !== undefined);
}
