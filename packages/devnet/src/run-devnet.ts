import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { Network } from "@quorate/sdk";
import { testWallet } from "@quorate/sdk/testing";
import { printBanner } from "./demo/banner.ts";
import { createDemoNarrator } from "./demo/brief-narrator.ts";
import { createDemoClock } from "./demo/demo-clock.ts";
import { type OutputStream, orderOutput } from "./demo/ordered-output.ts";
import { runJobScenarios, type ScenariosSummary } from "./demo/run-scenarios.ts";
import { createFaucet } from "./faucet.ts";
import { type LocalMarket, type MarketRig, type Site, startMarketWith } from "./market.ts";
import { dollars } from "./organizations.ts";
import type { CrashedActor } from "./processes.ts";
import type { LenderSetup } from "./queries/actors.ts";
import type { QueriesSummary } from "./queries/run-scenarios.ts";
import type { QueryServices } from "./queries/services.ts";
import { startWebApp, type WebApp } from "./web-app.ts";

/** The outcome of the job and query scenarios. */
export type DevnetSummary = ScenariosSummary & Partial<QueriesSummary>;

/** What `quorate devnet start` passes to {@link runDevnet}. */
export type RunDevnetOptions = {
  /** The folder for all its files. */
  readonly folder: string;
  /** The chain's port. Relays, data providers and the web app take the next five. */
  readonly port: number;
  /** Milliseconds between blocks. */
  readonly blockTimeMs: number;
  /** Stops after the demo scenarios. */
  readonly once: boolean;
  /** Whether to run the demo scenarios. */
  readonly withStories: boolean;
  /** Prints every offer, vote and address. Defaults to false. */
  readonly verbose?: boolean | undefined;
  /** Where the narrative goes. */
  readonly out: OutputStream;
  /** Builds the web app while the market starts. Default: it's already built. */
  readonly buildWebApp?: ((signal: AbortSignal) => Promise<void>) | undefined;
  /** Injects faults. Default: none. */
  readonly rig?: MarketRig;
};

/**
 * Starts a local market and runs the demo scenarios. It stays up until the signal aborts, unless `once` is set. All
 * processes are always stopped.
 *
 * @returns The scenarios' summary, or undefined without scenarios.
 * @throws What {@link startMarketWith} and {@link runJobScenarios} throw. If the market stays up, a scenario's failure is
 *   thrown at the end.
 */
export async function runDevnet(options: RunDevnetOptions, signal: AbortSignal): Promise<DevnetSummary | undefined> {
  const stopped = new AbortController();
  const webBuild = options.once ? undefined : options.buildWebApp?.(AbortSignal.any([signal, stopped.signal]));
  // It's awaited when the market is up.
  webBuild?.catch(() => {});

  try {
    return await runMarket(options, webBuild, signal);
  } finally {
    stopped.abort();
  }
}

async function runMarket(
  options: RunDevnetOptions,
  webBuild: Promise<void> | undefined,
  signal: AbortSignal,
): Promise<DevnetSummary | undefined> {
  const narrator = createDemoNarrator(options.out, (account) => account, options.verbose ?? false);
  const queries = await loadQueries();

  let started: LocalMarket | undefined;
  let services: QueryServices | undefined;
  let lender: LenderSetup | undefined;
  let web: WebApp | undefined;

  const setUpQueries = async (site: Site): Promise<void> => {
    if (queries === undefined) {
      narrator.step("skipping queries: the packages @quorate/domain and @quorate/proofs aren't installed");
      return;
    }

    const port = options.port + FIRST_DATA_PROVIDER_PORT;
    services = await queries.startQueryServices(site, port, PEOPLE, abortable(narrator.step, signal));
    if (options.withStories) lender = await queries.setUpLender(site, services);
  };

  try {
    // Corrupted results are only for the scenarios. Users' own jobs get honest providers.
    const isEverybodyHonest = !options.withStories;
    const market = await startMarketWith(
      { ...options, isEverybodyHonest, signal, onStep: narrator.step },
      setUpQueries,
    );
    started = market;
    if (services !== undefined) extendNetwork(market, { queryMarket: services.site.market });

    if (!options.once) {
      await webBuild;
      const served = await startWebApp(market, services, options.port + WEB_PORT);
      if (typeof served === "string") narrator.step(`skipping the web app: ${served}`);
      else web = served;
    }
    if (web !== undefined) {
      extendNetwork(market, { app: web.url });
      if (options.withStories) narrator.step(`the web app is ready at ${web.url}, and works while the demo runs`);
    }

    const demo = options.withStories ? await runDemo({ market, services, lender }, options, signal) : undefined;

    if (!options.once) {
      await fundTestWallets(market);
      const site = services && queries?.writeSiteSettings(market, services, web?.url);
      printBanner(market, { services, site, app: web?.url }, narrator);
      await waitForShutdown(
        () => [...market.casualties(), ...(services?.casualties() ?? []), ...(web?.casualties() ?? [])],
        signal,
        narrator.say,
      );
    }

    if (demo?.failure !== undefined) throw demo.failure;
    return demo?.summary;
  } finally {
    if (started !== undefined) narrator.step("stopping everything");
    await web?.stop();
    await services?.stop();
    await started?.stop();
  }
}

/** What the demo runs on. Without the query packages, there's only the job market. */
type DemoSetup = {
  readonly market: LocalMarket;
  readonly services: QueryServices | undefined;
  readonly lender: LenderSetup | undefined;
};

/** Runs the job and query scenarios. Unless `once` is set, a scenario's failure is printed and returned. */
async function runDemo(
  { market, services, lender }: DemoSetup,
  { out, once, verbose = false }: RunDevnetOptions,
  signal: AbortSignal,
): Promise<{ readonly summary: DevnetSummary | undefined; readonly failure: unknown }> {
  // Jobs mostly wait for blocks, so the queries run meanwhile.
  const output = orderOutput(out);
  const jobNarrator = createDemoNarrator(output.jobs.out, market.nameOf, verbose);
  const queryNarrator = createDemoNarrator(output.queries.out, market.nameOf, verbose);
  const clock = createDemoClock(market.client);

  let failure: unknown;
  // Someone may already be using the market, so a failed scenario doesn't stop it.
  const keepFailure = (error: unknown): undefined => {
    if (once || signal.aborted || !isQuorateError(error)) throw error;
    failure ??= error;
    jobNarrator.tell({ type: "failed", code: error.code, message: error.message });
  };

  const runQueries = async (end: AbortSignal): Promise<QueriesSummary | undefined> => {
    if (services === undefined || lender === undefined) return undefined;
    const { startQueryActors, runQueryScenarios } = await import("./queries/index.ts");
    const actors = await startQueryActors(market, services, lender, end);
    return runQueryScenarios({ ...services, ...actors, clock }, queryNarrator, end, output.queries.endFirst).catch(
      keepFailure,
    );
  };

  if (!verbose) jobNarrator.step("the demo takes a few minutes. --no-demo skips it, and --verbose shows every step");
  const [jobs, queries] = await runBoth(signal, (end) => [
    clock
      .track(runJobScenarios(market, clock, jobNarrator, end, output.jobs.endFirst))
      .catch(keepFailure)
      .finally(output.jobs.end),
    clock.track(runQueries(end)).finally(output.queries.end),
  ]);
  return { summary: jobs && { ...jobs, ...queries }, failure };
}

/** Makes a startup stop at its next step once the signal aborts. */
function abortable(onStep: (text: string) => void, signal: AbortSignal): (text: string) => void {
  return (text) => {
    signal.throwIfAborted();
    onStep(text);
  };
}

/** Runs both to completion. If one fails, the other is stopped before the error is rethrown. */
async function runBoth<A, B>(
  signal: AbortSignal,
  start: (end: AbortSignal) => readonly [Promise<A>, Promise<B>],
): Promise<readonly [A, B]> {
  const broken = new AbortController();
  const both = start(AbortSignal.any([signal, broken.signal]));
  for (const each of both) each.catch((error: unknown) => broken.abort(error));
  await Promise.allSettled(both);
  broken.signal.throwIfAborted();
  return Promise.all(both);
}

/** Adds settings to the network file and the requester's settings. */
function extendNetwork({ folder, requester }: LocalMarket, settings: Partial<Network>): void {
  for (const file of [join(folder, "network.json"), join(requester.home, "config.json")]) {
    const json = JSON.parse(readFileSync(file, "utf8"));
    Object.assign(json.networks?.local ?? json, settings);
    writeFileSync(file, `${JSON.stringify(json, null, 2)}\n`);
  }
}

/** The requester's own tokens are deposited for jobs, so it needs more for queries. */
async function fundTestWallets({ client, deployment, requester }: LocalMarket): Promise<void> {
  await createFaucet(client, deployment.token).fund([
    { account: requester.address, tokens: dollars(1_000) },
    { account: testWallet().address, ether: "100", tokens: dollars(100_000) },
  ]);
}

/** The payroll's size, large enough that the guessing attack has many candidates. */
const PEOPLE = 1_000;
/** The chain takes the first port, and the two relays the next ones. */
const FIRST_DATA_PROVIDER_PORT = 3;
/** After the data providers. */
const WEB_PORT = 5;

/** Loads the query services, whose GPL-licensed packages may not be installed. */
async function loadQueries(): Promise<typeof import("./queries/index.ts") | undefined> {
  try {
    return await import("./queries/index.ts");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_MODULE_NOT_FOUND") return undefined;
    throw error;
  }
}

const POLL_INTERVAL_MS = 2_000;

/** Waits for the signal, and reports any process that exits meanwhile. */
async function waitForShutdown(
  casualties: () => readonly CrashedActor[],
  signal: AbortSignal,
  say: (text: string) => void,
): Promise<void> {
  const reported = new Set<string>();
  while (!signal.aborted) {
    for (const { name, log } of casualties()) {
      if (reported.has(name)) continue;
      reported.add(name);
      say(`  ${name} stopped unexpectedly. Its log ends with:\n${log}`);
    }
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, POLL_INTERVAL_MS);
      signal.addEventListener(
        "abort",
        () => {
          clearTimeout(timer);
          resolve();
        },
        { once: true },
      );
    });
  }
}
