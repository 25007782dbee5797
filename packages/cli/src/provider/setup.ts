import type { Policy } from "@quorate/agent/internal";
import { isTestnet, readGasPrice } from "@quorate/chain/internal";
import { type Address, FatalError, isQuorateError } from "@quorate/core/internal";
import { checkHost } from "@quorate/sandbox/internal/node";
import { getAccount } from "@quorate/sdk/actions";
import { isLeaving, loadPolicyFile, setLeaving } from "@quorate/service/internal";
import { formatUnits } from "viem";
import { isSafe } from "../account/external-accounts.ts";
import { readKeyAddress } from "../account/key-files.ts";
import { type SafeStep, writeSafeFile } from "../account/safe-file.ts";
import { chooseToken, createToken, readToken, type Token } from "../chain/token.ts";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { parsePort } from "../input/ports.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { askCoinRate } from "../server/coin-rate.ts";
import { fundServer, parseTarget, readGasTarget, type TargetBalance } from "../server/funding.ts";
import { ask, beginSetup, type GuidedOptions } from "../server/guided-setup.ts";
import { findAgent } from "../server/running.ts";
import { findClockProblems, findRpcProblems, requireNoProblem } from "../server/setup-checks.ts";
import { dataFolder, loadAgent } from "./agent-config.ts";
import { getLowerLimitCommand, readInheritedLimits } from "./agent-keys.ts";
import { requireProviderKey } from "./agents.ts";
import { dateCoinRate } from "./coin-rate-age.ts";
import { createProvider } from "./init.ts";
import { describeWeakIsolation } from "./isolation-advice.ts";
import { findMemoryProblem } from "./memory.ts";
import { awaitsFounders, describeFraming } from "./panel.ts";
import { warnOfPolicy } from "./policy-warnings.ts";
import { createSignedProfile, createUnsignedProfile, findProfileFields, getProfileUpdate } from "./profile.ts";
import {
  findRotationWarning,
  hasProvider,
  policyFile,
  providerFolder,
  readProvider,
  writeProvider,
} from "./settings.ts";
import {
  addToken,
  findBondProblem,
  getChangedPrices,
  getProviderDefaults,
  hasFlatPrice,
  reportCoinRate,
  writeAmount,
} from "./tokens.ts";

export type SetupOptions = GuidedOptions & {
  readonly name?: string;
  readonly price?: string;
  readonly maxBond?: string;
  readonly coinRate?: string;
};

/** How long the agent may sign. */
const AUTHORIZATION_LIFETIME_S = 90 * 86_400;

/** A Safe's agent signs the profile, with the name that it had when it started. */
function nameSafe({ home, output, next }: Context, name: string | undefined): void {
  const settings = readProvider(home);
  const known = findProfileFields(settings.profile);
  if (name !== undefined && name !== known?.name) {
    writeProvider(home, { ...settings, profile: createUnsignedProfile({ name, url: known?.url }) });
    output.step("your agent publishes that name from its next start");
  } else if (known === undefined) {
    output.warn(`Relays don't list you until you have a name: ${next("provider setup --name NAME")}`);
  }
}

/**
 * Sets up everything a provider needs to get paid jobs. A rerun does only what is missing.
 *
 * @throws RetryableError `SETUP_INCOMPLETE` with what only the operator can fix, `MONEY_MISSING`
 */
export async function setup(typed: Context, options: SetupOptions): Promise<void> {
  const { home, output } = typed;
  const isNew = !hasProvider(home);
  const context = await beginSetup(typed, options, isNew ? undefined : readProvider(home).provider, "provider");
  if (isNew) await createProvider(context, await askTerms(context, options));
  if (options.healthPort !== undefined) {
    const known = readProvider(home);
    const port = parsePort(output, options.healthPort, "--health-port");
    writeProvider(home, { ...known, health: { ...known.health, port } });
  }

  const settings = readProvider(home);
  const { provider, agentKey, isolation } = settings;
  const agent = readKeyAddress(home, agentKey);
  const { estimateDailyGasCost, policySchema } = await loadAgent();
  const policy = await addToken(context, await loadPolicyFile(policyFile(home), policySchema), isNew ? {} : options);

  const reader = await context.reader();
  const [problems, gasPrice] = await Promise.all([
    findProblems(context, policy, isNew ? undefined : checkHost({ isolation })),
    readGasPrice(reader.public),
  ]);
  for (const problem of [...problems, findMemoryProblem(policy)]) if (problem !== undefined) output.warn(`${problem}.`);

  if (!isNew && isolation !== "bubblewrap") output.warn(await describeWeakIsolation());
  warnOfPolicy(context, policy, provider);

  // Warn about framing before the provider deposits.
  const isJoined = findDirectory(context) !== undefined;
  const framing = describeFraming(policy, context.network().network, provider, isJoined);
  const isExposed = policy.panel.unknown === "accept";
  if (isExposed) (awaitsFounders(policy, isJoined) ? output.step : output.warn)(framing);

  const tokens = Object.keys(policy.tokens) as Address[];
  const usual = (await chooseToken(context, isNew ? undefined : options.token)).address.toLowerCase() as Address;
  const token = await readToken(context, tokens.includes(usual) ? usual : (tokens[0] as Address));
  const terms = policy.tokens[token.address.toLowerCase() as Address] as Policy["tokens"][Address];
  const chosenBond = isNew || options.maxBond === undefined ? undefined : token.parse(options.maxBond, "--max-bond");
  const max = chosenBond ?? terms.bond.most;
  if (max < terms.bond.least)
    throw new FatalError("USAGE_AMOUNT", `--max-bond can't be below bond.least in ${policyFile(home)}.`);

  const coinRate =
    isNew || options.coinRate === undefined ? terms.coinRate : token.parse(options.coinRate, "--coin-rate");
  const base = options.price === undefined ? terms.prices.base : token.parse(options.price, "--price");
  const prices = getChangedPrices(terms.prices, base, hasFlatPrice(home, token.address));
  const newTerms = { ...terms, prices: { ...terms.prices, ...prices } };
  const repriced = { ...policy, tokens: { ...policy.tokens, [token.address.toLowerCase()]: newTerms } };
  const profile = await getProfileUpdate(settings.profile, options.name, repriced);
  if (profile !== undefined) {
    requireProviderKey(context);
    writeProvider(home, { ...settings, profile: await createSignedProfile(context, profile, agent, repriced) });
    output.step("signed your profile again");
  }
  if (isSafe(home, provider)) nameSafe(context, options.name);

  // After the profile, because a running agent publishes both as soon as the price changes.
  if (base !== terms.prices.base) {
    for (const [name, amount] of Object.entries(prices)) writeAmount(home, token.address, ["prices", name], amount);
    output.step(`your price is now ${token.format(base)}. Offers that are already out keep theirs`);
  }
  if (coinRate !== undefined && coinRate !== terms.coinRate) writeAmount(home, token.address, ["coinRate"], coinRate);
  if (options.coinRate !== undefined) dateCoinRate(home, token.address, coinRate);
  reportCoinRate(context, token, coinRate);

  const gas = await readGasTarget(reader, options.gas, {
    provider,
    agent,
    dailyCost: estimateDailyGasCost(policy, 0n, gasPrice),
    lifetimeS: AUTHORIZATION_LIFETIME_S,
    reserve: policy.gas.reserveWei,
  });
  const nothing = { min: 0n, target: 0n };
  const fundIn = async (
    token: Token,
    max: bigint,
    bond: TargetBalance,
    gas: TargetBalance,
    raisesBond = false,
  ): Promise<readonly SafeStep[]> =>
    fundServer(
      context,
      {
        reader,
        isSafe: isSafe(home, provider),
        async signer() {
          requireProviderKey(context);
          return await context.signer();
        },
      },
      provider,
      {
        agent,
        token,
        bond,
        gas,
        limits: {
          maxBondPerSeat: max,
          minCommitWindow: policy.windows.leastCommitSeconds,
          lifetimeS: AUTHORIZATION_LIFETIME_S,
          ...(await readInheritedLimits(reader, settings, token.address)),
          ...(raisesBond && { maxBondPerSeat: max, raisesBond }),
        },
      },
      options,
    );

  // An existing deposit is deliberate, unless it's what remained after leaving.
  const minDeposit = isLeaving(dataFolder(home)) ? max : 1n;
  const deposit = parseTarget(options.deposit, "--deposit", token, [
    minDeposit,
    // The half that is kept for known requesters has to cover the highest bond.
    max * BigInt(Math.max(2, policy.maxConcurrentJobs)),
  ]);
  const safeSteps = [...(await fundIn(token, max, deposit, gas, chosenBond !== undefined))];
  if (max !== terms.bond.most) {
    writeAmount(home, token.address, ["bond", "most"], max);
    output.step(`your highest bond is ${token.format(max)} from the agent's next start`);
    // Offers that are already out need the key's limit on chain.
    const command = await getLowerLimitCommand(reader, { provider, agent }, token, max);
    if (command !== undefined) output.step(`to lower its key's limit too: ${typed.next(command)}`);
  }

  // The agent's authorization expires per token. Only the selected token is deposited.
  for (const [address, { bond }] of Object.entries(policy.tokens).filter(([, each]) => each !== terms)) {
    const other = await readToken(context, address as Address);
    const steps = await fundIn(other, bond.most, nothing, nothing).catch((error: unknown) => {
      if (!isQuorateError(error, "AGENT_REVOKED")) throw error;
      output.warn(`You revoked the agent for ${other.symbol}, so it takes no jobs in that.`);
      return [];
    });
    safeSteps.push(...steps);
  }

  setLeaving(dataFolder(home), false);
  if (safeSteps.length > 0) {
    const next = `Afterward, check that your provider can take jobs: ${typed.next("provider setup")}`;
    const result = { provider, agent, policy: policyFile(home) };
    return await writeSafeFile(context, provider, "provider setup", safeSteps, { result, next });
  }
  requireNoProblem("Your provider can't take jobs yet", problems);

  // A lagging endpoint may not show a new deposit yet.
  const { free, locked } = await getAccount(reader, { token: token.address, account: provider });
  const funds = free + locked < deposit.min ? deposit.target : free + locked;
  const tooLow = findBondProblem(token, { price: base, maxBond: max, deposit: funds });
  if (tooLow) output.warn(`${tooLow.text}. Raise it: ${typed.next(`provider setup ${tooLow.option} AMOUNT`)}`);

  const isRunning = (await findAgent(providerFolder(home))) !== undefined;
  const state = findRotationWarning(home) ?? "It's running. Prices apply now, and other settings at its next start.";
  output.result({ provider, agent, policy: policyFile(home), running: isRunning }, [
    `Your provider ${provider} ${tooLow ? "is set up, but may get no jobs" : "can take jobs"}.`,
    `It takes up to ${token.format(max)} of bond for a job. Change what it takes, and for how much: ` +
      `${policyFile(home)}`,
    ...(isExposed ? [] : [framing]),
    isRunning
      ? `${state} To see how it's doing: ${typed.next("provider status")}`
      : `Next: ${typed.next("provider start")}, or ${typed.next("provider install")} to keep it running`,
  ]);
}

/** Asks for what a new provider's options leave open. With test money, `--yes` accepts every default. */
async function askTerms(context: Context, options: SetupOptions): Promise<Parameters<typeof createProvider>[1]> {
  const { chainId } = context.network().network;
  const token = await chooseToken(context, undefined);
  const { symbol } = token;
  const usesDefaults = isTestnet(chainId) && options.yes === true;
  const choose = async (question: string, option: string, usual: string | undefined): Promise<string> =>
    usesDefaults && usual !== undefined ? usual : await ask(context, question, option, usual);

  const usualName = isTestnet(chainId) ? `Provider ${context.address().slice(0, 8)}` : undefined;
  const name = options.name ?? (await choose("Name that requesters see", "--name", usualName));

  const usualPrice = getProviderDefaults(chainId, token).price;
  const price = options.price ?? (await choose(`Your price for a job, in ${symbol}`, "--price", usualPrice));

  const usualBond = getDefaultBond(chainId, token, price);
  const maxBond =
    options.maxBond ?? (await choose(`Highest bond that you risk in a job, in ${symbol}`, "--max-bond", usualBond));

  return { name, price, maxBond, coinRate: await askCoinRate(context, token, options) };
}

/**
 * By default, requesters ask for a bond equal to their maximum price, so this has to be well above the provider's own
 * price.
 */
function getDefaultBond(chainId: number, token: Token, price: string): string {
  const { address, symbol, decimals } = token;
  const usual = Number(getProviderDefaults(chainId, token).maxBond) * (isTestnet(chainId) ? 1 : 2);
  const asked = Number(formatUnits(createToken(address, symbol, decimals).parse(price, "--price"), decimals));
  return String(Number(Math.max(usual, 4 * asked).toPrecision(2)));
}

/** Problems that keep a provider from getting jobs, and that money can't fix. */
async function findProblems(
  context: Context,
  { panel, finality }: Policy,
  sandbox: Promise<void> | undefined,
): Promise<readonly string[]> {
  const relays = getRelayClient(context);
  const [rpcProblems, clock, states, unusable] = await Promise.all([
    findRpcProblems(context, finality.endpoints),
    findClockProblems(context),
    relays.status({ signal: context.signal }),
    sandbox?.then(
      () => undefined,
      (error: unknown) => {
        if (isQuorateError(error, "ISOLATION_UNAVAILABLE")) return error.message.replace(/\.$/, "");
        throw error;
      },
    ),
  ]);

  const knowsNoProvider = panel.unknown === "no-veto" && panel.known.length === 0;
  return [
    ...(unusable === undefined ? [] : [unusable]),
    ...(states.some(({ info }) => info !== undefined) ? [] : [`No relay answers at ${relays.urls.join(", ")}`]),
    ...rpcProblems,
    ...clock,
    ...(knowsNoProvider
      ? [
          "Your policy declines every job, because it knows no other provider. " +
            `List some under panel.known in ${policyFile(context.home)}, or set panel.unknown to "accept"`,
        ]
      : []),
  ];
}
