import { FatalError } from "@quorate/core";
import { createLogger } from "@quorate/service/internal";
import { requireKeyFile } from "../account/external-accounts.ts";
import type { Context } from "../framework/context.ts";
import { warnUnlessReady } from "../server/read-health.ts";
import { agentConfig, loadAgent } from "./agent-config.ts";
import { runWithMarket } from "./follow-market.ts";
import { findPolicyMemoryProblem } from "./memory.ts";
import { clearRunning, readProvider, readRunning, recordRunning } from "./settings.ts";

/** Runs the agent until the command is stopped. */
export async function start(context: Context, options: { readonly isolation?: string } = {}): Promise<void> {
  const { home, output } = context;
  const { agentKey } = agentConfig(context);
  const running = readRunning(home);
  if (running !== undefined) {
    throw new FatalError(
      "ALREADY_RUNNING",
      `An agent is already running in this state folder (process ${running.pid}). Two would vote twice. ` +
        "Stop it: quorate provider stop.",
    );
  }
  const problem = await findPolicyMemoryProblem(home);
  if (problem !== undefined) output.warn(`${problem}.`);
  requireKeyFile(home, agentKey);
  const account = await context.account(agentKey);

  let isAnnounced = false;
  let { health } = readProvider(home);
  const announce = (healthUrl: string | undefined): void => {
    // The status page keeps its address when the agent restarts.
    if (healthUrl !== undefined) health = { ...health, port: Number(new URL(healthUrl).port || 80) };

    const line = `Ready for jobs${healthUrl === undefined ? "" : `, status page at ${healthUrl}`}. Press Ctrl-C to stop.`;
    if (isAnnounced) output.step(line);
    else output.result({ ready: true, pid: process.pid, healthUrl }, [line]);
    isAnnounced = true;
  };

  recordRunning(home);
  try {
    const { runAgent } = await loadAgent();
    await runWithMarket(context, async (current, onReady) => {
      const { agentKey: _, ...config } = { ...agentConfig(current), health, ...options };
      await runAgent(config, current.signal, {
        account,
        logger: createLogger({ level: "info", stream: process.stderr }),
        readProfile: () => readProvider(home).profile,
        onStandby: () => {
          recordRunning(home);
          output.step("standing by: another agent leads, and this one takes over if it stops");
        },
        onReady: (agent, { healthUrl }) => {
          recordRunning(home, healthUrl, agentKey);
          announce(healthUrl);
          onReady(agent);
          if (healthUrl !== undefined) void warnUnlessReady(current, healthUrl, "jobs");
        },
      });
    });
  } finally {
    clearRunning(home);
  }
  output.step("stopped. Jobs under way are waiting: start it again before their deadlines");
}
