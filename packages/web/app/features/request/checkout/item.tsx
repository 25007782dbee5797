import { identifyProgram } from "@quorate/sdk/certificates";
import { type ReactNode, useMemo } from "react";
import { count, formatBytes, formatDuration } from "../../../lib/format.ts";
import { classifyResult, summarize } from "../../../parts/result.ts";
import { getJobName, type Parts } from "../draft.ts";
import styles from "./checkout.module.css";
import type { Order } from "./order.ts";

/** The card shows at most two lines. */
const MAX_EXCERPT = 200;

/** What is being bought, and the start of its preview. */
export function Item({ order }: { readonly order: Order }): ReactNode {
  const { stored, parts, batch, live } = order;
  const { state } = live;

  const output = state.kind === "done" && state.run.kind === "ok" ? state.run.output : undefined;
  const isShown = batch === undefined && !order.ready?.isTrial && parts !== undefined && output !== undefined;
  const excerpt = useMemo(() => (isShown ? describeOutput(parts, output) : undefined), [isShown, parts, output]);

  return (
    <div className={styles.item}>
      <h2>{getJobName(stored)}</h2>
      {excerpt === undefined ? undefined : <p className={styles.excerpt}>Preview: {excerpt}</p>}
      {batch === undefined ? undefined : <p className="soft small">{describeBatch(batch)}</p>}
    </div>
  );
}

function describeOutput(parts: Parts, output: Uint8Array): string {
  const summary = summarize(identifyProgram(parts), output);
  if (summary !== undefined) return summary.headline;

  const shown = classifyResult(output);
  const table = "table" in shown ? shown.table : undefined;
  if (table !== undefined) return `${count(table.rows.length, "row")}: ${table.columns.join(", ")}`;

  return "text" in shown ? shown.text.slice(0, MAX_EXCERPT) : formatBytes(output.length);
}

function describeBatch({ tasks, jobs, seconds }: NonNullable<Order["batch"]>): string {
  const runs = tasks.tasks.length;
  if (seconds === undefined) return `${count(runs, "run")}. The preview shows how many jobs they need.`;
  return `${count(runs, "run")}, in ${count(jobs, "job")} of about ${formatDuration(seconds)} each.`;
}
