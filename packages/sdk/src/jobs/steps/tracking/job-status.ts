import { escrowOf, type JobFacts, nameOf, Outcome, Verdict } from "@quorate/core/internal";
import type { GetJobReturnType } from "../../../chain/actions/get-job.ts";
import type { JobRecord } from "../storage/record.ts";
import type { JobView, SeatView } from "./job-view.ts";

/** A job's stage, as its requester sees it. `opening` means that a payment may be pending, but isn't mined yet. */
export type JobStage = "drafted" | "published" | "opening" | "open" | "settled";

/** What the key store says about a job's progress. */
export type JobProgress = Pick<JobRecord, "publishedAt" | "askedWalletAt"> & {
  readonly transactions: readonly unknown[];
};

/** Returns a job's stage. Once the job is on chain, the chain's state takes precedence. */
export function getJobStage(record: JobProgress, phase: GetJobReturnType["phase"]): JobStage {
  if (phase !== "none") return phase === "open" ? "open" : "settled";
  if (record.transactions.length > 0 || record.askedWalletAt !== undefined) return "opening";
  return record.publishedAt === undefined ? "drafted" : "published";
}

/**
 * How a job ended on chain. Providers can also agree that the program `failed`, or have `reported` that they couldn't
 * run it.
 */
export type JobOutcome = "result" | "failed" | "reported" | "inconclusive";

/** How a settled job ended, from its accepted outcome, which is zero without a quorum. */
export function getJobOutcome({ outcome }: { readonly outcome: number }): JobOutcome {
  if (outcome === Outcome.Ok) return "result";
  if (outcome === Outcome.Failed) return "failed";
  return outcome === Outcome.Report ? "reported" : "inconclusive";
}

/** What a job cost its requester, in base units, without gas. Zero until it's settled. */
export function getJobCost(job: Pick<JobFacts, "terms" | "settled"> | Pick<JobView, "money">): bigint {
  if ("money" in job) return job.money.refunded === undefined ? 0n : job.money.escrow - job.money.refunded;
  return job.settled?.results.reduce((sum, { paid }) => sum + paid, job.terms.carrierFee) ?? 0n;
}

/** What the contract holds for an open job, in base units. */
export function getJobEscrow({ terms }: Pick<JobFacts, "terms">): bigint {
  return escrowOf(terms);
}

/** What settlement did with a provider's bond. */
export type BondFate = "returned" | "burnt" | "quarantined";

/**
 * What happened to each bond of a settled job. If nobody revealed, the chain may have been down, so being late costs
 * nothing.
 */
export function getBondFates(panel: readonly Pick<SeatView, "verdict" | "outcome">[]): readonly BondFate[] {
  const anyRevealed = panel.some(({ outcome }) => outcome !== undefined);
  return panel.map(({ verdict }) => getBondFate(verdict, anyRevealed));
}

/** What happened to one bond of a settled job. */
export function getBondFate(verdict: Verdict | undefined, anyRevealed: boolean): BondFate {
  if (verdict === Verdict.Fault) return "quarantined";
  return verdict === Verdict.Late && anyRevealed ? "burnt" : "returned";
}

const VERDICT_NAMES: Readonly<Partial<Record<Verdict, string>>> = {
  [Verdict.None]: "no part",
  [Verdict.Aligned]: "agreed",
  [Verdict.Dissent]: "dissented",
  [Verdict.Fault]: "wrong",
  [Verdict.Standby]: "stood by",
};

/** A short label for a provider's verdict. */
export function getVerdictName(verdict: Verdict): string {
  return VERDICT_NAMES[verdict] ?? nameOf(Verdict, verdict).toLowerCase();
}
