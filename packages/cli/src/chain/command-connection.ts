import { type CheckHooks, createNetworkClients, type JobSettings, type NetworkClients } from "@quorate/sdk/internal";
import type { Market } from "@quorate/sdk/internal/directory";
import { memoryRunStore } from "@quorate/sdk/internal/jobs";
import type { Token } from "@quorate/sdk/internal/node";
import { bindConnection } from "@quorate/sdk/internal/node";
import { memoryKeyStore } from "@quorate/sdk/internal/steps";
import { openMarket } from "../directory/market.ts";
import type { Context } from "../framework/context.ts";
import { openJobStores } from "../job/store/job-stores.ts";
import { openQueryStores, type QueryStores } from "../query/query-stores.ts";

/** What a command adds to the state folder's settings. */
type CommandSettings = {
  readonly token?: Token | undefined;
  readonly jobs?: Pick<JobSettings, "run" | "referenceRun" | "trackRecords" | "via">;
  /** Default: the state folder's own. */
  readonly queries?: QueryStores;
  readonly checks?: CheckHooks;
};

/** Opens the SDK's connection with the selected network and account, and the state folder's stores. */
export async function openCommandConnection(
  context: Context,
  { token, jobs, queries, checks }: CommandSettings = {},
): Promise<ReturnType<typeof bindConnection>> {
  const { home, sending, output } = context;
  const signing = await context.signingClients();
  const market = await openMarket(context, jobs !== undefined);
  const clients = withMarket(signing, market);

  // A query's command uses no job, so it migrates none.
  const jobStores =
    jobs === undefined ? { keyStore: memoryKeyStore(), runStore: memoryRunStore() } : await openJobStores(context);
  const stores = {
    directory: home,
    jobs: { ...jobStores, sending },
    queries: queries ?? (await openQueryStores(context)),
  };
  return bindConnection({
    market,
    clients,
    token,
    stores,
    jobs: jobs ?? {},
    checks,
    warn: (message) => output.warn(message),
  });
}

/** The same clients, with the servers that a market has from moment to moment. */
export function withMarket(clients: NetworkClients, market: Market): NetworkClients {
  const { network, getRelays } = createNetworkClients(market.network, clients.jobs.public, clients.logger);
  return { ...clients, network, getRelays };
}
