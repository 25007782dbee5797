// Defaults that come from a web app's `config.json`.
import { withTimeout } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import type { StatementInput } from "@quorate/proofs";
import { createDomainClient } from "@quorate/wire";
import * as z from "zod";
import { getMarketDomain } from "../client/market-client.ts";
import type { Network } from "../client/network.ts";
import { getQueryMarket } from "../queries/client.ts";
import { fetchDataset } from "../queries/fetch-dataset.ts";
import type { CheckClient } from "./types.ts";

const TIMEOUT_MS = 10_000;

type AppClient = Pick<CheckClient, "relays" | "fetch"> & {
  readonly network: Pick<Network, "chainId" | "queryMarket" | "app">;
  /** Identifies the network instead, for a client that doesn't know its query market. */
  readonly jobMarket?: Network["market"];
};

/**
 * The URL of a network's web app: its `app`, or the first relay that serves one for this market.
 *
 * @throws FatalError `APP_NOT_FOUND`
 */
export async function findApp(client: AppClient, signal: AbortSignal | undefined): Promise<string> {
  if (client.network.app !== undefined) return client.network.app;

  for (const url of client.relays.urls) {
    if ((await fetchDataProviders(client, url, signal)) !== undefined) return withSlash(url);
  }
  throw new FatalError(
    "APP_NOT_FOUND",
    "The person has no page to consent on, and none of the network's relays answers with a web app. " +
      "Name a data provider that hosts a consent page, or set the network's app.",
  );
}

/** The local market's data provider for a kind of question. Elsewhere, a server mustn't choose whom the asker trusts. */
export async function findLocalProvider(
  client: CheckClient,
  { app, statement }: { readonly app?: string | undefined; readonly statement: StatementInput },
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const domain = getMarketDomain(getQueryMarket(client));
  for (const url of (await fetchDataProviders(client, app ?? (await findApp(client, signal)), signal)) ?? []) {
    const { definition } = await fetchDataset(createDomainClient({ url, signal, fetch: client.fetch }), { domain });
    const topics = "scorecard" in statement ? definition.scorecards : definition.attributes;
    if (topics.length > 0) return url;
  }
  return undefined;
}

/** The data providers that an app lists. Undefined if the URL serves no app for this market. */
async function fetchDataProviders(
  { network, jobMarket, fetch = globalThis.fetch }: AppClient,
  app: string,
  signal: AbortSignal | undefined,
): Promise<readonly string[] | undefined> {
  const entry = z.object({
    chainId: z.int(),
    market: z.string().optional(),
    queryMarket: z.string().optional(),
    domains: z.array(z.string()).default([]),
  });
  const isOurs = ({ chainId, market, queryMarket }: z.infer<typeof entry>): boolean =>
    chainId === network.chainId &&
    (jobMarket === undefined
      ? queryMarket?.toLowerCase() === network.queryMarket?.toLowerCase()
      : market?.toLowerCase() === jobMarket.toLowerCase());

  try {
    const response = await withTimeout(TIMEOUT_MS, signal ?? new AbortController().signal, async (limit) => {
      const served = await fetch(`${withSlash(app)}config.json`, { signal: limit, redirect: "error" });
      return await served.json();
    });
    return z
      .object({ networks: z.array(entry) })
      .parse(response)
      .networks.find(isOurs)?.domains;
  } catch {
    signal?.throwIfAborted();
    return undefined;
  }
}

function withSlash(url: string): string {
  return url.endsWith("/") ? url : `${url}/`;
}
