import type { OpenedJobs } from "@quorate/sdk/internal/steps";
import { useCallback, useEffect, useMemo, useRef, useState } from "react";
import { getPayingClient, useJobClient, useSession, useToken, useTrust } from "../../../connection/index.ts";
import { exclusively } from "../../../data/db.ts";
import { isConfirmed, newBatches, savePurchase, setConfirmed, useIsConfirmed } from "../../../data/purchases.ts";
import { countJobs, isComplete, type TaskRun } from "../../../data/task-runs.ts";
import { useAttention } from "../../../lib/attention.ts";
import { explain } from "../../../lib/explain.ts";
import { formatAmount } from "../../../lib/format.ts";
import { useMarket } from "../../../market/index.ts";
import { mayResumeBatch } from "../payment/unattended.ts";
import { emptyPayingAccount, type RunPorts, type RunStep, runTasks } from "./run-tasks.ts";

/** What differs between two starts of a batch. */
type Start = Pick<RunPorts, "mayAsk" | "retry" | "accepted" | "isNew">;

/** A batch's progress and controls. */
export type Running = {
  /** Undefined while nothing is done. */
  readonly step: RunStep | undefined;
  /** Why jobs gave no results since the work began, by message. */
  readonly problems: ReadonlyMap<string, unknown>;
  readonly error: unknown;
  /** Whether there is an account that can sign. */
  readonly canStart: boolean;
  /** Takes what another browser may have paid for, if the user chose to pay anyway. */
  readonly start: (accepted?: OpenedJobs) => void;
  /** Pays for no more jobs. Those that are paid for go on. */
  readonly stop: () => void;
  /** Returns the paying account's remaining money. */
  readonly takeBack: () => void;
};

/** Works on a run, one tab at a time. It pays only after a press in this tab. */
export function useRunning(run: TaskRun): Running {
  const { id, purse: key, owner, purseState, wishes } = run;
  const { jobs: wallet, networkKey: network, account } = useSession();
  const payer = useMemo(() => (key === undefined ? undefined : getPayingClient(wallet, key)), [wallet, key]);
  const client = useJobClient({ hasRandomKeys: true, payer });
  const { policy } = useTrust();
  const { isCurrent } = useMarket("isCurrent");
  const unit = useToken(wishes.token);
  const [step, setStep] = useState<RunStep>();
  useAttention(step !== undefined);
  const [problems, setProblems] = useState<Running["problems"]>(new Map());
  const [error, setError] = useState<unknown>();
  const stopper = useRef<AbortController>(undefined);
  const isOwner = wallet.wallet !== undefined && account?.address.toLowerCase() === owner.toLowerCase();
  const isFull = payer !== undefined && purseState === "full";
  const canStart = isFull || isOwner;
  const ports = useRef<Omit<RunPorts, "signal" | "onStep" | keyof Start>>(undefined);
  const stop = (): void => {
    stopper.current?.abort();
    setConfirmed(id, false);
    setStep(undefined);
  };
  ports.current = {
    network,
    client,
    payer,
    wallet,
    onSecondPanel: () => void (isConfirmed(id) || stop()),
    formatAmount: (amount) => formatAmount(amount, unit),
    onProblem: (problem) => setProblems((before) => new Map(before).set(explain(problem).message, problem)),
  };
  const work = useCallback(
    (task: (all: Omit<RunPorts, keyof Start>) => Promise<void>, first: RunStep): void => {
      const controller = new AbortController();
      const { signal } = controller;
      stopper.current?.abort();
      stopper.current = controller;
      setStep(first);
      setProblems(new Map());
      setError(undefined);
      exclusively(`tasks/${id}`, async () => {
        const onStep = (next: RunStep): void => void (signal.aborted || setStep(next));
        if (!signal.aborted && ports.current !== undefined) await task({ ...ports.current, onStep, signal });
      })
        .catch((thrown: unknown) => {
          if (!signal.aborted) setError(thrown);
        })
        .finally(() => {
          if (signal.aborted) return;
          setStep(undefined);
          setConfirmed(id, false);
        });
    },
    [id],
  );
  const first = payer === undefined || isFull ? "working" : "paying";
  const start = useCallback(
    (how: Omit<Start, "isNew">) => {
      const isNew = newBatches.delete(id);
      work((all) => runTasks(id, { ...all, ...how, isNew }), first);
    },
    [work, id, first],
  );
  const mayStart = mayResumeBatch({
    canStart,
    isAwaitingHistory: policy.accept === "history" && !isCurrent,
    isOver: isComplete(run) && (payer === undefined || purseState === "empty"),
    isConfirmed: useIsConfirmed(id),
    jobs: countJobs(run),
  });
  const hasStarted = useRef(false);
  useEffect(() => {
    if (!mayStart || hasStarted.current) return;
    hasStarted.current = true;
    start({ mayAsk: false, retry: false, accepted: undefined });
  }, [mayStart, start]);
  useEffect(() => () => stopper.current?.abort(), []);
  return {
    step,
    problems,
    error,
    canStart,
    start(accepted) {
      hasStarted.current = true;
      setConfirmed(id, true);
      // The batch goes on even if the header can't show it.
      savePurchase(network, { kind: "batch", id }).catch(() => {});
      start({ mayAsk: isOwner, retry: true, accepted });
    },
    stop,
    takeBack: () => work(async (all) => payer && emptyPayingAccount(run, payer, all), "returning"),
  };
}
