import { isQuorateError } from "@quorate/core";
import type { QueryClient, QueryStatus, QueryView } from "@quorate/sdk/internal/queries";
import { isAddressEqual } from "viem";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { connectQueries } from "./connect-queries.ts";
import { describePerson } from "./describe-person.ts";
import { loadQueries } from "./queries.ts";
import { findQueryId, listSdkFolders, openQueryStores } from "./query-stores.ts";

/** `quorate query status` */
export async function status(context: Context, query: string | undefined): Promise<void> {
  const { sdk } = await loadQueries();
  const next = (view: QueryView): string[] => nextCommand(context, view, sdk.getQueryStatus(view));
  if (query !== undefined) {
    const queryId = findQueryId(context, query);
    const view = await sdk.getAsker(await connectQueries(context, queryId)).resume(queryId);
    context.output.result(view, describeView(view, next(view)));
    return;
  }

  const views = await listAll(context);
  const lines = views.flatMap((view) => [
    `${view.queryId}  ${view.stage.padEnd(8)}  ${view.statement}`,
    ...(view.about === undefined ? [] : [`  About: ${describePerson(view.about)}`]),
    ...(view.stage === "answered" ? [] : next(view).map((command) => `  Next: ${command}`)),
  ]);
  const none = "This key has no queries yet. Start with: quorate query check --help";
  context.output.result({ queries: views }, lines.length === 0 ? [none] : lines);
}

/** The queries of the command line and the SDK, oldest first. A folder that stays locked doesn't hide the others. */
async function listAll(context: Context): Promise<readonly QueryView[]> {
  const client = await connectQueries(context);
  const views = await listStored(context, client);

  for (const folder of listSdkFolders(context)) {
    try {
      views.push(...(await listStored(context, { ...client, ...(await openQueryStores(context, folder)) })));
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      context.output.warn(`The SDK's queries in ${folder.path} aren't listed. ${error.message}`);
    }
  }
  return views.sort((a, b) => a.createdAt - b.createdAt);
}

/** One key's folder serves all of its networks. */
async function listStored(context: Context, client: QueryClient): Promise<QueryView[]> {
  const asker = (await loadQueries()).sdk.getAsker(client);
  const views: QueryView[] = [];
  for (const { queryId, chainId, market } of await asker.list()) {
    const isOfNetwork = chainId === client.network.chainId && isAddressEqual(market, requireQueryMarket(context));
    if (isOfNetwork) views.push(await asker.resume(queryId));
  }
  return views;
}

/** The command that continues a query, if there is one. */
function nextCommand(context: Context, { queryId }: QueryView, { step, next }: QueryStatus): string[] {
  if (next === undefined) return [];
  const words = `${next === "startQuery" ? "ask" : "answer"} ${queryId.slice(0, 10)}`;
  return [context.next(`query ${words}${step === "consent" ? " --consent FILE" : ""}`)];
}

function describeView(view: QueryView, next: readonly string[]): string[] {
  const { queryId, stage, statement, provider, about, label, deadline } = view;
  return [
    `Query     ${queryId}${label === undefined ? "" : `  ${label}`}`,
    ...(about === undefined ? [] : [`About     ${describePerson(about)}`]),
    `Statement ${statement}`,
    `Provider  ${provider}`,
    `Stage     ${stage}${deadline === undefined ? "" : `, until ${new Date(deadline * 1_000).toISOString()}`}`,
    ...next.map((command) => `Next      ${command}`),
  ];
}
