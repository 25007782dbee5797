import { identifyProgram } from "@quorate/sdk/internal/certificates";
import { type ReactNode, useMemo } from "react";
import { formatBytes, formatInteger } from "../../lib/format.ts";
import { type Headings, summarize } from "../../parts/result.ts";
import { ResultView } from "../../parts/result-view.tsx";
import { Disclosure, Facts, Note } from "../../ui/index.ts";
import type { TriedRun } from "../../workers/run.ts";
import type { Parts } from "./draft.ts";
import { Logs } from "./logs.tsx";
import styles from "./request.module.css";
import { describePreview } from "./try-words.ts";

/** How a preview ended: its result or its problem, its logs, and what it used. */
export default function Tried({
  run: ended,
  logs,
  isTrial,
  isEditing,
  outputLimit,
  headings,
  parts,
}: {
  readonly headings: Headings;
  readonly parts: Parts;
  readonly run: TriedRun;
  readonly logs: string;
  readonly isTrial: boolean;
  readonly isEditing: boolean;
  readonly outputLimit: number;
}): ReactNode {
  const { tone, title, text } = describePreview(ended);
  const program = useMemo(() => (ended.kind === "ok" ? identifyProgram(parts) : undefined), [ended, parts]);
  const summary = useMemo(() => (ended.kind === "ok" ? summarize(program, ended.output) : undefined), [ended, program]);
  return (
    <>
      <div className={isEditing ? styles.workbench : "stack"}>
        {ended.kind === "ok" ? (
          <div className="stack">
            {isTrial ? (
              <Note>
                <p>
                  <strong>This is a trial.</strong> The real winners are drawn after you lock the list.
                </p>
              </Note>
            ) : undefined}
            {summary?.draw && !isTrial ? (
              <Note>
                <p>
                  <strong>Paying won't change these winners.</strong> It buys the certificate that others can check.
                </p>
              </Note>
            ) : undefined}
            {program?.kind === "ready" && program.name === "holder-rewards" ? (
              <Note tone="warn">
                <p>Holders may be missing or wrong. To compare this list with the token, use the command line.</p>
              </Note>
            ) : undefined}
            {summary && !isTrial && <p>{summary.headline}</p>}
            <ResultView bytes={ended.output} name="result" headings={headings} summary={summary} />
          </div>
        ) : (
          <Note tone={tone}>
            <p>
              <strong>{title}.</strong> {text}
            </p>
            {logs.endsWith("twice=add to add up their tickets.") && (
              <p>If each row is a purchase, set “Names in several rows” to “Add up their tickets”.</p>
            )}
          </Note>
        )}
        {logs !== "" || isEditing ? <Logs text={logs} /> : undefined}
      </div>
      {"usage" in ended ? (
        <Disclosure title="How it ran">
          <Facts
            rows={[
              ["Time here", `${formatInteger(Math.round(ended.usage.elapsedMs))} ms`],
              ["Memory", formatBytes(ended.usage.memoryBytes)],
              ["Output", `${formatBytes(ended.usage.outputBytes)} of ${formatBytes(outputLimit)}`],
              ["Computing", `${formatInteger(ended.usage.fuel)} steps`],
            ]}
          />
        </Disclosure>
      ) : undefined}
    </>
  );
}
