import { engines } from "@quorate/sandbox";
import { MOST_PER_JOB } from "@quorate/sdk/tasks";
import { ArrowRight } from "lucide-react";
import { type ReactNode, useEffect, useMemo, useRef, useState } from "react";
import type { Address } from "viem";
import { useSession } from "../../connection/index.ts";
import { useAddressQuery } from "../../lib/location.ts";
import { useTask } from "../../lib/use-task.ts";
import { routes } from "../../routes.ts";
import { Button, Checkbox, ErrorNote, Note, Stepper, Wait } from "../../ui/index.ts";
import { buildParts, headingsOf, isEmptyForm } from "./draft.ts";
import { PriceStep } from "./price-step.tsx";
import { ProgramStep } from "./program-step.tsx";
import { PublishButton } from "./publish-button.tsx";
import styles from "./request.module.css";
import { ResultPane } from "./result-pane.tsx";
import { ShareProgram } from "./share-program.tsx";
import { usePrepared } from "./table/prepare.ts";
import { StartButton } from "./tasks/start-button.tsx";
import { useTasks } from "./tasks/use-tasks.ts";
import { inToken, readTerms } from "./terms.ts";
import { useContentKey } from "./use-content-key.ts";
import type { StoredDraft } from "./use-draft.ts";
import { useLiveRun } from "./use-live-run.ts";
import { useReady } from "./use-ready.ts";
import { useTermsContext } from "./use-terms-context.ts";

const titles = { data: "Data and program", price: "Price and providers" } as const;
const addresses = { data: routes.request, price: `${routes.request}?step=price` } as const;

/** The two steps of a request. The address says which one is open, so that back and forward work. */
export function RequestForm({ stored }: { readonly stored: StoredDraft }): ReactNode {
  const { draft, change } = stored;
  const { network } = useSession();
  const [query, setQuery] = useAddressQuery();
  const [areProblemsShown, setProblemsShown] = useState(false);
  const { stdin, limits } = draft;
  const known = useTasks(stored);
  const tasks = known.kind === "many" ? known.tasks : undefined;
  const prepared = usePrepared(stored);
  const ready = useReady(draft, prepared.files?.data[0]?.bytes, prepared.files?.args);
  const args = tasks === undefined ? (ready?.isTrial ? ready.args : draft.args) : tasks.args.join("\n");
  const later = ready?.isTrial ? undefined : draft.later;
  const built = useMemo(
    () => prepared.files && buildParts({ args, later, stdin, limits }, prepared.files, engines),
    [args, later, stdin, limits, prepared.files],
  );
  const hasTasks = known.kind === "once" || known.kind === "many";
  const hasTable = draft.source !== "ready" || stored.files.data.length > 0 || ready?.program.columns.length === 0;
  const parts = built?.problems === undefined && hasTasks && hasTable ? built : undefined;
  const key = useContentKey(parts, tasks);
  const trial = key !== undefined && draft.tried?.key === key ? draft.tried : undefined;
  const tried = trial?.how;
  const perJob = trial?.plan?.perJob ?? MOST_PER_JOB;
  const jobs = tasks === undefined ? 1 : Math.ceil(tasks.tasks.length / perJob);

  const isInDoubt =
    (draft.source === "ready" && (prepared.sheet?.doubts.length ?? 0) > 0) ||
    known.kind === "doubt" ||
    [...stored.files.data, ...(stored.files.each ?? [])].some(({ from }) => from?.isInDoubt);

  // What is missing before it can run, and before it can be sent.
  const waitsFor =
    stored.files.program === undefined
      ? "Choose what to do with your data, and the result appears here."
      : !hasTable
        ? "Drop your table, and the result appears here."
        : known.kind === "missing"
          ? known.problem
          : isInDoubt
            ? "Answer the question about your table, and the result appears here."
            : (ready?.problem ?? built?.problems?.program);
  const stopsAt =
    waitsFor ?? (ready?.isTrial ? "Lock the list first. The number that decides comes after that." : undefined);

  const isReading =
    known.kind === "reading" || (parts !== undefined && key === undefined) || (built === undefined && !isInDoubt);
  const canPrice = parts !== undefined && tried !== undefined && stopsAt === undefined;
  const wantsPrice = query.get("step") === "price";
  const step = wantsPrice && (canPrice || isReading) ? "price" : "data";

  const token = network.tokens.find(({ address }) => address.toLowerCase() === draft.terms.token?.toLowerCase());
  const context = useTermsContext(
    (token ?? network.tokens[0])?.address as Address,
    step === "price" ? parts : undefined,
    tasks === undefined ? draft.companies : undefined,
  );
  // A form may come from another network, whose amounts mean nothing here.
  const isForeign = token === undefined && draft.terms.token !== undefined;
  useEffect(() => {
    if (isForeign) change({ terms: inToken(draft.terms, undefined) });
  }, [isForeign, draft.terms, change]);
  const terms = useMemo(() => context && readTerms(draft.terms, context), [draft.terms, context]);

  // A form that was left at its price opens there.
  const wasPriced = useRef(draft.step > 2);
  useEffect(() => {
    if (!wasPriced.current || wantsPrice) return;
    wasPriced.current = false;
    setQuery(new URLSearchParams({ step: "price" }));
  }, [wantsPrice, setQuery]);
  // Something was changed since: the price isn't for this any more.
  const isStale = wantsPrice && !canPrice && !isReading;
  useEffect(() => {
    if (isStale) setQuery(new URLSearchParams());
  }, [isStale, setQuery]);
  const panel = useRef<HTMLDivElement>(null);
  const shown = useRef(step);
  useEffect(() => {
    if (shown.current === step) return;
    shown.current = step;
    wasPriced.current = false;
    change({ step: step === "price" ? 3 : 1 });
    panel.current?.focus({ preventScroll: true });
    scrollTo({ top: 0 });
  }, [step, change]);

  const live = useLiveRun(
    step === "data" && waitsFor === undefined && key !== undefined ? parts : undefined,
    tasks,
    (plan) => {
      if (key !== undefined) change({ tried: { key, how: "ran", plan } });
    },
  );
  // A press on "Next" waits for whatever is still being loaded or read, then for the trial run.
  const [isGoingOn, setGoingOn] = useState(false);
  const loading = useTask();
  const isRunning = loading.isBusy || isReading || live.state.kind === "loading" || live.state.kind === "running";
  const mustWait = isRunning && prepared.problem === undefined;
  const mustStart = live.state.kind === "idle" && waitsFor === undefined && key !== undefined;
  useEffect(() => {
    if (!isGoingOn || (mustWait && !canPrice)) return;
    if (mustStart && !canPrice) return live.start();
    setGoingOn(false);
    if (canPrice) location.hash = addresses.price;
  }, [isGoingOn, mustWait, mustStart, canPrice, live.start]);
  const goOn = (): void => {
    setProblemsShown(!canPrice);
    setGoingOn(true);
  };
  return (
    <div className="stack-wide">
      <Stepper
        label="Steps of the job"
        steps={(["data", "price"] as const).map((name) => ({
          title: titles[name],
          state: name === step ? "current" : name === "data" ? "done" : "ahead",
          ...(name !== step && (name === "data" || canPrice) ? { href: addresses[name] } : {}),
        }))}
      />
      {stored.error === undefined ? undefined : <ErrorNote error={stored.error} />}
      <section className={styles.step} ref={panel} tabIndex={-1} aria-label={titles[step]}>
        {step === "data" ? (
          <>
            <div className={stored.files.program === undefined ? undefined : styles.bench}>
              <ProgramStep
                stored={stored}
                known={known}
                ready={ready}
                prepared={prepared}
                problems={built?.problems}
                loading={loading}
              />
              {stored.files.program === undefined ? undefined : (
                <ResultPane
                  headings={headingsOf(draft)}
                  parts={parts}
                  tasks={tasks}
                  hasRun={tried === "ran"}
                  isTrial={ready?.isTrial === true}
                  waitsFor={waitsFor}
                  live={live}
                />
              )}
            </div>
            {areProblemsShown && !canPrice && !isRunning ? (
              <Note tone="warn">
                <p>{stopsAt ?? "Run it here first, so you know it works."}</p>
                {stopsAt === undefined && key !== undefined ? (
                  <Checkbox isSelected={false} onChange={() => change({ tried: { key, how: "skipped" } })}>
                    Send it without a run here. <span className="soft">I know I pay even if it fails.</span>
                  </Checkbox>
                ) : undefined}
              </Note>
            ) : undefined}
            {isGoingOn && mustWait ? <Wait>The price comes once the program has run here</Wait> : undefined}
            <div className={styles.nav}>
              <span className="row">
                <ClearButton stored={stored} />
                <ShareProgram stored={stored} />
              </span>
              <Button kind="primary" onPress={goOn}>
                Next: the price
                <ArrowRight size={16} aria-hidden />
              </Button>
            </div>
          </>
        ) : parts === undefined || terms === undefined || context === undefined ? (
          <Wait>Asking providers for their prices</Wait>
        ) : (
          <PriceStep
            stored={stored}
            many={tasks === undefined ? undefined : { count: tasks.tasks.length, jobs, plan: trial?.plan }}
            terms={terms}
            context={context}
            hasRun={tried === "ran"}
          >
            {terms.wishes === undefined ? undefined : tasks === undefined ? (
              <PublishButton
                stored={stored}
                parts={parts}
                ready={ready}
                context={context}
                wishes={terms.wishes}
                localRun={live.getResult(parts) ?? tried === "ran"}
              />
            ) : (
              <StartButton
                stored={stored}
                work={{ ...parts, rows: tasks.rows, tasks: tasks.tasks }}
                perJob={perJob}
                wishes={terms.wishes}
              />
            )}
          </PriceStep>
        )}
      </section>
    </div>
  );
}

function ClearButton({ stored }: { readonly stored: StoredDraft }): ReactNode {
  if (isEmptyForm(stored)) return undefined;
  return (
    <Button kind="quiet" onPress={() => void stored.clear()}>
      Start over
    </Button>
  );
}
