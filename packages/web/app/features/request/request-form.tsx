import { engines } from "@quorate/sandbox/internal";
import { DEFAULT_TASKS_PER_JOB } from "@quorate/sdk/internal/tasks";
import { type ReactNode, useMemo } from "react";
import { Button, ErrorNote } from "../../ui/index.ts";
import { buildParts } from "./build-parts.ts";
import { Advanced } from "./checkout/advanced.tsx";
import { Checkout } from "./checkout/checkout.tsx";
import type { Order } from "./checkout/order.ts";
import { useSubmission } from "./checkout/use-submission.ts";
import { getHeadings, isEmptyForm } from "./draft.ts";
import type { Obstacle } from "./form-steps.ts";
import { useLinkPlan } from "./link/use-link-plan.ts";
import { findPreview, type PreviewEvent, updatePreview } from "./preview.ts";
import { ProgramSection } from "./program-section.tsx";
import styles from "./request.module.css";
import { ResultPane } from "./result-pane.tsx";
import { ShareProgram } from "./share-program.tsx";
import { usePrepared } from "./table/prepare.ts";
import { useTasks } from "./tasks/use-tasks.ts";
import { useTerms } from "./terms/use-terms.ts";
import { useContentKey } from "./use-content-key.ts";
import type { StoredDraft } from "./use-draft.ts";
import { useLiveRun } from "./use-live-run.ts";
import { useReady } from "./use-ready.ts";

/** Data, program and preview, with the checkout card beside them. */
export function RequestForm({ stored }: { readonly stored: StoredDraft }): ReactNode {
  const { draft, change } = stored;
  const { source, stdin, limits } = draft;
  const known = useTasks(stored);
  const tasks = known.kind === "many" ? known.tasks : undefined;
  const prepared = usePrepared(stored);
  const ready = useReady(draft, prepared.files?.data[0]?.bytes, prepared.files?.args);
  const typedArgs = ready?.isTrial ? ready.args : draft.args;
  const args = tasks === undefined ? typedArgs : tasks.args.join("\n");
  const later = ready?.isTrial ? undefined : draft.later;
  const built = useMemo(
    () => prepared.files && buildParts({ source, args, later, stdin, limits }, prepared.files, engines),
    [source, args, later, stdin, limits, prepared.files],
  );
  const hasTasks = known.kind === "once" || known.kind === "many";
  const hasTable = draft.source !== "ready" || stored.files.data.length > 0 || ready?.program.columns.length === 0;
  const parts = built?.problems === undefined && hasTasks && hasTable ? built : undefined;

  const key = useContentKey(parts, tasks);
  const { tried, plan } = findPreview(draft.preview, key) ?? {};
  const perJob = plan?.perJob ?? DEFAULT_TASKS_PER_JOB;

  const isInDoubt =
    (draft.source === "ready" && (prepared.sheet?.doubts.length ?? 0) > 0) ||
    known.kind === "doubt" ||
    [...stored.files.data, ...(stored.files.each ?? [])].some(({ from }) => from?.isInDoubt);

  const describeMissing = () => {
    if (stored.files.program === undefined) return "Choose what to do with your data, and the result appears here.";
    if (!hasTable) return "Add your data, and the result appears here.";
    if (known.kind === "missing") return known.problem;
    if (isInDoubt) return "Answer the question about your table, and the result appears here.";
    if (prepared.shown?.view.problem !== undefined) return "Check your table's columns, and the result appears here.";
    return ready?.problem ?? built?.problems?.program;
  };
  const waitsFor = describeMissing();

  const record = (event: PreviewEvent): void => {
    if (key !== undefined) change({ preview: updatePreview(stored.latest().draft.preview, key, event) });
  };
  const live = useLiveRun(waitsFor === undefined && key !== undefined ? parts : undefined, tasks, record);
  const terms = useTerms(stored, parts);
  const paying = useSubmission();
  const ran = parts && live.getResult(parts);
  const linked = useLinkPlan(draft.link, { parts, key, output: ran?.kind === "ok" ? ran.output : undefined });
  const hasProgram = stored.files.program !== undefined;

  const getObstacle = (): Obstacle | undefined => {
    const isDraw = ready?.program.name === "draw";
    if (!hasTable) return { label: isDraw ? "Add the names" : "Add your table", step: "data" };
    if (prepared.problem !== undefined) return { label: "Correct your table", step: "data" };
    if (isInDoubt) return { label: "Answer the question", step: known.kind === "doubt" ? "program" : "data" };
    if (prepared.shown?.isAccepted && prepared.shown.open.length > 0)
      return { label: "Answer the question", step: "mapping" };
    if (prepared.shown?.isSettled === false) return { label: "Check your columns", step: "mapping" };
    if (ready?.problem !== undefined) return { label: "Fill in the settings", step: "settings" };

    const hasProblem = waitsFor !== undefined || built?.problems !== undefined || known.kind === "refused";
    if (hasProblem) return { label: "Complete the form", step: "program" };
    if (linked?.obstacle !== undefined) return linked.obstacle;
    if (ready?.isTrial) return { label: "Continue to the draw", step: linked === undefined ? "draw" : "lock" };
    return key === undefined ? { label: "Reading your files" } : undefined;
  };
  const order: Order = {
    stored,
    parts,
    ready,
    linked,
    batch: tasks && { tasks, perJob, jobs: Math.ceil(tasks.tasks.length / perJob), seconds: plan?.seconds },
    obstacle: getObstacle(),
    live,
    tried,
    setSkipped: (isSkipped) => record({ type: "skipped", isSkipped }),
    paying,
  };
  const isEditing = draft.source === "editor";
  const preview = hasProgram && (
    <ResultPane
      headings={getHeadings(draft)}
      parts={parts}
      tasks={tasks}
      tried={tried}
      isTrial={ready?.isTrial === true}
      isEditing={isEditing}
      waitsFor={waitsFor}
      live={live}
      locate={prepared.locate}
      onLimits={(raised) => change({ limits: raised })}
    />
  );
  return (
    <div className={styles.layout} data-editing={isEditing}>
      <div className={styles.form} inert={paying.isBusy}>
        {stored.error === undefined ? undefined : <ErrorNote error={stored.error} />}
        <ProgramSection
          stored={stored}
          known={known}
          ready={ready}
          terms={terms}
          linked={linked}
          prepared={prepared}
          problems={built?.problems}
          preview={isEditing && preview}
        />
        {!isEditing && preview}
        {hasProgram && terms !== undefined ? (
          <Advanced key={terms.context.token} order={order} terms={terms} />
        ) : undefined}
        {isEmptyForm(stored) ? undefined : (
          <div className="row">
            <Button kind="quiet" onPress={() => void stored.clear()}>
              Start over
            </Button>
            <ShareProgram stored={stored} />
          </div>
        )}
      </div>
      {hasProgram ? <Checkout order={order} terms={terms} /> : undefined}
    </div>
  );
}
