import { totalmem } from "node:os";
import type { Policy } from "@quorate/agent";
import { loadPolicyFile } from "@quorate/service";
import { policyFile } from "../provider-files.ts";
import { typedSize } from "../units.ts";
import { readWorkers } from "../workers-file.ts";
import { loadAgent } from "./agent-config.ts";

/** A run's memory beyond the program's own: its output, package and process. */
const BESIDE = 300 * 1024 ** 2;

/** The memory that jobs request by default. */
const LEAST = 256 * 1024 ** 2;

function memoryHere(): number {
  return Math.min(totalmem(), process.constrainedMemory() || totalmem());
}

/** How many programs fit in memory at once, at `memoryBytes` each. */
export function programsThatFit(memoryBytes: number, has: number = memoryHere()): number {
  return Math.floor(has / (memoryBytes + BESIDE));
}

/**
 * Warns if a policy promises more memory than the machine or container has. A run that is killed for that costs a bond.
 */
export function memoryProblem(
  { limits: { memoryBytes }, maxConcurrentJobs }: Pick<Policy, "limits" | "maxConcurrentJobs">,
  has: number = memoryHere(),
): string | undefined {
  if (maxConcurrentJobs <= programsThatFit(memoryBytes, has)) return undefined;
  return `Your policy lets ${maxConcurrentJobs} programs run at a time, with ${typedSize(memoryBytes)} of memory each. This machine has ${typedSize(has)} in all, so a job may fail and cost its bond. Lower limits.memoryBytes or maxConcurrentJobs`;
}

/** Scales a new policy down to the machine's memory: first to one program at a time, then to less memory for it. */
export function fitToMachine(policy: Policy, has: number = memoryHere()): Policy {
  if (memoryProblem(policy, has) === undefined) return policy;
  const alone = { ...policy, maxConcurrentJobs: 1 };
  if (memoryProblem(alone, has) === undefined) return alone;
  const memoryBytes = Math.max(LEAST, Math.floor((has - BESIDE) / LEAST) * LEAST);
  return { ...alone, limits: { ...policy.limits, memoryBytes } };
}

/**
 * {@link memoryProblem} for a state folder's policy.
 *
 * @throws FatalError `POLICY_MISSING`, `POLICY_INVALID`
 */
export async function memoryProblemOf(home: string): Promise<string | undefined> {
  if (readWorkers(home) !== undefined) return undefined;
  const { policySchema } = await loadAgent();
  const problem = memoryProblem(await loadPolicyFile(policyFile(home), policySchema));
  return problem && `${problem} in ${policyFile(home)}`;
}
