import type { JobClient } from "@quorate/sdk/jobs";
import type { JobSources } from "./paid-elsewhere.ts";

/** Looks for jobs with a client's RPC endpoints and key store. */
export function getJobSources(client: JobClient, signal: AbortSignal): JobSources {
  return {
    findOpened: async (requester, since) =>
      (await import("../workflow.ts")).findOpenedJobs(client, requester, since, signal),
    getRecord: (jobId) => client.keyStore.get(jobId),
  };
}
