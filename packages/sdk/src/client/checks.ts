import { FatalError } from "@quorate/core";
import type { CheckLifecycle, Checks, LifecycleClient } from "../queries/checks/types.ts";
import type { QueryClient } from "../queries/types.ts";
import type { ConnectionContext } from "./context.ts";

/** Creates a connection's client for the query workflows. */
export function openQueryClient({ clients, market, stores }: ConnectionContext): QueryClient {
  const { queryStore, sending } = stores.queries;
  const { network, refresh } = market;
  return { client: clients.jobs, network, refresh, queryStore, sending, logger: clients.logger };
}

/** Binds the checks to a connection. */
export function createCheckCalls(context: ConnectionContext, queries: QueryClient): Checks & CheckLifecycle {
  const { market, token, clients, stores } = context;
  const getClient = (): LifecycleClient => ({
    ...queries,
    ...stores.queries,
    get network() {
      return { ...market.network, token: token?.address ?? market.network.token };
    },
    relays: clients.getRelays(),
  });

  // Programs that only run jobs never load the proof library, which is under the GPL.
  const load = () => import("../queries/checks/index.ts").catch(explainMissingProofs);
  return {
    async startCheck(parameters, options) {
      const check = await (await load()).startCheck(getClient(), parameters, options);
      if (check.warning !== undefined) context.warn(check.warning);
      return check;
    },
    finishCheck: async (id, options) => (await load()).finishCheck(getClient(), id, options, context.checks),
    finishChecks: async (options) => (await load()).finishChecks(getClient(), options, context.warn),
    listChecks: async () => (await load()).listChecks(getClient()),
    cancelCheck: async (id, options) => (await load()).cancelCheck(getClient(), id, options),
    eraseCheck: async (id, options) => (await load()).eraseCheck(getClient(), id, options),
  };
}

function explainMissingProofs(cause: NodeJS.ErrnoException): never {
  if (cause.code !== "ERR_MODULE_NOT_FOUND") throw cause;
  throw new FatalError(
    "QUERIES_NOT_INSTALLED",
    "Checks need the proof library, which is under the GPL. Install the release's full tarball.",
    { cause },
  );
}
