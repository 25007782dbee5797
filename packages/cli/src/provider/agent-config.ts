import { join } from "node:path";
import type { Address } from "@quorate/core/internal";
import { findMembers } from "../directory/store.ts";
import type { Context } from "../framework/context.ts";
import { readWorkers } from "../server/workers-file.ts";
import { policyFile, providerFolder, readProvider, readRunning } from "./settings.ts";

/** Imported lazily, because a requester never runs an agent. */
export function loadAgent(): Promise<typeof import("@quorate/agent/internal")> {
  return import("@quorate/agent/internal");
}

/** Where the agent keeps its journal. */
export function dataFolder(home: string): string {
  return join(providerFolder(home), "data");
}

/** Warns if the local journal may be missing what another agent did. */
export async function warnOfOldCopy({ home, output }: Context): Promise<void> {
  const { readLink } = await import("@quorate/cluster/internal");
  if (readLink(dataFolder(home)) !== undefined && readRunning(home) === undefined)
    output.warn(
      "This shows the jobs from when the agent last ran here. For the latest, ask on a machine where it's running.",
    );
}

/** The agent's configuration, from the network and the provider's settings. */
export function agentConfig(
  context: Context,
): Record<string, unknown> & { readonly provider: Address; readonly agentKey: string } {
  const { home } = context;
  const { network } = context.network();
  const { provider, agentKey, isolation, health, profile } = readProvider(home);
  return {
    agentKey,
    chainId: network.chainId,
    market: network.market,
    jobOrders: network.jobOrders,
    previousJobOrders: network.previousJobOrders,
    fromBlock: network.fromBlock,
    provider,
    rpcUrls: network.rpc,
    ...(network.rpcLimits === undefined ? {} : { rpcLimits: network.rpcLimits }),
    relays: network.relays,
    members: findMembers(context),
    dataDir: dataFolder(home),
    isolation,
    workers: readWorkers(home),
    health,
    policy: policyFile(home),
    ...(profile === undefined ? {} : { profile }),
  };
}
