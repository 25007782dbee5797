import { join } from "node:path";
import { datasetIdOf, FatalError, isQuorateError } from "@quorate/core/internal";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import { isVerifierReplaced } from "@quorate/sdk/internal";
import { encodeProfile } from "@quorate/wire/internal";
import { type Address, getAddress, type Hex, isAddressEqual } from "viem";
import { isSafe, requireKeyFile } from "../account/external-accounts.ts";
import { listKeyNames, readKeyAddress } from "../account/key-files.ts";
import { chooseToken, createToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parseDuration } from "../input/units.ts";
import { loadQueries } from "../query/queries.ts";
import { getDefaultCoinRate } from "../server/coin-rate.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { loadDataProvider } from "./access.ts";
import { chooseKeys, chooseProver } from "./choose-prover.ts";
import { replaceVerifiers } from "./new-keys.ts";
import { mergeOffers, parseOffers, requireVerifier } from "./offers.ts";
import { keepProvingKeys, locateProvingKeys } from "./proving-keys.ts";
import { planAgentRights, replaceAgent } from "./replace-agent.ts";
import {
  buildDataProviderConfig,
  type DataProviderSettings,
  dataProviderDataFolder,
  dataProviderFolder,
  findDataProviderSettings,
  verifiedKeysFolder,
  writeDataProviderSettings,
} from "./settings.ts";
import { defaults, type InitOptions, resolveHealthAddress, resolveListenAddress } from "./setup-options.ts";
import { type PlannedTransaction, planDataset } from "./transactions.ts";
import { verifyProvingKeys } from "./verify-keys.ts";

/** `data-provider init` renews the signed profile. */
const PROFILE_LIFETIME_S = 180 * 86_400;

/** The dataset definition from the last setup, so that it needn't be given again. */
export function getSavedDefinitionPath(home: string): string {
  return join(dataProviderFolder(home), "last-definition.json");
}

export async function readDefinition(file: string): Promise<DatasetDefinition> {
  const { proofs } = await loadQueries();
  return readJsonFile(file, "definition of a dataset", proofs.parseDatasetDefinition);
}

type DataProviderFiles = {
  readonly provider: Address;
  readonly agent: Address;
  readonly dataset: Hex;
  readonly settings: string;
};

/** Writes a data provider's files, and returns the transactions still to be sent. Safe to interrupt and rerun. */
export async function createDataProvider(
  context: Context,
  file: string,
  options: InitOptions & { readonly confirmNewAgent?: () => Promise<void> },
): Promise<{ readonly files: DataProviderFiles; readonly transactionsToSend: readonly PlannedTransaction[] }> {
  const { home, output, signal } = context;
  const { initDomain, parseDomainConfig, signDomainProfile } = await loadDataProvider();
  const definition = await readDefinition(file);
  const token = await chooseToken(context, options.token);
  const lifetime = parseDuration(options.valid, "--valid");
  const grace = parseDuration(options.grace, "--grace");
  const reserve = options.reserve === undefined ? undefined : token.parse(options.reserve, "--reserve");

  const known = findDataProviderSettings(home);
  // The defaults don't replace saved amounts, so they aren't echoed then.
  const silent = createToken(token.address, token.symbol, token.decimals);
  const given = parseOffers(options, definition, token, known === undefined ? token : silent);
  const usualRate = known === undefined ? getDefaultCoinRate(context.network().network.chainId, token) : undefined;
  const coinRate = options.coinRate === undefined ? usualRate : token.parse(options.coinRate, "--coin-rate");

  const provider = context.address();
  const signer = isSafe(home, provider) ? undefined : await context.querySigner();
  const client = signer ?? (await context.queryReader());
  if (known !== undefined && !isAddressEqual(known.provider, provider)) {
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The data provider of ${home} is ${known.provider}, but the chosen key is ${provider}. ` +
        "Name the provider's key with --account.",
    );
  }

  const codeHashes: Hex[] = [];
  for (const { circuit, verifier } of given)
    codeHashes.push(await requireVerifier(context, client, circuit, verifier as Address));
  const knownProver = locateProvingKeys(dataProviderFolder(home), known?.prover);
  const keys = await chooseKeys(context, knownProver, options.ceremony, codeHashes);
  const prover = await chooseProver(context, keys, options.prover);

  const agentKey = options.agentKey ?? known?.agentKey ?? defaults.agentKey;

  // Replacing a stolen key can't wait. The agent verifies its proving keys when it starts.
  const isUrgent = known !== undefined && known.agentKey !== agentKey && options.ceremony === undefined;
  if (!isUrgent)
    await verifyProvingKeys(context, keys?.artifactsDir, verifiedKeysFolder(home), context.network().network.relays);

  requireKeyFile(home, agentKey);
  if (!listKeyNames(home).includes(agentKey)) {
    await context.createAgentKey(agentKey);
    output.step(`made the agent's key ${agentKey}`);
  }
  const agent = readKeyAddress(home, agentKey);
  const saved =
    known === undefined || known.agentKey === agentKey
      ? known
      : await replaceAgent(context, known, agentKey, options.confirmNewAgent);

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

  const merged = mergeOffers(known?.offers ?? [], dataset, given, options);
  // All datasets share the proving keys.
  const hasNewKeys = keys?.artifactsDir !== knownProver?.artifactsDir;
  const isCurrent = given.every(
    ({ circuit }, index) => !isVerifierReplaced(context.network().network, circuit, codeHashes[index] as Hex),
  );
  const offers = hasNewKeys && isCurrent ? await replaceVerifiers(context, merged) : merged;
  if (known?.offers.some(({ verifier }, index) => verifier.toLowerCase() !== offers[index]?.verifier.toLowerCase()))
    output.warn(
      hasNewKeys
        ? "Your offers have new keys. A running agent restarts with them once no quote or query needs the old ones."
        : "Your offers have a new verifier. If your agent is running, restart it while no quote or query is open.",
    );

  const named = { name: options.name, agent, lifetimeS: PROFILE_LIFETIME_S };
  const profile = signer && (await signDomainProfile(named, signer.account, { chainId, market }));
  if (profile === undefined)
    output.warn("A Safe can't sign a profile, so people will see your address, not your name.");

  const settings: DataProviderSettings = {
    ...(saved ?? { thresholdsPerAsker: defaults.thresholdsPerAsker, maxRecordAgeS: defaults.maxRecordAgeS }),
    listen: resolveListenAddress(context, known?.listen, options),
    health: resolveHealthAddress(context, known?.health, options),
    prover: keepProvingKeys(dataProviderFolder(home), prover),
    version: 1,
    provider,
    agentKey,
    name: options.name,
    identifier: options.identifier ?? known?.identifier,
    privacyUrl: options.privacyUrl ?? known?.privacyUrl,
    contact: options.contact ?? known?.contact,
    profile: profile && encodeProfile(profile),
    offers,
    ...(coinRate !== undefined && {
      coinRates: { ...known?.coinRates, [getAddress(token.address)]: String(coinRate) },
    }),
  };
  parseDomainConfig(buildDataProviderConfig(context, settings));
  const settingsFile = writeDataProviderSettings(home, settings);
  safeWriteFile(getSavedDefinitionPath(home), `${JSON.stringify(definition, null, 2)}\n`);

  const planned = [
    await planDataset(client, { dataset, definition: definitionHash, grace, agent, signal }),
    ...(await planAgentRights(context, client, settings, { agent, dataset, token, lifetime, reserve })),
  ];
  const transactionsToSend = planned.filter((transaction) => transaction !== undefined);
  return { files: { provider, agent, dataset, settings: settingsFile }, transactionsToSend };
}
