import { FatalError } from "@quorate/core";
import { createLogger, loadKeystore } from "@quorate/service";
import { requireKeyFile } from "../account/external-accounts.ts";
import { keyFile } from "../account/key-files.ts";
import { type Context, getPassphrase } from "../framework/context.ts";
import { warnUnlessReady } from "../server/read-health.ts";
import { agentConfig, loadAgent } from "./agent-config.ts";
import { findPolicyMemoryProblem } from "./memory.ts";
import { clearRunning, readProvider, readRunning, recordRunning } from "./settings.ts";

/** Runs the agent until the command is stopped. */
export async function start(context: Context): Promise<void> {
  const { home, output, signal } = context;
  const { agentKey, ...config } = agentConfig(context);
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
  const account = await loadKeystore(
    keyFile(home, agentKey),
    await getPassphrase(context, `Passphrase of ${agentKey}: `),
  );
  recordRunning(home);
  try {
    const { runAgent } = await loadAgent();
    await runAgent(config, signal, {
      account,
      logger: createLogger({ level: "info", stream: process.stderr }),
      readProfile: () => readProvider(home).profile,
      onStandby: () => {
        recordRunning(home);
        output.step("standing by: another agent leads, and this one takes over if it stops");
      },
      onReady: (_agent, { healthUrl }) => {
        recordRunning(home, healthUrl);
        output.result({ ready: true, pid: process.pid, healthUrl }, [
          `Ready for jobs${healthUrl === undefined ? "" : `, status page at ${healthUrl}`}. Press Ctrl-C to stop.`,
        ]);
        if (healthUrl !== undefined) void warnUnlessReady(context, healthUrl, "jobs");
      },
    });
  } finally {
    clearRunning(home);
  }
  output.step("stopped. Jobs under way are waiting: start it again before their deadlines");
}
