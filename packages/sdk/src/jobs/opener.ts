import { type Hex, waitForLock } from "@quorate/core/internal";
import type { Unlock } from "../store/run-store.ts";
import type { JobClient } from "./client.ts";
import { recordJobEnd } from "./pricing/daily-ledger.ts";
import { type JobLock, JobOpener, type OnCanceled } from "./steps/payment/job-opener.ts";

const LOCK_POLL_MS = 250;

/** The queue in which a client's calls pay. A copy of a client may have other stores, so it gets its own. */
export function getOpener(client: JobClient): JobOpener {
  const { opener } = client.workflows;
  if (opener?.isFor(client)) return opener;

  const lockJob: JobLock = (jobId, signal) => waitForLock(() => tryPaymentLock(client, jobId), LOCK_POLL_MS, signal);
  const onCanceled: OnCanceled = (jobId, signal) => recordJobEnd(client, jobId, "canceled", signal);
  const created = new JobOpener(client, client.sending, lockJob, onCanceled);
  Object.assign(client, { workflows: { ...client.workflows, opener: created } });
  return created;
}

/** Takes the lock under which a job is paid for or canceled. Undefined if another call has it. */
export function tryPaymentLock({ runStore }: JobClient, jobId: Hex): Promise<Unlock | undefined> {
  return runStore.lock(`payment-${jobId.toLowerCase()}`);
}
