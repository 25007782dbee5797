import type { NetworkClients } from "../market/directory/network-clients.ts";
import { createJobClient, type JobClient, type JobClientOptions } from "./client.ts";

/** What a front end adds to a network's clients for jobs: trust, stores, and how programs run on its platform. */
export type JobSettings = Omit<JobClientOptions, "client" | "relays" | "sources" | "confirmations" | "logger">;

/** Creates the client for the job workflows. Keep it, and don't copy it: its calls share one queue. */
export function openJobClient(clients: NetworkClients, settings: JobSettings): JobClient {
  const { network, jobs, sources, logger } = clients;
  const client = createJobClient({
    client: jobs,
    relays: clients.getRelays(),
    sources,
    roster: network,
    fromBlock: network.fromBlock,
    confirmations: network.confirmations,
    logger,
    ...settings,
  });

  Object.assign(client.requester, { certify: withRecovery(client, client.requester.certify) });
  return client;
}

type Certify = JobClient["requester"]["certify"];

/** A run returns its local result before providers deliver. If they never do, certifying has to recompute it. */
function withRecovery(client: JobClient, certify: Certify): Certify {
  return async (jobId, options) => {
    try {
      return await certify(jobId, options);
    } catch (error) {
      const { getJobResult, isUndelivered } = await import("./get-job-result.ts");
      // Only a program that has run here before runs again unasked.
      if (!isUndelivered(error) || (await client.keyStore.get(jobId))?.localVote === undefined) throw error;

      await getJobResult(client, jobId, { signal: options?.signal, deliveryTimeoutMs: 0, redelivery: false });
      return await certify(jobId, options);
    }
  };
}
