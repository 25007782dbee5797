import { createJobClient, type JobClient, type JobClientOptions } from "../jobs/client.ts";
import type { MarketConnection } from "./connection.ts";

/** What a front end adds to a connection for jobs: trust, stores, and how programs run on its platform. */
export type JobSettings = Omit<JobClientOptions, "client" | "relays" | "sources" | "confirmations" | "logger">;

/** Creates a connection's client for the job workflows. Keep it, and don't copy it: its calls share one queue. */
export function openJobClient(connection: MarketConnection, settings: JobSettings): JobClient {
  const { network, jobs, sources, logger } = connection;
  return createJobClient({
    client: jobs,
    relays: connection.getRelays(),
    sources,
    fromBlock: network.fromBlock,
    confirmations: network.confirmations,
    logger,
    ...settings,
  });
}
