import type { StatementInput } from "@quorate/proofs/internal";
import { createDomainClient } from "@quorate/wire/internal";
import { getMarketDomain } from "../../chain/clients/market-client.ts";
import { getQueryMarket } from "../client.ts";
import { fetchDataset } from "../fetch-dataset.ts";
import { fetchDataProviders, findApp } from "./find-app.ts";
import type { CheckClient } from "./types.ts";

/** The local market's data provider for a kind of question. Elsewhere, a server mustn't choose whom the asker trusts. */
export async function findLocalProvider(
  client: CheckClient,
  { statement }: { readonly statement: StatementInput },
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const domain = getMarketDomain(getQueryMarket(client));
  for (const url of (await fetchDataProviders(client, client.ownApp ?? (await findApp(client, signal)), signal)) ??
    []) {
    const { definition } = await fetchDataset(createDomainClient({ url, signal, fetch: client.fetch }), { domain });
    const topics = "scorecard" in statement ? definition.scorecards : definition.attributes;
    if (topics.length > 0) return url;
  }
  return undefined;
}
