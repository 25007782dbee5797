import { lazy, type ReactNode, Suspense } from "react";
import { count, formatDuration } from "../../../lib/format.ts";
import { getJobName } from "../draft.ts";
import styles from "./checkout.module.css";
import type { Order } from "./order.ts";

const Excerpt = lazy(() => import("./excerpt.tsx"));

/** What is being bought, and the start of its preview. */
export function Item({ order }: { readonly order: Order }): ReactNode {
  const { stored, parts, batch, live } = order;
  const { state } = live;

  const output = state.kind === "done" && state.run.kind === "ok" ? state.run.output : undefined;
  const isShown = batch === undefined && !order.ready?.isTrial && parts !== undefined && output !== undefined;

  return (
    <div className={styles.item}>
      <h2>{getJobName(stored)}</h2>
      <Suspense>{isShown && <Excerpt parts={parts} output={output} />}</Suspense>
      {batch === undefined ? undefined : <p className="soft small">{describeBatch(batch)}</p>}
    </div>
  );
}

function describeBatch({ tasks, jobs, seconds }: NonNullable<Order["batch"]>): string {
  const runs = tasks.tasks.length;
  if (seconds === undefined) return `${count(runs, "run")}. The preview shows how many jobs they need.`;
  if (jobs === 1) return `${count(runs, "run")}, in 1 job of about ${formatDuration(seconds)}.`;
  return `${count(runs, "run")}, in ${count(jobs, "job")} of about ${formatDuration(seconds)} each.`;
}
