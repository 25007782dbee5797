import type { QueryStage } from "./follow-query.ts";

/** What a stage means for the asker. */
export type QueryStatus = {
  /** The step that the query is at, or where it ended. */
  readonly step: "consent" | "quote" | "payment" | "answer";
  /** Set once nothing more will happen. `unanswered` cost nothing but gas. */
  readonly verdict?: "answered" | "unanswered";
  /** The workflow that continues it. `runQuery` does both. */
  readonly next?: "startQuery" | "finishQuery";
};

const STATUSES: Readonly<Record<QueryStage, QueryStatus>> = {
  prepared: { step: "consent", next: "startQuery" },
  lapsed: { step: "consent", verdict: "unanswered" },
  sent: { step: "quote", next: "startQuery" },
  refused: { step: "quote", verdict: "unanswered" },
  quoted: { step: "payment", next: "startQuery" },
  asking: { step: "payment", next: "startQuery" },
  pending: { step: "answer", next: "finishQuery" },
  overdue: { step: "answer", next: "finishQuery" },
  expired: { step: "answer", verdict: "unanswered" },
  answered: { step: "answer", verdict: "answered", next: "finishQuery" },
};

/** Says how far a query has come, how it ended, and what continues it. Takes a `QueryView`. */
export function getQueryStatus(view: { readonly stage: QueryStage; readonly price?: bigint | undefined }): QueryStatus {
  const status = STATUSES[view.stage];
  return view.stage === "lapsed" && view.price !== undefined ? { ...status, step: "payment" } : status;
}
