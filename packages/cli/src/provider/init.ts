import { existsSync } from "node:fs";
import {
  chainOf,
  getWait,
  isLocalChain,
  resolvePollingProfile,
  viemBlockSource,
  type WaitKind,
} from "@quorate/chain/internal";
import { type Address, FatalError, isQuorateError, type QuorateError } from "@quorate/core/internal";
import { availableIsolations, checkHost, type Isolation } from "@quorate/sandbox/internal/node";
import { loadPolicyFile, parsePolicy } from "@quorate/service/internal";
import { isSafe, requireKeyFile } from "../account/external-accounts.ts";
import { listKeyNames, readKeyAddress } from "../account/key-files.ts";
import { hasServiceKey } from "../account/service-key.ts";
import { chooseToken, type Token } from "../chain/token.ts";
import { findDirectory } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { parsePort } from "../input/ports.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { Network } from "../state/config.ts";
import { loadAgent } from "./agent-config.ts";
import { listFormerAgents } from "./agent-keys.ts";
import { dateCoinRate } from "./coin-rate-age.ts";
import { describeWeakIsolation } from "./isolation-advice.ts";
import { findMemoryProblem, fitToMachine } from "./memory.ts";
import { describeFraming, getFirstPanelPolicy } from "./panel.ts";
import { createSignedProfile, createUnsignedProfile, findProfileFields } from "./profile.ts";
import { hasProvider, type ProviderSettings, policyFile, readProvider, writeProvider } from "./settings.ts";
import { createDefaultTerms, type TypedTerms } from "./tokens.ts";

type InitOptions = TypedTerms & {
  readonly name: string;
  readonly url?: string;
  readonly agentKey?: string;
  readonly healthPort?: string;
  readonly force?: boolean;
};

/** A provider whose files have been written. */
export type CreatedProvider = {
  readonly provider: Address;
  readonly agent: Address;
  readonly isolation: Isolation;
  /** Path of its policy file. */
  readonly policy: string;
};

/** Creates the key, profile and policy. */
export async function init(context: Context, options: InitOptions): Promise<void> {
  const made = await createProvider(context, options);
  const { provider, agent, isolation, policy } = made;
  const rules = await loadPolicyFile(policy, (await loadAgent()).policySchema);
  context.output.result(made, [
    `Provider ${provider}, agent ${agent}. Programs run under ` +
      `${isolation === "bubblewrap" ? "bubblewrap" : "a restricted process"}.`,
    describeFraming(rules, context.network().network, provider, findDirectory(context) !== undefined),
    `Read and adapt the policy: ${policy}`,
    `Next: ${context.next("provider setup")}. It pays in money for bonds, lets the agent sign, and sends it gas money.`,
  ]);
}

/**
 * Writes all of a provider's files. Safe to interrupt and rerun.
 *
 * @throws FatalError `USAGE_PROVIDER_EXISTS`
 */
export async function createProvider(context: Context, options: InitOptions): Promise<CreatedProvider> {
  const { home, output } = context;
  if (hasProvider(home) && options.force !== true) {
    throw new FatalError(
      "USAGE_PROVIDER_EXISTS",
      `There's already a provider in ${home}. Add --force to write its settings again. Keys and policy stay.`,
    );
  }

  const { network } = context.network();
  const { policySchema } = await loadAgent();
  const token = await chooseToken(context, undefined);
  const provider = context.address();

  const known = findUsableSettings(home);
  const own = known?.provider.toLowerCase() === provider.toLowerCase() ? known : undefined;
  const agentKey = options.agentKey ?? known?.agentKey ?? "agent";
  const url = options.url ?? findProfileFields(own?.profile)?.url;
  const health = { host: "127.0.0.1", port: 0, ...known?.health };
  if (options.healthPort !== undefined) health.port = parsePort(output, options.healthPort, "--health-port");

  requireKeyFile(home, agentKey);
  const fields = { name: options.name, url: url || undefined };
  const unsigned = isSafe(home, provider) ? createUnsignedProfile(fields) : undefined;
  // A wrong passphrase fails before anything is written.
  if (unsigned === undefined) await context.messageSigner();

  const file = policyFile(home);
  const first = existsSync(file)
    ? undefined
    : createDefaultPolicy(token, options, network, await getFinalityDepth(context), provider);
  const policy =
    first === undefined
      ? await loadPolicyFile(file, policySchema)
      : fitToMachine(parsePolicy(first, file, policySchema));
  if (first === undefined && (options.price ?? options.maxBond ?? options.coinRate) !== undefined)
    output.warn(`The policy stays as it is. Change price and bonds there: ${file}`);

  if (!listKeyNames(home).includes(agentKey)) {
    if (options.force === true) {
      output.warn(
        "Unless you've revoked it, the previous agent can sign for you until its authorization expires. To revoke it: " +
          "quorate provider agent list, then quorate provider agent revoke ADDRESS",
      );
    }
    await context.createAgentKey(agentKey);
    output.step(`made the agent's key ${agentKey}`);
  }
  const agent = readKeyAddress(home, agentKey);
  if (known !== undefined && hasServiceKey(home, known.agentKey) && !hasServiceKey(home, agentKey))
    output.warn(`Before you restart your service, give it the new key: ${context.next("provider install")}`);

  const profile = unsigned ?? (await createSignedProfile(context, fields, agent, policy));

  const isRotation = known !== undefined && known.agentKey !== agentKey;
  const isolation = isRotation ? known.isolation : await findStrongestIsolation();
  if (isolation !== "bubblewrap") output.warn(await describeWeakIsolation());

  // The limits are written out, so that they're easy to edit.
  if (first !== undefined) {
    const { limits, maxConcurrentJobs } = policy;
    safeWriteFile(file, `${JSON.stringify({ ...JSON.parse(first), limits, maxConcurrentJobs }, null, 2)}\n`);
    for (const [address, { coinRate }] of Object.entries(policy.tokens))
      dateCoinRate(home, address as Address, coinRate);
  }

  // Written last: without this file there is no provider, and the next attempt starts over.
  writeProvider(home, {
    version: 1,
    provider,
    agentKey,
    isolation,
    formerAgents: own && listFormerAgents(home, own, agent),
    health,
    profile,
  });
  const problem = findMemoryProblem(policy);
  if (problem !== undefined) output.warn(`${problem} in ${file}.`);
  return { provider, agent, isolation, policy: file };
}

/** `--force` also replaces settings that can't be read. */
function findUsableSettings(home: string): ProviderSettings | undefined {
  try {
    return hasProvider(home) ? readProvider(home) : undefined;
  } catch (error) {
    if (isQuorateError(error, "CONFIG_INVALID")) return undefined;
    throw error;
  }
}

/** Finds the strongest sandbox isolation that works on this machine, by trying each. */
async function findStrongestIsolation(): Promise<Isolation> {
  let problem: QuorateError | undefined;
  for (const isolation of await availableIsolations()) {
    try {
      await checkHost({ isolation });
      return isolation;
    } catch (error) {
      if (!isQuorateError(error, "ISOLATION_UNAVAILABLE")) throw error;
      problem ??= error;
    }
  }
  throw (
    problem ??
    new FatalError(
      "ISOLATION_UNAVAILABLE",
      "This system can't isolate programs. Run the provider on Linux, ideally with bubblewrap installed.",
    )
  );
}

/** The finality depth in blocks, if the chain's own is unknown. */
const DEFAULT_FINALITY_DEPTH = 12;

/** The number of blocks after which a reorg is practically impossible. It's measured on an unknown chain. */
export async function getFinalityDepth({
  network,
  output,
  signal,
}: Pick<Context, "network" | "output" | "signal">): Promise<number> {
  const { chainId, rpc, rpcLimits: limits } = network().network;
  const sources = rpc.map((url) => viemBlockSource(url, { limits }));
  const chain = chainOf(chainId) ?? (await resolvePollingProfile(chainId, sources, 0, signal)).chain;
  signal.throwIfAborted();
  if (chain === undefined && !isLocalChain(chainId))
    output.warn(
      `No RPC endpoint reported how fast this chain is, so the policy takes ${DEFAULT_FINALITY_DEPTH} blocks and ` +
        `${getWait(chainId, "finality", DEFAULT_FINALITY_DEPTH).seconds} seconds as final. ` +
        "If reorgs can be deeper, raise finality.seconds there.",
    );
  return chain?.depth ?? DEFAULT_FINALITY_DEPTH;
}

/**
 * A default policy that takes any job that its price covers.
 *
 * @param depth - The chain's finality depth, in blocks.
 * @param own - The provider's account.
 */
export function createDefaultPolicy(
  token: Token,
  options: TypedTerms,
  network: Pick<Network, "chainId" | "rpc" | "confirmations" | "maxFeeGwei" | "foundingProviders">,
  depth: number,
  own: Address,
): string {
  const maxFeeGwei = network.maxFeeGwei ?? chainOf(network.chainId)?.maxFeeGwei ?? 200;
  const finalityDepth = Math.max(network.confirmations, depth);
  const getSeconds = (kind: WaitKind, blocks: number): number | undefined =>
    isLocalChain(network.chainId) ? undefined : getWait(network.chainId, kind, blocks).seconds;

  const policy = {
    version: 1,
    tokens: { [token.address]: createDefaultTerms(network.chainId, token, options) },
    requesters: { mode: "any", allow: [], deny: [] },
    panel: getFirstPanelPolicy(network, own),
    confirmations: network.confirmations,
    confirmationSeconds: getSeconds("confirmation", network.confirmations),
    finality: {
      mode: "depth",
      depth: finalityDepth,
      seconds: getSeconds("finality", finalityDepth),
      endpoints: Math.min(2, network.rpc.length),
    },
    gas: { maxFeePerGasWei: BigInt(Math.floor(maxFeeGwei * 1e9)).toString() },
  };

  return `${JSON.stringify(policy, null, 2)}\n`;
}
