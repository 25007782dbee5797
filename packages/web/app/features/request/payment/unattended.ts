// What a page may do without a press: after a reload, or in another tab.
import type { JobRecord } from "@quorate/sdk/internal/steps";
import type { Allowance } from "../../../data/purchases.ts";
import type { PageStage } from "../job/stage.ts";

/**
 * - `follow`: nothing is left to pay, or the payment is only looked for.
 * - `pay`: with the allowance of an earlier press in this tab.
 * - `ask`: a reload has interrupted the wallet, so the user has to say how to go on.
 */
type JobStep = "follow" | "pay" | "ask";

type JobFacts = {
  readonly stage: PageStage;
  readonly record: Pick<JobRecord, "transactions" | "askedWalletAt"> | undefined;
  readonly canSend: boolean;
  /** Pay was pressed in this tab. */
  readonly isConfirmed: boolean;
  readonly allowance: Allowance | undefined;
};

/** Undefined if the page waits for a press. */
export function chooseJobStep({ stage, record, canSend, isConfirmed, allowance }: JobFacts): JobStep | undefined {
  if (stage === "open" || stage === "settled") return "follow";
  if (!canSend) return undefined;
  if (stage === "published") return isConfirmed && allowance !== undefined ? "pay" : undefined;
  if (stage !== "opening") return undefined;

  const isSent = record?.transactions.some(({ purpose }) => purpose === "open") && record.askedWalletAt === undefined;
  return isSent ? "follow" : "ask";
}

type BatchFacts = {
  /** There's an account that can sign. */
  readonly canStart: boolean;
  /** The trust policy judges by track records, which are still being read. */
  readonly isAwaitingHistory: boolean;
  readonly isOver: boolean;
  /** Pay was pressed in this tab. */
  readonly isConfirmed: boolean;
  readonly jobs: { readonly all: number; readonly paid: number };
};

/** Whether a batch goes on by itself. */
export function mayResumeBatch({ canStart, isAwaitingHistory, isOver, isConfirmed, jobs }: BatchFacts): boolean {
  return canStart && !isAwaitingHistory && !isOver && (isConfirmed || jobs.paid === jobs.all);
}
