import { existsSync } from "node:fs";
import { join } from "node:path";
import { datasetIdOf, FatalError, isQuorateError } from "@quorate/core";
import type { DatasetDefinition } from "@quorate/proofs";
import {
  authorizeAgent,
  getAgentReserve,
  getAuthorization,
  type MarketClient,
  readDataset,
  registerDataset,
  setAgentReserve,
  setPublisher,
} from "@quorate/sdk";
import { encodeProfile } from "@quorate/wire";
import type { Command } from "commander";
import { type Address, type Hex, isAddressEqual, keccak256, zeroAddress } from "viem";
import { listKeyNames, readKeyAddress } from "../account/key-files.ts";
import { chooseToken, getDefaultAmounts, type Token } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parsePort } from "../input/ports.ts";
import { parseAddress, parseDuration } from "../input/units.ts";
import { getAcceptedVerifiers, loadQueries } from "../query/queries.ts";
import { fundServer, getGasTarget, isRevoked, parseTarget } from "../server/funding.ts";
import { ask, beginSetup, type GuidedOptions, withGuidedOptions } from "../server/guided-setup.ts";
import { findClockProblems, findRpcProblems, requireNoProblem } from "../server/setup-checks.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { loadDataProvider } from "./access.ts";
import { chooseKeys, chooseProver, type ProverSettings } from "./choose-prover.ts";
import {
  buildDataProviderConfig,
  type DataProviderSettings,
  dataProviderDataFolder,
  dataProviderFolder,
  findDataProviderSettings,
  type OfferSettings,
  readDataProviderSettings,
  writeDataProviderSettings,
} from "./settings.ts";

/** `data-provider init` renews the signed profile. */
const PROFILE_LIFETIME_S = 180 * 86_400;

/** Gas that the server reserves per answer, at twice the current price. */
const ANSWER_GAS = 720_000n;

type InitOptions = {
  readonly name: string;
  readonly verifier?: readonly string[];
  readonly price?: string;
  readonly bond?: string;
  readonly window?: string;
  readonly grace: string;
  readonly agentKey?: string;
  readonly valid: string;
  readonly reserve?: string;
  readonly host?: string;
  readonly port?: string;
  readonly healthPort?: string;
  readonly prover?: string;
  readonly ceremony?: string;
  readonly token?: string;
};

/** Defaults for a new data provider. Later runs keep the saved value unless the option is given again. */
const defaults = {
  window: "1h",
  agentKey: "domain-agent",
  host: "127.0.0.1",
  port: "7500",
} as const;

type SetupOptions = Omit<InitOptions, "name"> & GuidedOptions & { readonly name?: string };

/** Registers `data-provider setup` and `init`. */
export function setupCommands(command: Command): void {
  withGuidedOptions(withDataProviderOptions(command.command("setup [definition]")))
    .description("become a data provider, step by step. Run it again to see what's missing")
    .option("--name <text>", "name that people see")
    .option("--query-market <address>", "market for questions, if the chain has no known one")
    .action(action(setup));
  withDataProviderOptions(command.command("init <definition>"))
    .description("describe your data, and make your server's key")
    .requiredOption("--name <text>", "name that people see")
    .action(action(init));
}

function withDataProviderOptions(command: Command): Command {
  return command
    .option(
      "--verifier <circuit=address...>",
      "contracts that check the proofs, by kind of question (default: the network's)",
    )
    .option("--ceremony <folder>", "the key ceremony that made them, on a real chain (default: no change)")
    .option("--price <amount>", "price of an answer (default: 1, or no change)")
    .option("--bond <amount>", "what you lose if you don't answer in time (default: 1, or no change)")
    .option("--window <duration>", "time to answer (default: 1h, or no change)")
    .option("--grace <duration>", "how long people may still ask about older data. You can't change this later", "1h")
    .option("--agent-key <name>", "name of the server's key (default: domain-agent)")
    .option("--valid <duration>", "how long the server may sign for you", "90d")
    .option("--reserve <amount>", "part of your balance the server can never use (default: no change)")
    .option("--prover <path>", "rapidsnark's prover, which is faster, or built-in (default: no change)")
    .option(
      "--host <address>",
      "address to listen on. Put a proxy with TLS in front (default: 127.0.0.1, or no change)",
    )
    .option("--port <number>", "port, or 0 for any free one (default: 7500, or no change)");
}

async function init(context: Context, file: string, options: InitOptions): Promise<void> {
  const listed = Object.entries(context.network().network.verifierAddresses ?? {}).map((each) => each.join("="));
  const { files, transactionsToSend } = await createDataProvider(context, file, { verifier: listed, ...options });
  const made = { ...files, transactions: await sendAll(context, transactionsToSend) };
  context.output.result(made, [
    `Data provider ${made.provider}, agent ${made.agent}.`,
    `Dataset ${made.dataset}, registered on chain.`,
    `Read and adapt the settings: ${made.settings}`,
    `Next: ${context.next("data-provider setup")}. It pays in money for bonds, and sends the agent gas money.`,
  ]);
}

/** Sets up everything a data provider needs to answer queries, except the records. */
async function setup(typed: Context, named: string | undefined, options: SetupOptions): Promise<void> {
  const { home, output } = typed;
  const known = findDataProviderSettings(home);
  const kept = existsSync(getSavedDefinitionPath(home)) ? getSavedDefinitionPath(home) : undefined;
  const file =
    named ?? kept ?? (await ask(typed, "File with the definition of your data", "quorate data-provider setup FILE"));
  const definition = await readDefinition(file);
  const context = await beginSetup(typed, options, known?.provider, "domain");
  const name = options.name ?? known?.name ?? (await ask(context, "Name that people see", "--name"));
  const verifier = await askVerifiers(
    context,
    definition,
    options.verifier ?? [],
    options.ceremony === undefined ? (known?.offers ?? []) : [],
  );
  const { symbol } = await chooseToken(context, options.token);
  const price =
    known === undefined
      ? {
          price:
            options.price ??
            (await ask(
              context,
              `Your price for an answer, in ${symbol}`,
              "--price",
              getDefaultAmounts({ symbol }).price,
            )),
        }
      : {};
  const { files, transactionsToSend } = await createDataProvider(context, file, {
    ...options,
    name,
    verifier,
    ...price,
  });
  const { provider, agent, dataset } = files;
  (await loadDataProvider()).parseDomainConfig(buildDataProviderConfig(context));
  const problems = (await Promise.all([findRpcProblems(context), findClockProblems(context)])).flat();
  for (const problem of problems) output.warn(`${problem}.`);
  const token = await chooseToken(context, options.token);
  const reader = await context.queryReader();
  const offers = readDataProviderSettings(context.home).offers.filter((offer) =>
    isAddressEqual(offer.token as Address, token.address),
  );
  const bond = offers.reduce((max, offer) => (BigInt(offer.bond) > max ? BigInt(offer.bond) : max), 0n);
  const found = await getAuthorization(reader, { provider, agent, token: token.address });
  if (isRevoked(found, Number((await reader.public.getBlock()).timestamp))) {
    throw new FatalError(
      "AGENT_REVOKED",
      `You revoked the agent ${agent}, so nothing was paid. If its key is safe, let it sign again with quorate data-provider init.`,
    );
  }
  const gasPrice = await reader.public.getGasPrice();
  await fundServer(
    context,
    { reader, signer: () => context.querySigner() },
    provider,
    {
      agent,
      token,
      bond: parseTarget(options.deposit, "--deposit", token, [1n, bond * 10n]),
      gas: getGasTarget(reader.chainId, options.gas, ANSWER_GAS * gasPrice),
      also: transactionsToSend.map(({ description: words }) => words),
    },
    options,
  );
  const transactions = await sendAll(context, transactionsToSend);
  requireNoProblem("Your data provider can't answer yet", problems);
  output.result({ ...files, transactions }, [
    `${name} (${provider}) can answer questions about dataset ${dataset}, once it has records.`,
    `Its settings, which apply from its next start: ${files.settings}`,
    `Next: ${typed.next("data-provider import FILE")}, then ${typed.next("data-provider register REFERENCE")} for each person, then ${typed.next("data-provider start")}`,
  ]);
}

/** The dataset definition from the last setup, so that it needn't be given again. */
function getSavedDefinitionPath(home: string): string {
  return join(dataProviderFolder(home), "last-definition.json");
}

async function readDefinition(file: string): Promise<DatasetDefinition> {
  const { proofs } = await loadQueries();
  return readJsonFile(file, "definition of a dataset", proofs.parseDatasetDefinition);
}

/** Picks a verifier per circuit: from the options, the current offers or the network, or else by asking. */
async function askVerifiers(
  context: Context,
  definition: DatasetDefinition,
  named: readonly string[],
  offers: readonly OfferSettings[],
): Promise<readonly string[]> {
  const all = [...named];
  for (const [circuit, isNeeded] of Object.entries(getNeededCircuits(definition))) {
    if (!isNeeded || named.some((text) => text.startsWith(`${circuit}=`))) continue;
    const address =
      offers.findLast((offer) => offer.circuit === circuit)?.verifier ??
      context.network().network.verifierAddresses?.[circuit] ??
      (await ask(context, `Address of the contract that verifies ${circuit}`, `--verifier ${circuit}=ADDRESS`));
    all.push(`${circuit}=${address.replace(`${circuit}=`, "")}`);
  }
  return all;
}

/** A transaction that still has to be sent. */
type PlannedTransaction = { readonly description: string; send(): Promise<{ readonly hash: Hex }> };

function sendAll(context: Context, transactionsToSend: readonly PlannedTransaction[]): Promise<readonly Hex[]> {
  return context.sending(async () => {
    const hashes: Hex[] = [];
    for (const transaction of transactionsToSend) {
      context.output.progress(`waiting for the chain to ${transaction.description}`);
      hashes.push((await transaction.send()).hash);
    }
    return hashes;
  });
}

type DataProviderFiles = {
  readonly provider: Address;
  readonly agent: Address;
  readonly dataset: Hex;
  readonly settings: string;
};

/** Writes a data provider's files, and returns the transactions still to be sent. Safe to interrupt and rerun. */
async function createDataProvider(
  context: Context,
  file: string,
  options: InitOptions,
): Promise<{ readonly files: DataProviderFiles; readonly transactionsToSend: readonly PlannedTransaction[] }> {
  const { home, output, signal } = context;
  const { initDomain, signDomainProfile } = await loadDataProvider();
  const definition = await readDefinition(file);
  const token = await chooseToken(context, options.token);
  const lifetime = parseDuration(options.valid, "--valid");
  const grace = parseDuration(options.grace, "--grace");
  const reserve = options.reserve === undefined ? undefined : token.parse(options.reserve, "--reserve");
  const given = parseOffers(options, definition, token);
  const known = findDataProviderSettings(home);
  const client = await context.querySigner();
  const provider = client.account.address;
  if (known !== undefined && !isAddressEqual(known.provider, provider)) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The data provider of ${home} is ${known.provider}, but the chosen key is ${provider}. Name the provider's key with --account.`,
    );
  }
  const codeHashes: Hex[] = [];
  for (const { circuit, verifier } of given)
    codeHashes.push(await requireVerifier(context, client, circuit, verifier as Address));
  const keys = await chooseKeys(context, known?.prover as ProverSettings | undefined, options.ceremony, codeHashes);
  const prover = await chooseProver(context, keys, options.prover);

  const agentKey = known?.agentKey ?? options.agentKey ?? defaults.agentKey;
  if (options.agentKey !== undefined && options.agentKey !== agentKey) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The agent's key is ${agentKey}, and no other key can decrypt its data. Leave out --agent-key.`,
    );
  }
  if (!listKeyNames(home).includes(agentKey)) {
    await context.createKey(agentKey);
    output.step(`made the agent's key ${agentKey}`);
  }
  const agent = readKeyAddress(home, agentKey);
  const { chainId, market } = client;
  const definitionHash = (await loadQueries()).proofs.definitionHash(definition);
  const dataset = datasetIdOf(provider, definitionHash);
  const account = await context.account(agentKey);
  try {
    await initDomain({ dataDir: dataProviderDataFolder(home), account, chainId, market, provider, definition });
  } catch (error) {
    // A running agent locks the database, which only needs writing for a new dataset.
    const isKnown = known?.offers.some((offer) => offer.dataset === dataset) === true;
    if (!isKnown || !isQuorateError(error, "ALREADY_RUNNING")) throw error;
  }
  const offers = mergeOffers(known?.offers ?? [], dataset, given, options);
  const named = { name: options.name, agent, lifetimeS: PROFILE_LIFETIME_S };
  const profile = await signDomainProfile(named, client.account, { chainId, market });
  const settings: DataProviderSettings = {
    ...known,
    listen: resolveListenAddress(context, known?.listen, options),
    health: resolveHealthAddress(context, known?.health, options),
    prover,
    version: 1,
    provider,
    agentKey,
    name: options.name,
    profile: encodeProfile(profile),
    offers,
  };
  const settingsFile = writeDataProviderSettings(home, settings);
  safeWriteFile(getSavedDefinitionPath(home), `${JSON.stringify(definition, null, 2)}\n`);

  const transactionsToSend: PlannedTransaction[] = [];
  const registered = await readDataset(client, { dataset });
  if (isAddressEqual(registered.provider, zeroAddress)) {
    const what = { definition: definitionHash, grace, publisher: agent, signal };
    transactionsToSend.push({ description: "register your dataset", send: () => registerDataset(client, what) });
  } else if (!isAddressEqual(registered.publisher, agent)) {
    const what = { dataset, publisher: agent, signal };
    transactionsToSend.push({
      description: "let the agent publish your dataset",
      send: () => setPublisher(client, what),
    });
  }
  const signing = await planAuthorization(client, agent, token, settings.offers, lifetime, reserve, signal);
  if (signing !== undefined) transactionsToSend.push(signing);
  return { files: { provider, agent, dataset, settings: settingsFile }, transactionsToSend };
}

/** The transaction that lets the agent sign quotes with the offered bonds, unless it already can. */
async function planAuthorization(
  client: MarketClient & { readonly account: { readonly address: Address } },
  agent: Address,
  token: Token,
  offers: readonly OfferSettings[],
  lifetime: number,
  reserve: bigint | undefined,
  signal: AbortSignal,
): Promise<PlannedTransaction | undefined> {
  const mine = offers.filter((offer) => isAddressEqual(offer.token as Address, token.address));
  const maxBondPerSeat = mine.reduce((max, { bond }) => (BigInt(bond) > max ? BigInt(bond) : max), 0n);
  const minCommitWindow = Math.min(...mine.map(({ window }) => window), 2 ** 32 - 1);
  const { timestamp } = await client.public.getBlock();
  const now = Number(timestamp);
  const found = await getAuthorization(client, { provider: client.account.address, agent, token: token.address });
  const isEnough =
    found.validUntil >= now + lifetime / 2 &&
    found.maxBondPerSeat >= maxBondPerSeat &&
    found.minCommitWindow <= minCommitWindow;
  if (isEnough || mine.length === 0) {
    const which = { provider: client.account.address, agent, token: token.address };
    if (reserve === undefined || (await getAgentReserve(client, which)) === reserve) return undefined;
    return {
      description: `keep ${token.format(reserve)} in reserve`,
      send: () => setAgentReserve(client, { agent, token: token.address, reserve, signal }),
    };
  }
  const what = {
    agent,
    token: token.address,
    maxBondPerSeat,
    minCommitWindow,
    validUntil: now + lifetime,
    ...(reserve === undefined ? {} : { reserve }),
    signal,
  };
  return { description: `let the agent ${agent} sign for you`, send: () => authorizeAgent(client, what) };
}

function resolveHealthAddress({ output }: Context, known: unknown, { healthPort }: InitOptions): unknown {
  if (healthPort === undefined) return known ?? { host: defaults.host, port: 0 };
  return {
    host: defaults.host,
    ...(known as object | undefined),
    port: parsePort(output, healthPort, "--health-port"),
  };
}

/** The saved listen address, overridden by the options. */
function resolveListenAddress(
  { output }: Context,
  known: unknown,
  { host, port }: InitOptions,
): { readonly host: string; readonly port: number } {
  const before = { host: defaults.host, port: Number(defaults.port), ...(known as object | undefined) };
  return {
    ...before,
    ...(host === undefined ? {} : { host }),
    ...(port === undefined ? {} : { port: parsePort(output, port, "--port") }),
  };
}

/**
 * Merges a dataset's offers into the existing ones. Existing offers may have been edited, so only given options change
 * them.
 */
function mergeOffers(
  known: readonly OfferSettings[],
  dataset: Hex,
  given: readonly Omit<OfferSettings, "dataset">[],
  { price, bond, window, token }: InitOptions,
): readonly OfferSettings[] {
  const isInToken = (offer: OfferSettings): boolean =>
    given.some((now) => now.token.toLowerCase() === offer.token.toLowerCase());
  const own = known.filter((offer) => offer.dataset === dataset);
  if (own.length === 0 || (token !== undefined && !own.some(isInToken)))
    return [...known, ...given.map((offer) => ({ dataset, ...offer }))];
  return known.map((offer) => {
    const now = given.find(({ circuit }) => circuit === offer.circuit);
    if (offer.dataset !== dataset || now === undefined) return offer;
    // The amounts on the command line are all in one token.
    if (!isInToken(offer)) return { ...offer, verifier: now.verifier };
    return {
      ...offer,
      verifier: now.verifier,
      ...(price === undefined ? {} : { price: now.price }),
      ...(bond === undefined ? {} : { bond: now.bond }),
      ...(window === undefined ? {} : { window: now.window }),
    };
  });
}

function getNeededCircuits({ attributes, scorecards }: DatasetDefinition): Readonly<Record<string, boolean>> {
  return { "sealed-answer": attributes.length > 0, scorecard: scorecards.length > 0 };
}

/** One offer for each circuit that the definition needs and that has a verifier. */
function parseOffers(
  options: InitOptions,
  definition: DatasetDefinition,
  token: Token,
): Omit<OfferSettings, "dataset">[] {
  const price = token.parse(options.price ?? getDefaultAmounts(token).price, "--price").toString();
  const bond = token.parse(options.bond ?? getDefaultAmounts(token).price, "--bond").toString();
  const window = parseDuration(options.window ?? defaults.window, "--window");
  const needed = getNeededCircuits(definition);
  const named = (options.verifier ?? []).map((text) => {
    const at = text.indexOf("=");
    const circuit = text.slice(0, Math.max(at, 0));
    if (needed[circuit] === undefined) {
      throw new FatalError(
        "USAGE_VERIFIER",
        `--verifier ${text} doesn't name a circuit. Write sealed-answer=0x… or scorecard=0x….`,
      );
    }
    return { circuit, verifier: parseAddress(text.slice(at + 1), "--verifier") };
  });
  const missing = Object.keys(needed).find(
    (circuit) => needed[circuit] === true && !named.some((verifier) => verifier.circuit === circuit),
  );
  if (missing !== undefined) {
    throw new FatalError(
      "USAGE_VERIFIER",
      `The definition needs a verifier of ${missing}: --verifier ${missing}=0x…. Its address is where the network's contracts are listed.`,
    );
  }
  return named
    .filter(({ circuit }) => needed[circuit] === true)
    .map(({ circuit, verifier }) => ({ circuit, verifier, token: token.address, price, bond, window }));
}

/** Returns a verifier's code hash. Askers only accept known verifiers, so an offer with any other would never sell. */
async function requireVerifier(
  context: Context,
  client: MarketClient,
  circuit: string,
  verifier: Address,
): Promise<Hex> {
  const code = await client.public.getCode({ address: verifier });
  const known = await getAcceptedVerifiers(context.network().network);
  const found = keccak256(code ?? "0x");
  if (known[circuit as keyof typeof known].some((hash) => hash === found)) return found;
  throw new FatalError(
    "VERIFIER_UNKNOWN",
    `${verifier} isn't a known verifier of ${circuit} (code hash ${found}). Check the address, or add the hash: quorate network add NAME --verifier ${circuit}=${found}.`,
  );
}
