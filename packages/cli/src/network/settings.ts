import { addresses, jobMarketAbi } from "@quorate/abi";
import {
  chainOf,
  findBlockTimeWarning,
  findEndpointAnswers,
  findWaitWarning,
  getAdvisedRate,
  isLocalChain,
  keepsUp,
  measureBlockTime,
  resolvePollingProfile,
  tokensOf,
  viemBlockSource,
} from "@quorate/chain/internal";
import {
  type Address,
  endpointName,
  FatalError,
  hideUrlKeys,
  type NodeLimits,
  RetryableError,
  readNumber,
} from "@quorate/core/internal";
import type { NetworkFile } from "@quorate/sdk/internal";
import { createPublicClient, getAbiItem, isAddressEqual, toFunctionSelector } from "viem";
import * as z from "zod";
import { type Caller, interactiveTransport } from "../chain/interactive-transport.ts";
import { describeAccessDenied } from "../chain/rpc-clients.ts";
import { listNetworkTokens, parseToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parseAddress } from "../input/units.ts";
import { loadQueries } from "../query/queries.ts";
import { NETWORK_NAME, type Network, networkSchema, writeConfig } from "../state/config.ts";
import { readNetworkFile, requireUrls } from "./file.ts";
import { parseFounders } from "./founders.ts";

export type NetworkOptions = {
  readonly file?: string;
  /** The file's content, if it was downloaded. */
  readonly content?: NetworkFile;
  readonly rpcBatch?: string;
  readonly rpcRate?: string;
  readonly rpcBlocks?: string;
  readonly rpc?: readonly string[];
  readonly chainId?: string;
  readonly market?: string;
  readonly queryMarket?: string;
  readonly jobOrders?: string;
  readonly verifier?: readonly string[];
  readonly verificationKey?: readonly string[];
  readonly token?: string;
  readonly foundingProvider?: readonly string[];
  readonly relay?: readonly string[];
  readonly app?: string;
  readonly beaconRelay?: readonly string[];
  readonly fromBlock?: string;
  readonly confirmations?: string;
  readonly agreement?: string | undefined;
  readonly maxFee?: string;
};

/**
 * Adds a network to the settings, or updates an existing one. The name of a well-known chain selects its preset.
 *
 * @throws FatalError `USAGE_NETWORK`; RetryableError `NODE_UNREACHABLE`
 */
export async function addNetwork(
  context: Pick<Context, "config" | "home" | "output" | "signal">,
  name: string,
  options: NetworkOptions,
): Promise<Network> {
  const described = await describeNetwork(context, name, options);
  const tokens = described.token === undefined ? tokensOf(described.chainId).map(({ address }) => address) : [];
  const network = tokens.length === 0 ? described : { ...described, token: tokens[0], tokens };
  const checked =
    options.file === undefined
      ? network
      : await (await import("./join.ts")).checkNetworkFile(context, name, network, options);
  if (options.rpc?.length === 1 && network.agreement !== 1 && !isLocalChain(network.chainId))
    context.output.warn(
      "You rely on one RPC endpoint. Providers can lose bonds while it's down. " +
        "Name two or three after --rpc, or add --agreement 1 if it's your own.",
    );
  // With an explicit chain ID, this also works offline.
  await warnOfBlockTime(context, checked, options.chainId === undefined && options.rpc !== undefined);
  saveNetwork(context, name, checked);
  return checked;
}

/** Catches a mix-up of addresses with one call. It stays silent if the node doesn't answer. */
export async function warnIfNoJobMarket(
  context: Pick<Context, "output" | "signal">,
  { rpc, rpcLimits: limits, market }: Network,
): Promise<void> {
  const transport = interactiveTransport(rpc, context, { limits, retries: 0, isOptional: true });
  const selector = toFunctionSelector(getAbiItem({ abi: jobMarketAbi, name: "open" })).slice(2);
  const isWrong = await createPublicClient({ transport })
    .getCode({ address: market })
    .then(
      (code) => !code?.includes(selector),
      () => false,
    );
  if (isWrong)
    context.output.warn(
      `There's no JobMarket at ${market}. Run this command again with the right address after --market. ` +
        "A QueryMarket goes after --query-market.",
    );
}

/** Warns about a profile, settings or RPC plans that don't fit the chain's block time. */
async function warnOfBlockTime(
  { output, signal }: Pick<Context, "output" | "signal">,
  { chainId, rpc, rpcLimits, confirmations }: Network,
  isMeasured: boolean,
): Promise<void> {
  if (isLocalChain(chainId)) return;
  const chain = chainOf(chainId);
  const sources = isMeasured ? rpc.map((url) => viemBlockSource(url, { limits: rpcLimits })) : [];
  const measured = await measureBlockTime(chainId, sources, signal);
  signal.throwIfAborted();
  const changed = measured === undefined ? undefined : findBlockTimeWarning(chainId, measured);
  if (changed !== undefined) output.warn(changed.message);
  const blockMs = changed === undefined ? (chain?.blockMs ?? measured) : measured;
  if (blockMs === undefined) return;
  const setting = { name: "--confirmations", kind: "confirmation", blocks: confirmations - 1 } as const;
  const short = findWaitWarning(chainId, setting, blockMs);
  if (short !== undefined) output.warn(short.message);
  for (const url of rpc.filter((each) => !keepsUp(blockMs, each, rpcLimits)))
    output.warn(
      `${endpointName(url)} is too slow for ${chain?.title ?? `chain ${chainId}`}` +
        `${rpcLimits?.perSecond === undefined ? " on its free plan" : " at this --rpc-rate"}. ` +
        "You'd see blocks late, and providers can lose bonds. " +
        `Use a plan with ${getAdvisedRate(blockMs)} calls a second or more.`,
    );
}

/** Saves a network. The first one becomes the default. */
export function saveNetwork({ config, home }: Pick<Context, "config" | "home">, name: string, network: Network): void {
  writeConfig(home, { ...config, networks: { ...config.networks, [name]: network }, network: config.network ?? name });
}

/** Builds the network that {@link addNetwork} would save. */
export async function describeNetwork(
  { config, output, signal }: Pick<Context, "config" | "output" | "signal">,
  name: string,
  options: NetworkOptions,
): Promise<Network> {
  parseNetworkName(name);
  requireUrls(options.relay, "--relay");
  if (options.app !== undefined) requireUrls([options.app], "--app");
  requireUrls(options.beaconRelay, "--beacon-relay");

  const saved = Object.hasOwn(config.networks, name) ? config.networks[name] : undefined;
  const known: Partial<Network> | undefined =
    options.file === undefined
      ? saved
      : mergeNetworkFile(name, saved, options.content ?? readNetworkFile(options.file));
  const urls = options.rpc ?? known?.rpc ?? [];
  if (urls.length === 0)
    throw new FatalError("USAGE_NETWORK", "The network needs an RPC endpoint of its chain. Name one with --rpc URL.");

  const named = chainOf(name);
  const rpcLimits = parseRpcLimits(options, known?.rpcLimits);
  const chainId =
    options.chainId === undefined
      ? (known?.chainId ?? (await fetchChainId(urls, rpcLimits, { output, signal })))
      : (parseOptionalInteger(options.chainId, "--chain-id") as number);
  if (named !== undefined && chainId !== named.chainId && saved === undefined) {
    throw new FatalError(
      "USAGE_NETWORK",
      options.file === undefined
        ? `${urls.map(endpointName).join(" or ")} serves chain ${chainId}, and ${named.title} is chain ${named.chainId}. ` +
            "Name another endpoint, or call the network something else."
        : `${options.file} is for chain ${chainId}, not ${named.title}. Use an RPC endpoint of that chain and the name ` +
            `${chainOf(chainId)?.name ?? `chain-${chainId}`}, or ask for the right file.`,
    );
  }

  // With an explicit ID for an unknown chain, this also works offline.
  const isMeasured = saved === undefined && options.chainId === undefined && !isLocalChain(chainId);
  const sources = isMeasured ? urls.map((url) => viemBlockSource(url, { limits: rpcLimits })) : [];
  // A known chain's saved settings never depend on an endpoint's word.
  const profile = chainOf(chainId) ?? (await resolvePollingProfile(chainId, sources, 0, signal)).chain;

  const market = parseOptionalAddress(options.market, "--market") ?? known?.market;
  const deployed = addresses[chainId];
  const jobOrders = parseOptionalAddress(options.jobOrders, "--job-orders");
  const given = {
    rpc: options.rpc,
    chainId,
    market: market ?? deployed?.jobMarket,
    queryMarket:
      parseOptionalAddress(options.queryMarket, "--query-market") ?? known?.queryMarket ?? deployed?.queryMarket,
    jobOrders,
    verifiers: options.verifier === undefined ? undefined : parseVerifiers(options.verifier),
    verificationKeys:
      options.verificationKey === undefined ? undefined : await readVerificationKeys(options.verificationKey),
    ...(options.token === undefined ? {} : parseTokens(options.token, chainId, known)),
    relays: options.relay,
    foundingProviders: options.foundingProvider && parseFounders(options.foundingProvider),
    app: options.app,
    beaconRelays: options.beaconRelay,
    fromBlock:
      parseOptionalInteger(options.fromBlock, "--from-block") ??
      known?.fromBlock ??
      deployed?.deployedAtBlock ??
      (profile === undefined || market === undefined
        ? undefined
        : await findDeployment(urls, rpcLimits, market, { output, signal })),
    confirmations:
      parseOptionalInteger(options.confirmations, "--confirmations") ?? known?.confirmations ?? profile?.confirmations,
    agreement: parseOptionalInteger(options.agreement, "--agreement"),
    rpcLimits,
    maxFeeGwei: parseOptionalNumber(options.maxFee, "--max-fee", "gwei"),
  };

  // The transaction that deployed one order contract says nothing about another.
  const isReplaced = jobOrders !== undefined && !isAddressEqual(jobOrders, known?.jobOrders ?? jobOrders);
  const merged = { ...known, ...omitUndefined(given), ...(isReplaced && { jobOrdersDeployment: undefined }) };
  const parsed = networkSchema.safeParse(merged);
  if (!parsed.success) {
    throw new FatalError(
      "USAGE_NETWORK",
      `The network is not complete:\n${z.prettifyError(parsed.error)}\nGive these options.`,
    );
  }
  return parsed.data;
}

export function parseNetworkName(name: string): string {
  if (!NETWORK_NAME.test(name)) {
    throw new FatalError(
      "USAGE_NETWORK",
      `"${hideUrlKeys(name)}" isn't a valid network name. Use up to 32 lowercase letters, digits and dashes.`,
    );
  }
  return name;
}

/**
 * A newer file may add relays, tokens and contracts. The user's RPC endpoints, default token and existing markets,
 * which hold their money, stay.
 */
function mergeNetworkFile(name: string, saved: Network | undefined, file: NetworkFile): Partial<Network> {
  if (saved === undefined) return file;
  const differs = (field: "market" | "queryMarket" | "jobOrders" | "previousJobOrders"): boolean => {
    const [own, other] = [saved[field], file[field]];
    return own !== undefined && other !== undefined && !isAddressEqual(own, other);
  };
  const isUpgrade = saved.jobOrders?.toLowerCase() === file.previousJobOrders?.toLowerCase();
  const losesOrders = differs("previousJobOrders") || (differs("jobOrders") && !isUpgrade);
  if (saved.chainId !== file.chainId || differs("market") || differs("queryMarket") || losesOrders) {
    throw new FatalError(
      "USAGE_NETWORK",
      `Network "${name}" has a different market from the file. Nothing was changed. Add the file under another name.`,
    );
  }
  const tokens = listNetworkTokens({ tokens: [...listNetworkTokens(saved), ...listNetworkTokens(file)] });
  return { ...saved, ...file, rpc: saved.rpc, token: tokens[0], tokens };
}

/** A list replaces the network's tokens. A single token becomes the default, and the others stay. */
function parseTokens(text: string, chainId: number, known: Partial<Network> = {}): Pick<Network, "token" | "tokens"> {
  const named = text.split(",").map((word) => parseToken(word, chainId));
  const [token] = named;
  const tokens = named.length > 1 ? named : known.tokens;
  return { token, tokens: tokens && listNetworkTokens({ token, tokens }) };
}

/** The saved RPC limits, overridden by the options. */
function parseRpcLimits(options: NetworkOptions, known: NodeLimits | undefined): NodeLimits | undefined {
  const given = {
    batch: parseOptionalInteger(options.rpcBatch, "--rpc-batch"),
    perSecond: parseOptionalNumber(options.rpcRate, "--rpc-rate", ""),
    logRange: parseOptionalInteger(options.rpcBlocks, "--rpc-blocks"),
  };
  const limits = { ...known, ...omitUndefined(given) };
  return Object.keys(limits).length === 0 ? undefined : limits;
}

/**
 * Finds a contract's deployment block by binary search. A pruned node gives the oldest block that it has state for,
 * which is enough to take part.
 */
async function findDeployment(
  urls: readonly string[],
  limits: NodeLimits | undefined,
  market: Address,
  caller: Caller,
): Promise<number | undefined> {
  const client = createPublicClient({ transport: interactiveTransport(urls, caller, { limits }) });
  const isThere = async (block: number): Promise<boolean> => {
    const code = await client.getCode({ address: market, blockNumber: BigInt(block) }).catch(() => undefined);
    return code !== undefined && code !== "0x";
  };
  let after = 0;
  let until = Number(await client.getBlockNumber());
  if (!(await isThere(until))) return undefined;
  while (after < until) {
    const middle = Math.floor((after + until) / 2);
    if (await isThere(middle)) until = middle;
    else after = middle + 1;
  }
  return until;
}

function parseOptionalAddress(text: string | undefined, what: string): Address | undefined {
  return text === undefined ? undefined : parseAddress(text, what);
}

/** Reads `circuit=file` values into validated verification keys. */
async function readVerificationKeys(texts: readonly string[]): Promise<Record<string, unknown>> {
  const { proofs } = await loadQueries();
  const keys = texts.map((text): [string, unknown] => {
    const at = text.indexOf("=");
    return [text.slice(0, Math.max(at, 0)).toLowerCase(), readJsonFile(text.slice(at + 1), "verification key")];
  });
  const published = Object.fromEntries(keys);
  proofs.parseVerificationKeys(published);
  return published;
}

/** Reads `circuit=0x…` values into code hashes by circuit. The schema validates the hashes. */
function parseVerifiers(texts: readonly string[]): Record<string, string[]> {
  const verifiers: Record<string, string[]> = {};
  for (const text of texts) {
    const at = text.indexOf("=");
    const circuit = text.slice(0, Math.max(at, 0));
    verifiers[circuit] = [...(verifiers[circuit] ?? []), text.slice(at + 1)];
  }
  return verifiers;
}

function parseOptionalInteger(text: string | undefined, what: string): number | undefined {
  // Chain IDs are often given in hexadecimal.
  return text !== undefined && /^0x/i.test(text) ? Number(text) : parseOptionalNumber(text, what, "");
}

function parseOptionalNumber(text: string | undefined, what: string, unit: string): number | undefined {
  if (text === undefined) return undefined;
  const { value, problem } = readNumber(text, unit);
  if (problem === undefined) return Number(value);
  throw new FatalError("USAGE_NETWORK", `${what} can't be taken as a number: "${text}" ${problem}`);
}

async function fetchChainId(urls: readonly string[], limits: NodeLimits | undefined, caller: Caller): Promise<number> {
  const url = urls.find((each) => !/^https?:/i.test(each));
  if (url !== undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `--rpc "${endpointName(url)}" isn't an RPC endpoint's URL. It starts with http:// or https://.`,
    );
  try {
    return await createPublicClient({
      transport: interactiveTransport(urls, caller, { limits, retries: 0 }),
    }).getChainId();
  } catch (error) {
    caller.signal.throwIfAborted();
    const answers = findEndpointAnswers(error);
    const problem =
      answers === undefined
        ? `${endpointName(urls[0] as string)} does not say which chain it serves.`
        : `No RPC endpoint says which chain it serves. ${answers}`;
    const advice =
      describeAccessDenied(error) ?? "Check the URL and whether the RPC endpoint is running, or add --chain-id.";
    throw new RetryableError("NODE_UNREACHABLE", `${problem} ${advice}`, { cause: error });
  }
}
