import type { RequesterContext } from "../requester/context.ts";
import { JobOpener } from "../requester/job-opener.ts";
import { getContext, type JobClient } from "./client.ts";

/** What the calls on one client share. */
export type ClientRuntime = { readonly context: RequesterContext; readonly opener: JobOpener };

const openers = new WeakMap<JobClient, JobOpener>();

/** The queue is created on first use, so that a page that only watches jobs doesn't load it. */
export function getRuntime(client: JobClient): ClientRuntime {
  const context = getContext(client);
  const opener = openers.get(client) ?? new JobOpener(context, client.sending);
  openers.set(client, opener);
  return { context, opener };
}
