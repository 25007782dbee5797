import { identifyProgram } from "@quorate/sdk/internal/certificates";
import { type ReactNode, useMemo } from "react";
import { count, formatBytes } from "../../../lib/format.ts";
import { classifyResult, summarize } from "../../../parts/result.ts";
import type { Parts } from "../draft.ts";
import styles from "./checkout.module.css";

/** The card shows at most two lines. */
const MAX_EXCERPT = 200;

/** The start of a preview's result. */
export default function Excerpt({ parts, output }: { readonly parts: Parts; readonly output: Uint8Array }): ReactNode {
  const excerpt = useMemo(() => describeOutput(parts, output), [parts, output]);
  return <p className={styles.excerpt}>Preview: {excerpt}</p>;
}

function describeOutput(parts: Parts, output: Uint8Array): string {
  const summary = summarize(identifyProgram(parts), output);
  if (summary !== undefined) return summary.headline;

  const shown = classifyResult(output);
  const table = "table" in shown ? shown.table : undefined;
  if (table !== undefined) return `${count(table.rows.length, "row")}: ${table.columns.join(", ")}`;

  return "text" in shown ? shown.text.slice(0, MAX_EXCERPT) : formatBytes(output.length);
}
