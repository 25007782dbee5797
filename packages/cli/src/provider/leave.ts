import { loadPolicyFile } from "@quorate/service/internal";
import { readKeyAddress } from "../account/key-files.ts";
import type { Context } from "../framework/context.ts";
import { type LeaveOptions, type LeavingServer, leave } from "../server/leave.ts";
import { readAllTokens } from "../server/return-funds.ts";
import { dataFolder, loadAgent } from "./agent-config.ts";
import { listAgentKeys } from "./agent-keys.ts";
import { policyFile, providerFolder, readProvider } from "./settings.ts";

/** `provider leave` */
export async function leaveJobMarket(context: Context, options: LeaveOptions): Promise<void> {
  const { home } = context;
  const { provider, formerAgents = [] } = readProvider(home);
  const { policySchema, readAgentAddresses, readOpenWork } = await loadAgent();
  const policy = await loadPolicyFile(policyFile(home), policySchema);
  const reader = await context.reader();
  const agentKeys = await listAgentKeys(home);

  const server: LeavingServer = {
    role: "provider",
    provider,
    reader,
    tokens: await readAllTokens(context, Object.keys(policy.tokens)),
    agentKeys,
    agents: [
      ...agentKeys.map((key) => readKeyAddress(home, key)),
      ...formerAgents,
      ...readAgentAddresses(dataFolder(home)),
    ],
    folder: providerFolder(home),
    dataDir: dataFolder(home),
    listWork: async () => readOpenWork(dataFolder(home), Number((await reader.public.getBlock()).timestamp), provider),
  };
  await leave(context, server, options);
}
