import { type Hex, waitForLock } from "@quorate/core/internal";
import type { Unlock } from "../store/run-store.ts";
import { getRequesterContext, type JobClient } from "./client.ts";
import { recordJobEnd } from "./pricing/daily-ledger.ts";
import type { RequesterContext } from "./steps/context.ts";
import { type JobLock, JobOpener, type OnCanceled } from "./steps/payment/job-opener.ts";

/** What the calls on one client share. */
export type ClientRuntime = { readonly context: RequesterContext; readonly opener: JobOpener };

const LOCK_POLL_MS = 250;

const openers = new WeakMap<JobClient, JobOpener>();

/** The queue is created on first use, so that a page that only watches jobs doesn't load it. */
export function getRuntime(client: JobClient): ClientRuntime {
  const context = getRequesterContext(client);
  const lockJob: JobLock = (jobId, signal) => waitForLock(() => tryPaymentLock(client, jobId), LOCK_POLL_MS, signal);
  const onCanceled: OnCanceled = (jobId, signal) => recordJobEnd(client, jobId, "canceled", signal);

  const opener = openers.get(client) ?? new JobOpener(context, client.sending, lockJob, onCanceled);
  openers.set(client, opener);
  return { context, opener };
}

/** Takes the lock under which a job is paid for or canceled. Undefined if another call has it. */
export function tryPaymentLock({ runStore }: JobClient, jobId: Hex): Promise<Unlock | undefined> {
  return runStore.lock(`payment-${jobId.toLowerCase()}`);
}
