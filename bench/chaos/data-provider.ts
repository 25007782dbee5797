// The local market's payroll provider, behind links that can fail.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@quorate/testkit";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";
import { type QueryServices, startQueryServices } from "../../packages/devnet/src/queries/index.ts";

/** Enough to have someone for each of the demo's roles. */
const PEOPLE = 1_000;
/** As long as a job's two windows. The demo's minute is shorter than two outages. */
const ANSWER_WINDOW_S = 240;

/** Deploys the query market, and starts the provider on these endpoints and relays. */
export async function startDataProvider(
  market: LocalMarket,
  urls: Readonly<Record<"rpc" | "relays", readonly string[]>>,
  onStep: (text: string) => void,
): Promise<QueryServices> {
  const services = await startQueryServices(market, await freePorts(2), PEOPLE, onStep);
  const { payroll, credit } = services.providers;
  try {
    await Promise.all([payroll.kill(), credit.kill()]);

    const file = join(market.folder, "payroll", "domain.json");
    const config = JSON.parse(readFileSync(file, "utf8"));
    config.rpcUrls = urls.rpc;
    config.relays.urls = urls.relays;
    config.finality.confirmations = 2;
    config.offers[0].window = ANSWER_WINDOW_S;
    writeFileSync(file, JSON.stringify(config));

    await payroll.restart();
    return services;
  } catch (error) {
    await services.stop();
    throw error;
  }
}
