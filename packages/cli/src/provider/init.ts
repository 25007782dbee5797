import { existsSync } from "node:fs";
import { chainOf } from "@quorate/chain";
import { type Address, FatalError, isQuorateError, type QuorateError } from "@quorate/core";
import { availableIsolations, checkHost, type Isolation } from "@quorate/sandbox/node";
import { loadPolicyFile, parsePolicy } from "@quorate/service";
import type { Network } from "../config.ts";
import type { Context } from "../context.ts";
import { keyAddress, keyNames } from "../key-files.ts";
import { hasProvider, policyFile, writeProvider } from "../provider-files.ts";
import { chooseToken, type Token } from "../token.ts";
import { parseWhole } from "../units.ts";
import { writeWhole } from "../write-whole.ts";
import { loadAgent } from "./agent-config.ts";
import { fitToMachine, memoryProblem } from "./memory.ts";
import { signedProfile } from "./profile.ts";
import { firstTerms } from "./tokens.ts";

type InitOptions = {
  readonly name: string;
  readonly url?: string;
  readonly agentKey: string;
  readonly price?: string;
  readonly maxBond?: string;
  readonly healthPort: string;
  readonly force?: boolean;
};

/** A provider whose files are written. */
export type MadeProvider = {
  readonly provider: Address;
  readonly agent: Address;
  readonly isolation: Isolation;
  /** Path of its policy. */
  readonly policy: string;
};

/** Makes key, profile and policy. */
export async function init(context: Context, options: InitOptions): Promise<void> {
  const made = await makeProvider(context, options);
  const { provider, agent, isolation, policy } = made;
  context.output.result(made, [
    `Provider ${provider}, agent ${agent}. Programs run under ${isolation === "bubblewrap" ? "bubblewrap" : "a restricted process. Install bubblewrap for stronger isolation"}.`,
    `Read and adapt the policy: ${policy}`,
    `Next: ${context.next("provider setup")}. It pays in money for bonds, lets the agent sign, and sends it gas money.`,
  ]);
}

/**
 * Writes all files of a provider. Stopped at any moment, it can be run again.
 *
 * @param context - Of the command.
 * @param options - Of `provider init`.
 * @throws FatalError `USAGE_PROVIDER_EXISTS`
 */
export async function makeProvider(context: Context, options: InitOptions): Promise<MadeProvider> {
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
  const provider = await context.account();
  const file = policyFile(home);
  const first = existsSync(file) ? undefined : firstPolicy(token, options, network);
  const policy =
    first === undefined
      ? await loadPolicyFile(file, policySchema)
      : fitToMachine(parsePolicy(first, file, policySchema));
  if (first === undefined && (options.price ?? options.maxBond) !== undefined)
    output.warn(`The policy stays as it is. Change price and bonds there: ${file}`);
  if (!keyNames(home).includes(options.agentKey)) {
    if (options.force === true) {
      output.warn(
        "The previous agent can sign for you until its authorization expires. To revoke it: quorate provider agent list, then quorate provider agent revoke ADDRESS",
      );
    }
    await context.createKey(options.agentKey);
    output.step(`made the agent's key ${options.agentKey}`);
  }
  const agent = keyAddress(home, options.agentKey);
  const profile = await signedProfile(context, options, agent, policy);
  const isolation = await strongestIsolation();
  // The limits stand in the file, for whoever wants others.
  if (first !== undefined) {
    const { limits, maxConcurrentJobs } = policy;
    writeWhole(file, `${JSON.stringify({ ...JSON.parse(first), limits, maxConcurrentJobs }, null, 2)}\n`);
  }
  // Written last: without it there is no provider, and the next try begins anew.
  writeProvider(home, {
    version: 1,
    provider: provider.address,
    agentKey: options.agentKey,
    isolation,
    health: { host: "127.0.0.1", port: parseWhole(options.healthPort, "--health-port", 0, 65_535) },
    profile,
  });
  const problem = memoryProblem(policy);
  if (problem !== undefined) output.warn(`${problem} in ${file}.`);
  return { provider: provider.address, agent, isolation, policy: file };
}

/** The strongest wall around programs that works here, found out by runs. */
async function strongestIsolation(): Promise<Isolation> {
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

/** A policy that takes whatever the price covers; the guide explains every section. */
function firstPolicy(
  token: Token,
  options: Pick<InitOptions, "price" | "maxBond">,
  network: Pick<Network, "chainId" | "rpc" | "confirmations">,
): string {
  const { depth = 12, maxFeeGwei = 200 } = chainOf(network.chainId) ?? {};
  const policy = {
    version: 1,
    tokens: { [token.address]: firstTerms(token, options) },
    requesters: { mode: "any", allow: [], deny: [] },
    // Whoever is new knows nobody. What a panel of strangers can do to it is bounded by the bonds that it pays in.
    panel: { known: [], unknown: "accept", deny: [], require: [] },
    confirmations: network.confirmations,
    finality: {
      mode: "depth",
      depth: Math.max(network.confirmations, depth),
      endpoints: Math.min(2, network.rpc.length),
    },
    gas: { maxFeePerGasWei: (BigInt(maxFeeGwei) * 10n ** 9n).toString() },
  };
  return `${JSON.stringify(policy, null, 2)}\n`;
}
