import { totalmem } from "node:os";
import type { Policy } from "@quorate/agent/internal";
import { loadPolicyFile } from "@quorate/service/internal";
import { toSizeFlag } from "../input/units.ts";
import { readWorkers } from "../server/workers-file.ts";
import { loadAgent } from "./agent-config.ts";
import { policyFile } from "./settings.ts";

/** A run's memory beyond the program's own: its output, package and process. */
const RUN_OVERHEAD_BYTES = 300 * 1024 ** 2;

/** The memory that jobs request by default. */
const DEFAULT_JOB_MEMORY = 256 * 1024 ** 2;

function getAvailableMemory(): number {
  return Math.min(totalmem(), process.constrainedMemory() || totalmem());
}

/** How many programs fit in memory at once, at `memoryBytes` each. */
export function countProgramsThatFit(memoryBytes: number, has: number = getAvailableMemory()): number {
  return Math.floor(has / (memoryBytes + RUN_OVERHEAD_BYTES));
}

/**
 * Warns if a policy promises more memory than the machine or container has. A run that is killed for that costs a bond.
 */
export function findMemoryProblem(
  { limits: { memoryBytes }, maxConcurrentJobs }: Pick<Policy, "limits" | "maxConcurrentJobs">,
  has: number = getAvailableMemory(),
): string | undefined {
  if (maxConcurrentJobs <= countProgramsThatFit(memoryBytes, has)) return undefined;
  return (
    `Your policy lets ${maxConcurrentJobs} programs run at a time, with ${toSizeFlag(memoryBytes)} of memory ` +
    `each. This machine has ${toSizeFlag(has)} in all, so a job may fail and cost its bond. ` +
    "Lower limits.memoryBytes or maxConcurrentJobs"
  );
}

/** Scales a new policy down to the machine's memory: first to one program at a time, then to less memory for it. */
export function fitToMachine(policy: Policy, has: number = getAvailableMemory()): Policy {
  if (findMemoryProblem(policy, has) === undefined) return policy;
  const oneAtATime = { ...policy, maxConcurrentJobs: 1 };
  if (findMemoryProblem(oneAtATime, has) === undefined) return oneAtATime;
  const memoryBytes = Math.max(
    DEFAULT_JOB_MEMORY,
    Math.floor((has - RUN_OVERHEAD_BYTES) / DEFAULT_JOB_MEMORY) * DEFAULT_JOB_MEMORY,
  );
  return { ...oneAtATime, limits: { ...policy.limits, memoryBytes } };
}

/**
 * {@link findMemoryProblem} for a state folder's policy.
 *
 * @throws FatalError `POLICY_MISSING`, `POLICY_INVALID`
 */
export async function findPolicyMemoryProblem(home: string): Promise<string | undefined> {
  if (readWorkers(home) !== undefined) return undefined;
  const { policySchema } = await loadAgent();
  const problem = findMemoryProblem(await loadPolicyFile(policyFile(home), policySchema));
  return problem && `${problem} in ${policyFile(home)}`;
}
