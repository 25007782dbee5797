import type { Hex } from "@quorate/core/internal";
import type { QueryClient } from "@quorate/sdk/queries";
import { openCommandConnection } from "../chain/command-connection.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { listSdkFolders, openQueryStores } from "./query-stores.ts";

/** The connection's query client, on the store that has this query. New queries go to the command line's own. */
export async function connectQueries(context: Context, queryId?: Hex): Promise<QueryClient> {
  requireQueryMarket(context);
  const [folder] = queryId === undefined ? [] : listSdkFolders(context, queryId);
  return (await openCommandConnection(context, { queries: await openQueryStores(context, folder) })).queries;
}
