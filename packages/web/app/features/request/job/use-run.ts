import { isQuorateError } from "@quorate/core";
import type { ChainWait, JobView } from "@quorate/sdk";
import type { Run, RunAttempt, RunEvent, RunOptions, RunOutput, RunProposal, SecondPanelPlan } from "@quorate/sdk/jobs";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { type Address, type Hex, isAddressEqual } from "viem";
import { useJobClient, useJobTrust, useSession } from "../../../connection/index.ts";
import { jobStore } from "../../../data/stores.ts";
import { spending } from "../../../market/index.ts";
import { useOwnRuns } from "../../../parts/own-runs.ts";
import type { RequestDraft } from "../draft.ts";
import { loadJobForm } from "../use-draft.ts";
import { agreedEscrows, forgetUnsent } from "./begun.ts";
import { type KnownJob, useKnownJob } from "./use-job.ts";

/** What a press allows. Without one, the run is only followed, and a wallet that prompts is asked for nothing. */
export type Consent = Pick<RunOptions, "pendingPayment" | "redelivery"> & {
  /** Pay for the first job: at most this much, and only these providers if the page showed them. */
  readonly pay?: { readonly escrow: bigint; readonly providers?: readonly Address[] | undefined };
  /** Request a second panel, and pay for it within the run's total. */
  readonly secondPanel?: boolean;
};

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
  readonly output?: RunOutput;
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
  /** Who may read the data, in both jobs. */
  readonly trust: ReturnType<typeof useJobTrust>;
  /** Whether the connected wallet is the requester's, and ready. */
  readonly canSend: boolean;
  readonly isHelping: boolean;
  readonly setHelping: (isHelping: boolean) => void;
  /** Continues the run. It ends an earlier call, whose transactions stay sent. */
  readonly resume: (consent?: Consent) => void;
};

/** Shows the run that a job belongs to, and continues it with the SDK's `resumeRun`, in one tab at a time. */
export function useRun(jobId: Hex): PageRun {
  const { account, jobs, relays } = useSession();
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
    queryFn: async () => (await loadJobForm(firstId))?.draft ?? null,
  });
  const draft = form.data ?? undefined;
  const trust = useJobTrust(firstId);
  const [isHelping = account?.isBurner === true, setHelping] = useState<boolean>();
  const client = useJobClient({ trustPolicy: trust.policy, hasRandomKeys: draft?.derivedKeys !== true, isHelping });
  const isRequester = record !== undefined && account && isAddressEqual(account.address, record.request.requester);
  const canSend = isRequester === true && jobs.wallet !== undefined && account?.isContract !== undefined;

  const call = useRef<AbortController>(undefined);
  const hasAsked = useRef(false);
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
    const options: RunOptions = {
      signal,
      pendingPayment: consent.pendingPayment ?? { onlyLook: true },
      redelivery: consent.redelivery ?? account?.isBurner === true,
      waitForSpares: false,
      onWait: (wait) => show({ wait }),
      confirm(proposal) {
        agreedEscrows.delete(firstId);
        return isCovered(proposal, consent);
      },
      confirmSecondPanel(plan) {
        if (plan.obstacle === "budget") return true;
        // A run without its form came from a backup, and the browser that started it may have paid for a second panel.
        const isAutomatic = account?.isBurner === true && draft !== undefined && !hasAsked.current;
        if (plan.options !== undefined && canSend && (consent.secondPanel === true || isAutomatic)) return true;
        hasAsked.current = true;
        show({ plan });
        return false;
      },
      onEvent(event) {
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
      },
    };
    void spending(firstId, async () => {
      signal.throwIfAborted();
      show({ isQueued: false });
      const { resumeRun } = await import("../workflow.ts");
      return await resumeRun(client, firstId, options).catch(async (error: unknown) => {
        if (requestedAt !== undefined) await forgetUnsent(record?.label, requestedAt);
        throw error;
      });
    })
      .then(
        (output) => show({ output, consent: undefined }),
        (error: unknown) => {
          if (!signal.aborted) agreedEscrows.delete(firstId);
          show({ error, consent: undefined });
        },
      )
      .finally(() => {
        if (call.current === controller) call.current = undefined;
      });
  };

  // What was sent is only looked for, so this needs no press.
  const isSent = record?.transactions.some(({ purpose }) => purpose === "open") && record.askedWalletAt === undefined;
  const isFollowed = stage === "open" || stage === "settled" || (stage === "opening" && isSent === true && canSend);
  const isLoaded = isRead && trust.isLoaded && !form.isPending && record !== undefined;
  const settings = [trust.policy, jobs, relays, isHelping];
  useEffect(
    () => () => {
      if (call.current === undefined) return;
      call.current.abort();
      call.current = undefined;
      setProgress({});
    },
    // biome-ignore lint/correctness/useExhaustiveDependencies: a call can't go on with other settings
    settings,
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: a failed call starts again only when something has changed
  useEffect(() => {
    if (!isLoaded || call.current !== undefined || progress.output !== undefined) return;
    const escrow = agreedEscrows.get(firstId);
    if (isFollowed) resume();
    else if (stage === "published" && canSend && escrow !== undefined) resume({ pay: { escrow } });
  }, [isLoaded, isFollowed, first.stage, last.stage === "open" || last.stage === "settled", canSend, ...settings]);

  const isWaitingForPress = progress.plan !== undefined && isQuorateError(progress.error, "RUN_DECLINED");
  return {
    ...progress,
    error: isWaitingForPress ? undefined : progress.error,
    run,
    first,
    current: isRead ? current : { ...current, stage: "reading" },
    draft,
    trust,
    canSend,
    isHelping,
    setHelping,
    resume,
  };
}

/** How the current job ended, once the SDK has compared it with the local run. */
export function getEnd({ run, current }: PageRun): RunAttempt["end"] {
  return run?.attempts.find(({ jobId }) => jobId === current.jobId)?.end;
}

/** What is paid for is what was shown: a balance that has changed since mustn't seat somebody else unseen. */
function isCovered({ escrow, selection }: RunProposal, { pay }: Consent): boolean {
  if (pay === undefined || escrow > pay.escrow) return false;
  return selection.chosen.every(
    ({ offer }) => pay.providers?.some((shown) => isAddressEqual(shown, offer.provider)) ?? true,
  );
}
