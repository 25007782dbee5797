import { waitForLock } from "@quorate/core";
import type { RequesterContext } from "../requester/context.ts";
import { type JobLock, JobOpener } from "../requester/payment/job-opener.ts";
import { getContext, type JobClient } from "./client.ts";

/** What the calls on one client share. */
export type ClientRuntime = { readonly context: RequesterContext; readonly opener: JobOpener };

const LOCK_POLL_MS = 250;

const openers = new WeakMap<JobClient, JobOpener>();

/** The queue is created on first use, so that a page that only watches jobs doesn't load it. */
export function getRuntime(client: JobClient): ClientRuntime {
  const context = getContext(client);
  const lockJob: JobLock = (jobId, signal) =>
    waitForLock(() => client.runStore.lock(`payment-${jobId.toLowerCase()}`), LOCK_POLL_MS, signal);

  const opener = openers.get(client) ?? new JobOpener(context, client.sending, lockJob);
  openers.set(client, opener);
  return { context, opener };
}
