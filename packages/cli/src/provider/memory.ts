import { totalmem } from "node:os";
import type { Policy } from "@quorate/agent";
import { loadPolicyFile } from "@quorate/service";
import { policyFile } from "../provider-files.ts";
import { typedSize } from "../units.ts";
import { readWorkers } from "../workers-file.ts";
import { loadAgent } from "./agent-config.ts";

/** What a run takes beside the memory of its program: output, package and its process. */
const BESIDE = 300 * 1024 ** 2;

/** Memory that jobs ask for unless told. */
const LEAST = 256 * 1024 ** 2;

function memoryHere(): number {
  return Math.min(totalmem(), process.constrainedMemory() || totalmem());
}

/**
 * How many programs a machine has memory for at a time.
 *
 * @param memoryBytes - Of each.
 * @param has - Bytes, as of {@link memoryProblem}.
 */
export function programsThatFit(memoryBytes: number, has: number = memoryHere()): number {
  return Math.floor(has / (memoryBytes + BESIDE));
}

/**
 * Says so if a policy promises more memory than the machine has: a run that ends for that costs the bond of a seat.
 *
 * @param policy - What is taken.
 * @param has - Bytes; those of this machine, or what its container may use.
 */
export function memoryProblem(
  { limits: { memoryBytes }, maxConcurrentJobs }: Pick<Policy, "limits" | "maxConcurrentJobs">,
  has: number = memoryHere(),
): string | undefined {
  if (maxConcurrentJobs <= programsThatFit(memoryBytes, has)) return undefined;
  return `Your policy lets ${maxConcurrentJobs} programs run at a time, with ${typedSize(memoryBytes)} of memory each. This machine has ${typedSize(has)} in all, so a job may fail and cost its bond. Lower limits.memoryBytes or maxConcurrentJobs`;
}

/**
 * Lowers what a new policy promises to what the machine has: first one program at a time, then less memory for it.
 *
 * @param policy - A new one.
 * @param has - Bytes, as of {@link memoryProblem}.
 */
export function fitToMachine(policy: Policy, has: number = memoryHere()): Policy {
  if (memoryProblem(policy, has) === undefined) return policy;
  const alone = { ...policy, maxConcurrentJobs: 1 };
  if (memoryProblem(alone, has) === undefined) return alone;
  const memoryBytes = Math.max(LEAST, Math.floor((has - BESIDE) / LEAST) * LEAST);
  return { ...alone, limits: { ...policy.limits, memoryBytes } };
}

/**
 * {@link memoryProblem} for the policy of a state folder.
 *
 * @param home - State folder.
 * @throws FatalError `POLICY_MISSING`, `POLICY_INVALID`
 */
export async function memoryProblemOf(home: string): Promise<string | undefined> {
  if (readWorkers(home) !== undefined) return undefined;
  const { policySchema } = await loadAgent();
  const problem = memoryProblem(await loadPolicyFile(policyFile(home), policySchema));
  return problem && `${problem} in ${policyFile(home)}`;
}
