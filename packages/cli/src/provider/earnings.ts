import { loadPolicyFile } from "@quorate/service/internal";
import { readKeyAddress } from "../account/key-files.ts";
import type { Context } from "../framework/context.ts";
import { showEarnings } from "../server/earnings-table.ts";
import { findGasToken } from "../server/net-earnings.ts";
import { dataFolder, loadAgent, warnOfOldCopy } from "./agent-config.ts";
import { listAgentKeys } from "./agent-keys.ts";
import { policyFile, readProvider } from "./settings.ts";

/** `provider earnings`: income and costs by week, under all of this folder's agent keys. */
export async function earnings(context: Context, { csv }: { readonly csv?: string }): Promise<void> {
  const { home } = context;
  const { policySchema, readEarnings } = await loadAgent();
  const { provider, agentKey } = readProvider(home);
  await warnOfOldCopy(context);
  const weeks = readEarnings(dataFolder(home), { provider, agent: readKeyAddress(home, agentKey) });

  const hasFees = weeks.some(({ tokens }) => tokens.some(({ settlementFees }) => settlementFees > 0n));
  const advice = [
    "Settlement fees are income, and go to the balance of the key that settled. To collect any that are left, stop the agent and run:",
    ...(await listAgentKeys(home)).map((key) => `  quorate account withdraw all --account ${key} --to ${provider}`),
  ];

  const unknown = weeks.flatMap(({ tokens }) => tokens).reduce((sum, { unknownJobs = 0 }) => sum + unknownJobs, 0);
  if (unknown > 0)
    context.output.warn(
      `These figures leave out ${unknown} ${unknown === 1 ? "job" : "jobs"} whose events were pruned while the agent was away. ` +
        "What you were paid or lost there is unknown, but your balance in the market includes it.",
    );

  const policy = await loadPolicyFile(policyFile(home), policySchema);
  await showEarnings(context, weeks, {
    role: "provider",
    gasToken: findGasToken(Object.entries(policy.tokens).map(([token, { coinRate }]) => [token, coinRate])),
    headings: ["jobs", "paid", "settlement fees", "bonds lost", "bonds on hold"],
    getCells: ({ jobs, paid, settlementFees, lost, onHold }) => [jobs, paid, settlementFees, lost, onHold],
    notes: hasFees ? advice : [],
    csv,
  });
}
