import { type JobFacts, JobStatus, statusAt, Verdict } from "@quorate/core/internal";
import { getJobOutcome } from "@quorate/sdk/internal/jobs";

/** Where a job stands, in words. */
export type StageDescription = {
  readonly status: JobStatus;
  readonly title: string;
  readonly tone: "info" | "good" | "warn" | "neutral";
  /** The current deadline in Unix seconds, if there is one. */
  readonly until?: number;
  /** What is waited for until then. */
  readonly waitsFor?: string;
};

/**
 * Where a job stands at a moment of the chain.
 *
 * @param now - The chain's Unix time in seconds.
 */
export function describeStage(facts: JobFacts, now: number): StageDescription {
  const { status, revealAt, revealDeadline } = statusAt(facts, now);
  switch (status) {
    case JobStatus.Committing:
      return { status, title: "Computing", tone: "info", until: revealAt, waitsFor: "for their answers" };
    case JobStatus.Revealing:
      return {
        status,
        title: "Comparing answers",
        tone: "info",
        until: revealDeadline,
        waitsFor: "to show them",
      };
    case JobStatus.Settleable:
      return { status, title: "Finishing", tone: "warn" };
    case JobStatus.Accepted:
      return acceptedStage(facts);
    case JobStatus.Inconclusive:
      return { status, title: "No agreement", tone: "warn" };
    case JobStatus.None:
      return { status, title: "Not started", tone: "neutral" };
    default:
      return status satisfies never;
  }
}

/** Whether there is a result: providers can also agree that the program failed. */
function acceptedStage({ settled, terms }: JobFacts): StageDescription {
  const status = JobStatus.Accepted;
  const outcome = settled && getJobOutcome(settled);
  if (outcome === "failed") return { status, title: "Program failed", tone: "warn" };
  if (outcome === "reported") return { status, title: "Not computed", tone: "warn" };

  // Shadows come last, and don't vote.
  const voters = settled?.results.slice(0, terms.seats + terms.spares);
  const agreed = voters?.filter(({ verdict }) => verdict === Verdict.Aligned).length ?? terms.seats;
  return { status, title: agreed < terms.seats ? `${agreed} of ${terms.seats} agreed` : "Done", tone: "good" };
}
