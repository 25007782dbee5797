import { jobMarketAbi } from "@quorate/abi";
import { checkOptions, FatalError, JobStatus, Outcome, type Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Phase of a job that ended with an accepted answer. */
export const ACCEPTED = 2;

/** Parameters of {@link getJob}. */
export type GetJobParameters = {
  readonly jobId: Hex;
  /** The terms that the job was opened with. Without them, the status and deadlines of an open job are left out. */
  readonly terms?: Terms;
};

/** The contract's state for a job. In each bitmap, bit `i` stands for place `i`. */
export type GetJobReturnType = {
  /** The coarse state, which depends on neither the terms nor the time. */
  readonly phase: "none" | "open" | "accepted" | "inconclusive";
  /** Left out for an open job unless you pass its terms. */
  readonly status?: JobStatus;
  /** Unix seconds. Only set for an open job whose terms you passed. */
  readonly revealAt?: number;
  /** Unix seconds. Only set for an open job whose terms you passed. */
  readonly revealDeadline?: number;
  /** The accepted outcome, or zero. */
  readonly outcome: number;
  /** The first 27 bytes of the accepted result hash, or zero. The `JobSettled` event has all 32. */
  readonly resultHashPrefix: Hex;
  readonly committed: number;
  readonly declined: number;
  readonly opened: number;
  readonly promoted: number;
  /** In Unix seconds. */
  readonly openedAt: number;
};

const phases = ["none", "open", "accepted", "inconclusive"] as const;

/**
 * Reads a job from the contract.
 *
 * @throws `TERMS_MISMATCH` if the terms are another job's.
 */
export async function getJob(client: MarketClient, parameters: GetJobParameters): Promise<GetJobReturnType> {
  checkOptions("getJob", parameters, { jobId: true, terms: true });
  const { jobId, terms } = parameters;
  const contract = { address: client.market, abi: jobMarketAbi } as const;
  const state = await read(client.public.readContract({ ...contract, functionName: "jobState", args: [jobId] }));

  const phase = phases[state.phase];
  if (phase === undefined) {
    throw new FatalError(
      "CONTRACT_ANSWER_UNKNOWN",
      `The contract gave phase ${state.phase}, which this version does not know. Update the package.`,
    );
  }

  const facts = {
    phase,
    outcome: state.outcome,
    resultHashPrefix: state.resultHash,
    committed: state.committed,
    declined: state.declined,
    opened: state.opened,
    promoted: state.used,
    openedAt: state.openedAt,
  };

  switch (phase) {
    case "none":
      return { ...facts, status: JobStatus.None };
    case "accepted":
      return { ...facts, status: JobStatus.Accepted };
    case "inconclusive":
      return { ...facts, status: JobStatus.Inconclusive };
    case "open": {
      if (terms === undefined) return facts;
      const [status, revealAt, revealDeadline] = await read(
        client.public.readContract({ ...contract, functionName: "statusOf", args: [jobId, terms] }),
      );
      return { ...facts, status: status as JobStatus, revealAt, revealDeadline };
    }
    default:
      return phase satisfies never;
  }
}

/** Whether a job has settled without a result. */
export function isFailedJob({ phase, outcome }: GetJobReturnType): boolean {
  return phase === "inconclusive" || (phase === "accepted" && outcome !== Outcome.Ok);
}
