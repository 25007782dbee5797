import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Address, isQuorateError, shellWord } from "@quorate/core";
import type { Network } from "@quorate/sdk";
import { testWallet } from "@quorate/sdk/testing";
import { bufferOutput, type OutputStream } from "./buffer-output.ts";
import { createFaucet } from "./faucet.ts";
import { type LocalMarket, type MarketRig, startLocalMarket } from "./market.ts";
import { createNarrator, type Narrator } from "./narrator.ts";
import { buildNetworkCommand } from "./network-command.ts";
import { dollars } from "./organizations.ts";
import type { CrashedActor } from "./processes.ts";
import type { QueriesSummary } from "./queries/run-scenarios.ts";
import type { QueryServices } from "./queries/services.ts";
import { runScenarios, type ScenariosSummary } from "./run-scenarios.ts";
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
  /** Where the narrative goes. */
  readonly out: OutputStream;
  /** Injects faults. Default: none. */
  readonly rig?: MarketRig;
};

/**
 * Starts a local market and runs the demo scenarios. It stays up until the signal aborts, unless `once` is set. All
 * processes are always stopped.
 *
 * @returns The scenarios' summary, or undefined without scenarios.
 * @throws What {@link startLocalMarket} and {@link runScenarios} throw. If the market stays up, a scenario's failure is
 *   thrown at the end.
 */
export async function runDevnet(options: RunDevnetOptions, signal: AbortSignal): Promise<DevnetSummary | undefined> {
  const { out } = options;
  let nameOf = (account: Address): string => account;
  const getAccountName = (account: Address): string => nameOf(account);
  const narrator = createNarrator(out, getAccountName);
  const began = performance.now();
  // Corrupted results are only for the scenarios. Users' own jobs get honest providers.
  const market = await startLocalMarket({
    ...options,
    isEverybodyHonest: !options.withStories,
    signal,
    onStep: narrator.step,
  });
  let services: QueryServices | undefined;
  let web: WebApp | undefined;
  try {
    nameOf = market.nameOf;
    narrator.step(
      `the market is up after ${((performance.now() - began) / 1000).toFixed(1)} s: ` +
        `two relays, ${market.providers.length} providers and one requester, each in its own process`,
    );
    let failure: unknown;
    // Someone may already be using the market, so a failed scenario doesn't stop it.
    const told = async <T>(scenarios: Promise<T>): Promise<T | undefined> => {
      try {
        return await scenarios;
      } catch (error) {
        if (options.once || signal.aborted || !isQuorateError(error)) throw error;
        failure ??= error;
        narrator.mishap(`${error.code}: ${error.message}`);
        return undefined;
      }
    };
    const queries = await loadQueries();
    const startQuestions = async (tell: Narrator, end: AbortSignal): Promise<QueriesSummary | undefined> => {
      if (queries === undefined) {
        tell.step("skipping questions: the packages @quorate/domain and @quorate/proofs aren't installed");
        return undefined;
      }
      tell.say("");
      const onStep = (text: string): void => {
        end.throwIfAborted();
        tell.step(text);
      };
      services = await queries.startQueryServices(market, options.port + FIRST_DATA_PROVIDER_PORT, PEOPLE, onStep);
      extendNetwork(market, { queryMarket: services.site.market });
      if (!options.withStories) return undefined;
      const players = await queries.startQueryActors(market, services, onStep);
      return told(queries.runQueryScenarios({ ...services, ...players }, tell, end));
    };
    let summary: DevnetSummary | undefined;
    if (options.withStories) {
      // Jobs mostly wait for blocks, so the queries run meanwhile and are printed afterward.
      const later = bufferOutput(out);
      const [jobs, questions] = await runBoth(signal, (end) => [
        told(runScenarios(market, narrator, end)).finally(later.release),
        startQuestions(createNarrator(later.out, getAccountName), end),
      ]);
      if (jobs !== undefined) summary = { ...jobs, ...questions };
    } else {
      await startQuestions(narrator, signal);
    }
    if (!options.once) {
      narrator.say("");
      const served = await startWebApp(market, services, options.port + WEB_PORT);
      if (typeof served === "string") narrator.step(`skipping the web app: ${served}`);
      else web = served;
      if (web !== undefined) extendNetwork(market, { app: web.url });
      await fundTestWallets(market);
      narrator.step("the market stays up. Press Ctrl-C to stop everything");
      narrator.say(`  chain        ${market.rpc} (chain id ${market.deployment.chainId})`);
      narrator.say(`  market       ${market.deployment.market}`);
      if (services !== undefined) narrator.say(`  questions    ${services.site.market}`);
      for (const [symbol, token] of Object.entries(market.deployment.tokens))
        narrator.say(`  ${symbol.padEnd(11)}  ${token}`);
      for (const { url } of market.relays) narrator.say(`  relay        ${url}`);
      for (const { name, provider } of market.providers) narrator.say(`  provider     ${provider} (${name})`);
      for (const { name, url, address } of Object.values(services?.providers ?? {})) {
        narrator.say(`  domain       ${url} (${name}, ${address})`);
      }
      for (const { name, code, file } of services?.visitors ?? []) {
        narrator.say(`  enrollment   ${code} for ${name}, whose ID details are in ${file}`);
      }
      if (queries !== undefined && services !== undefined) {
        const { settings, file } = queries.writeSiteSettings(market, services, web?.url);
        narrator.say("  test people  above, below, expired and declines, for quorate query check --test-person");
        narrator.say(`  accepts      ${JSON.stringify(settings.accepts)}`);
        narrator.say(`  your site    ${file} has these settings and a question to ask, for a site that checks proofs`);
      }
      if (web !== undefined) narrator.say(`  web app      ${web.url}`);
      narrator.say(`  network file ${join(market.folder, "network.json")}`);
      narrator.say(`  logs         ${join(market.folder, "logs")}`);
      narrator.say(
        `  try next     ${command} --home ${shellWord(market.requester.home)} --passphrase-file ` +
          `${shellWord(join(market.requester.home, "passphrase"))} account show`,
      );
      narrator.say(`  your own key ${command} ${buildNetworkCommand(market, services?.site.market, web?.url)}`);
      await waitForShutdown(
        () => [...market.casualties(), ...(services?.casualties() ?? []), ...(web?.casualties() ?? [])],
        signal,
        narrator.say,
      );
    }
    if (failure !== undefined) throw failure;
    return summary;
  } finally {
    narrator.step("stopping everything");
    await web?.stop();
    await services?.stop();
    await market.stop();
  }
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

/** A checkout has the CLI in node_modules. Elsewhere, `npx` might download an unrelated package with that name. */
const command = existsSync(new URL("./package.json", import.meta.url)) ? "quorate" : "npx quorate";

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
  const told = new Set<string>();
  while (!signal.aborted) {
    for (const { name, log } of casualties()) {
      if (told.has(name)) continue;
      told.add(name);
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
