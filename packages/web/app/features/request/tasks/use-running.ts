import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { getPurseClient, useJobClient, useSession, useToken, useTrust } from "../../../connection/index.ts";
import { exclusively } from "../../../data/db.ts";
import { countJobs, isComplete, type TaskRun } from "../../../data/task-runs.ts";
import { formatAmount } from "../../../lib/format.ts";
import { useMarket } from "../../../market/index.ts";
import { emptyPurse, type RunPorts, type RunStep, runTasks } from "./run-tasks.ts";

/** Runs that somebody started on this page: their wallet may be asked. */
const begun = new Set<string>();

/** Lets the page of a run begin at once. */
export function begin(id: string): void {
  begun.add(id);
}

/** The work on a run, as its page sees it. */
export type Running = {
  /** Undefined while nothing is done. */
  readonly step: RunStep | undefined;
  /** Why jobs gave no results since the work began. */
  readonly problems: readonly string[];
  readonly error: unknown;
  /** Whether there is an account that can sign. */
  readonly canStart: boolean;
  readonly start: () => void;
  /** Sends back what the run's own account has left. */
  readonly takeBack: () => void;
};

/** Works on a run while its page is open, one tab at a time. */
export function useRunning(run: TaskRun): Running {
  const { id, purse: key, owner, purseState, wishes } = run;
  const { jobs: wallet, networkKey: network, account } = useSession();
  const purse = useMemo(() => (key === undefined ? undefined : getPurseClient(wallet, key)), [wallet, key]);
  const client = useJobClient({ hasRandomKeys: true, purse });
  const { policy } = useTrust();
  const { isCurrent } = useMarket("isCurrent");
  const unit = useToken(wishes.token);
  const [step, setStep] = useState<RunStep>();
  const [problems, setProblems] = useState<readonly string[]>([]);
  const [error, setError] = useState<unknown>();
  const stopper = useRef<AbortController>(undefined);
  const isOwner = wallet.wallet !== undefined && account?.address.toLowerCase() === owner.toLowerCase();
  const isFull = purse !== undefined && purseState === "full";
  const canStart = isFull || isOwner;
  const ports = useRef<Omit<RunPorts, "signal" | "mayAsk" | "retry">>(undefined);
  ports.current = {
    network,
    client,
    purse,
    wallet,
    onStep: setStep,
    formatAmount: (amount) => formatAmount(amount, unit),
    onProblem: (words) => setProblems((before) => [...new Set([...before, words])]),
  };
  const work = useCallback(
    (task: (all: Omit<RunPorts, "mayAsk" | "retry">) => Promise<void>, first: RunStep): void => {
      const controller = new AbortController();
      const { signal } = controller;
      stopper.current?.abort();
      stopper.current = controller;
      setStep(first);
      setProblems([]);
      setError(undefined);
      exclusively(`tasks/${id}`, async () => {
        if (!signal.aborted && ports.current !== undefined) await task({ ...ports.current, signal });
      })
        .catch((thrown: unknown) => {
          if (!signal.aborted) setError(thrown);
        })
        .finally(() => {
          if (!signal.aborted) setStep(undefined);
        });
    },
    [id],
  );
  const first = purse === undefined || isFull ? "working" : "paying";
  const start = useCallback(
    (mayAsk: boolean, retry: boolean) => work((all) => runTasks(id, { ...all, mayAsk, retry }), first),
    [work, id, first],
  );
  const { all, paid } = countJobs(run);
  const isOver = isComplete(run) && (purse === undefined || purseState === "empty");
  // The wallet prompts only after the user pressed a button.
  const isSilent = isFull || account?.isBurner === true || paid === all;
  const canJudge = policy.accept !== "history" || isCurrent;
  const mayStart = canStart && canJudge && !isOver && (isSilent || begun.has(id));
  const hasStarted = useRef(false);
  useEffect(() => {
    if (!mayStart || hasStarted.current) return;
    hasStarted.current = true;
    begun.delete(id);
    start(false, false);
  }, [mayStart, id, start]);
  useEffect(() => () => stopper.current?.abort(), []);
  return {
    step,
    problems,
    error,
    canStart,
    start: () => start(isOwner, true),
    takeBack: () => work(async (all) => purse && emptyPurse(run, purse, all), "returning"),
  };
}
