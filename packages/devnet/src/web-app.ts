import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LocalMarket } from "./market.ts";
import { DECIMALS } from "./organizations.ts";
import {
  type Actor,
  type CrashedActor,
  findCrashedActors,
  siblingModule,
  startActor,
  waitForServer,
} from "./processes.ts";
import type { QueryServices } from "./queries/services.ts";

/** The running web app. */
export type WebApp = {
  readonly url: string;
  casualties(): readonly CrashedActor[];
  stop(): Promise<void>;
};

const START_TIMEOUT_MS = 60_000;

/**
 * Serves the web app, configured for a running market's chain, relays and data providers.
 *
 * @returns The running app, or the reason if its package is missing or not built.
 * @throws FatalError `ACTOR_NOT_READY`, `PORT_IN_USE`.
 */
export async function startWebApp(
  market: LocalMarket,
  services: QueryServices | undefined,
  port: number,
): Promise<WebApp | string> {
  const missing = await explainMissingApp();
  if (missing !== undefined) return missing;

  const { deployment, folder, relays, rpc } = market;
  const config = {
    version: 1,
    networks: [
      {
        name: "Local market",
        chainId: deployment.chainId,
        rpc: [rpc],
        market: deployment.market,
        jobOrders: deployment.jobOrders,
        queryMarket: services?.site.market,
        verifiers: services?.site.verifiers,
        demo: services?.demo,
        tokens: Object.entries(deployment.tokens).map(([symbol, address]) => ({ address, symbol, decimals: DECIMALS })),
        relays: relays.map(({ url }) => url),
        foundingProviders: market.foundingProviders ?? [],
        domains: Object.values(services?.providers ?? {}).map(({ url }) => url),
        fromBlock: deployment.fromBlock,
        confirmations: 1,
      },
    ],
  };
  const file = join(folder, "web.json");
  writeFileSync(file, `${JSON.stringify({ port, config }, null, 2)}\n`, { mode: 0o600 });

  const actors: Actor[] = [
    startActor({
      name: "web",
      main: siblingModule("web-process"),
      args: [file],
      logFile: join(folder, "logs", "web.log"),
    }),
  ];
  const stop = async (): Promise<void> => {
    await Promise.all(actors.map((actor) => actor.stop()));
  };
  try {
    const [actor] = actors as [Actor];
    const url = await waitForServer(actor, "listening ", port, START_TIMEOUT_MS);
    return { url, casualties: () => findCrashedActors(actors), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function explainMissingApp(): Promise<string | undefined> {
  try {
    const { siteFolder } = await import("@quorate/web/internal");
    return existsSync(join(siteFolder, "index.html"))
      ? undefined
      : `${siteFolder} has no built app. Install quorate again`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_MODULE_NOT_FOUND")
      return "the package @quorate/web is not installed";
    throw error;
  }
}
