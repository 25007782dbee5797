import { isQuorateError } from "@quorate/core";
import type { Run, RunAttempt, RunEvent, SecondPanelPlan } from "@quorate/sdk/internal/jobs";
import type { ChainWait, JobView } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { type Hex, isAddressEqual } from "viem";
import { useJobClient, useJobTrust, useSession } from "../../../connection/index.ts";
import { requestPersistence } from "../../../data/persistence.ts";
import { isConfirmed, savePurchase, setConfirmed, useIsConfirmed, usePurchases } from "../../../data/purchases.ts";
import { jobStore } from "../../../data/stores.ts";
import { useAttention } from "../../../lib/attention.ts";
import { type Task, useTask } from "../../../lib/use-task.ts";
import { spending } from "../../../market/index.ts";
import { useOwnRuns } from "../../../parts/own-runs.ts";
import { isExample, type RequestDraft } from "../draft.ts";
import { loadJobForm } from "../draft-store.ts";
import { allowsPayment, type Consent, continueRun } from "../payment/continue-run.ts";
import { chooseJobStep } from "../payment/unattended.ts";
import { forgetUnsent } from "./forget-unsent.ts";
import { type KnownJob, useKnownJob } from "./use-job.ts";
import { type ShownOutput, useUnlockedResult } from "./use-unlocked-result.ts";

/** What this tab's call of `resumeRun` has said so far. */
type Progress = {
  /** Set while the call is under way. */
  readonly consent?: Consent | undefined;
  /** Unix ms. */
  readonly startedAt?: number;
  /** The call waits until another tab is done with the run. */
  readonly isQueued?: boolean;
  /** The latest one. */
  readonly event?: RunEvent;
  /** What the result is waiting for. */
  readonly wait?: ChainWait | undefined;
  /** With the relays' messages, which the chain doesn't have. */
  readonly view?: JobView;
  /** The job that the call found paid for. A slow RPC endpoint may take a while to show that. */
  readonly paidJobId?: Hex;
  /** The second panel that waits for a press, or what rules one out. */
  readonly plan?: SecondPanelPlan | undefined;
  readonly output?: ShownOutput | undefined;
  readonly error?: unknown;
};

/** A run as its page shows it. For another account's job, only `first` and `current` say anything. */
export type PageRun = Progress & {
  /** Undefined for a job that was requested without one, until it's settled. */
  readonly run: Run | undefined;
  readonly first: KnownJob;
  /** The second job from the moment it's being paid for, else the first. */
  readonly current: KnownJob;
  /** The form, if the run was started in this browser. */
  readonly draft: RequestDraft | undefined;
  /** Its data is an example's, so it's no secret. */
  readonly isExample: boolean;
  /** Who may read the data, in both jobs. */
  readonly trust: ReturnType<typeof useJobTrust>;
  /** Whether the connected wallet is the requester's, and ready. */
  readonly canSend: boolean;
  readonly isHelping: boolean;
  readonly setHelping: (isHelping: boolean) => void;
  /** Continues the run. It ends an earlier call, whose transactions stay sent. */
  readonly resume: (consent?: Consent) => void;
  /** Whether Pay was pressed in this tab, and the run hasn't stopped since. */
  readonly isConfirmed: boolean;
  readonly canceling: Omit<Task, "run"> & { readonly start: () => void };
};

/** Reads the run that a job belongs to, and continues it with the SDK's `resumeRun`, in one tab at a time. */
export function useRun(jobId: Hex): PageRun {
  const { account, jobs, relays, networkKey, refreshNetwork } = useSession();
  const { isRead, findRun } = useOwnRuns();
  const run = findRun(jobId);
  const firstId = run?.attempts[0]?.jobId ?? jobId;
  const first = useKnownJob(firstId);
  const last = useKnownJob(run?.attempts.at(-1)?.jobId ?? jobId);
  const [progress, setProgress] = useState<Progress>({});
  const isPaying = last.stage === "opening" && progress.plan === undefined;
  const current =
    last.jobId !== firstId && (isPaying || last.stage === "open" || last.stage === "settled") ? last : first;
  const { stage, record } = current;

  const form = useQuery({
    queryKey: ["draft of", firstId],
    networkMode: "always",
    async queryFn() {
      const stored = await loadJobForm(firstId);
      return { draft: stored?.draft, isExample: stored !== undefined && isExample(stored) };
    },
  });
  const draft = form.data?.draft;
  const trust = useJobTrust(firstId);
  const [isHelping = account?.isBurner === true, setHelping] = useState<boolean>();
  const client = useJobClient({ trustPolicy: trust.policy, hasRandomKeys: draft?.derivedKeys !== true, isHelping });
  const isRequester = record !== undefined && account && isAddressEqual(account.address, record.request.requester);
  const canSend = isRequester === true && jobs.wallet !== undefined && account?.isContract !== undefined;

  const isConfirmedHere = useIsConfirmed(firstId);
  const allowance = usePurchases(networkKey).find(({ id }) => id === firstId)?.allowance;

  const call = useRef<AbortController>(undefined);
  const resume = (consent: Consent = {}): void => {
    call.current?.abort();
    const controller = new AbortController();
    const { signal } = controller;
    call.current = controller;

    const show = (change: Progress): void => {
      if (!signal.aborted) setProgress((before) => ({ ...before, ...change }));
    };

    const startedAt = Date.now();
    setProgress({ consent, startedAt, isQueued: true });

    let secondId = run?.attempts[1]?.jobId;
    let requestedAt: number | undefined;
    const onEvent = (event: RunEvent): void => {
      if (event.type === "secondPanel") requestedAt = Date.now();
      if (event.type === "requested") {
        requestedAt = undefined;
        // The SDK replaces only a request that can't have been paid for. It mustn't be left to be paid by hand.
        if (secondId !== undefined) void jobStore.delete(secondId).catch(() => {});
        secondId = event.jobId;
      }
      show({
        event,
        wait: undefined,
        ...(event.type === "status" && { view: event.view }),
        ...(event.type === "opened" && { paidJobId: event.jobId }),
      });
    };

    void spending(firstId, async () => {
      signal.throwIfAborted();
      show({ isQueued: false });

      return await continueRun(consent, {
        isBurner: account?.isBurner === true,
        canSend,
        hasForm: draft !== undefined,
        isConfirmed: () => isConfirmed(firstId),
        signal,
        refreshNetwork,
        resumeRun: async (options) => (await import("../workflow.ts")).resumeRun(client, firstId, options),
        onWait: (wait) => show({ wait }),
        onPlan: (plan) => show({ plan }),
        onEvent,
      }).catch(async (error: unknown) => {
        if (requestedAt !== undefined) await forgetUnsent(record?.label, requestedAt);
        throw error;
      });
    })
      .then(
        (output) => show({ output, consent: undefined }),
        (error: unknown) => show({ error, consent: undefined }),
      )
      .finally(() => {
        if (call.current !== controller) return;
        call.current = undefined;
        setConfirmed(firstId, false);
      });
  };
  const stop = (): void => {
    if (call.current === undefined) return;
    call.current.abort();
    call.current = undefined;
    setProgress({});
  };

  const resumeOnPress = (consent: Consent = {}): void => {
    resume(consent);
    if (!allowsPayment(consent)) return;

    requestPersistence();
    setConfirmed(firstId, true);
    // The payment goes on even if the header can't show it.
    const allowed = stage === "published" ? consent.pay : allowance;
    savePurchase(networkKey, { kind: "job", id: firstId, allowance: allowed }).catch(() => {});
  };

  const canceling = useTask();
  const cancel = async (): Promise<void> => {
    setConfirmed(firstId, false);
    stop();

    const { cancelJob } = await import("../workflow.ts");
    await cancelJob(client, firstId);
  };

  const step = chooseJobStep({ stage, record, canSend, isConfirmed: isConfirmedHere, allowance });
  const isLoaded = isRead && trust.isLoaded && !form.isPending && record !== undefined;
  const settings = [trust.policy, jobs, relays, isHelping];
  // biome-ignore lint/correctness/useExhaustiveDependencies: a call can't go on with other settings
  useEffect(() => stop, settings);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a failed call starts again only when something has changed
  useEffect(() => {
    if (!isLoaded || call.current !== undefined || progress.output !== undefined) return;
    if (step === "follow") resume();
    if (step === "pay") resume({ pay: allowance });
    if (step === "ask") setConfirmed(firstId, false);
  }, [
    isLoaded,
    step === "follow",
    step === "pay",
    first.stage,
    last.stage === "open" || last.stage === "settled",
    canSend,
    ...settings,
  ]);

  useAttention(stage === "opening" || stage === "open" || progress.consent !== undefined);

  const unlocked = useUnlockedResult(client, current.jobId, stage === "settled" && progress.isQueued === true);

  const isWaitingForPress = progress.plan !== undefined && isQuorateError(progress.error, "RUN_DECLINED");
  return {
    ...progress,
    output: progress.output ?? unlocked,
    error: isWaitingForPress ? undefined : progress.error,
    run,
    first,
    current: isRead ? current : { ...current, stage: "reading" },
    draft,
    isExample: form.data?.isExample === true,
    trust,
    canSend,
    isHelping,
    setHelping,
    resume: resumeOnPress,
    isConfirmed: isConfirmedHere,
    canceling: { ...canceling, start: () => void canceling.run(cancel) },
  };
}

/** How the current job ended, once the SDK has compared it with the local run. */
export function getEnd({ run, current }: PageRun): RunAttempt["end"] {
  return run?.attempts.find(({ jobId }) => jobId === current.jobId)?.end;
}
