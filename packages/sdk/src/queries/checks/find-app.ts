// Defaults that come from a web app's `config.json`. The main entry uses this, so it mustn't load the proofs.
import { withTimeout } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import * as z from "zod";
import type { Network } from "../../chain/clients/network.ts";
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

/** The data providers that an app lists. Undefined if the URL serves no app for this market. */
export async function fetchDataProviders(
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
