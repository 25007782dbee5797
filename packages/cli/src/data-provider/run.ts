import { createLogger } from "@quorate/service";
import type { Context } from "../framework/context.ts";
import { warnUnlessReady } from "../server/read-health.ts";
import { clearProcess, findProcess, recordProcess } from "../server/running.ts";
import { loadDataProvider } from "./access.ts";
import { buildDataProviderConfig, dataProviderFolder, readDataProviderSettings } from "./settings.ts";

/** Runs the agent until the command is stopped. */
export async function start(context: Context): Promise<void> {
  const { output, signal } = context;
  const { agentKey } = readDataProviderSettings(context.home);
  const { runDomain } = await loadDataProvider();
  const config = buildDataProviderConfig(context);
  const account = await context.account(agentKey);

  // A second agent fails at the lock, and must leave the first one's record alone.
  const folder = dataProviderFolder(context.home);
  if (findProcess(folder) === undefined) recordProcess(folder);

  await runDomain(config, signal, {
    account,
    readConfig: () => buildDataProviderConfig(context),
    logger: createLogger({ level: "info", stream: process.stderr }),
    onStandby: () => output.step("standing by: another agent leads, and this one takes over if it stops"),
    onReady: ({ url, healthUrl }) => {
      recordProcess(folder, healthUrl);
      output.result({ ready: true, pid: process.pid, url, healthUrl }, [
        `Answering at ${url}${healthUrl === undefined ? "" : `, health at ${healthUrl}/health`}. Press Ctrl-C to stop.`,
      ]);
      if (healthUrl !== undefined) void warnUnlessReady(context, healthUrl, "queries");
    },
  }).finally(() => clearProcess(folder));
  output.step("stopped. Open queries are waiting: start it again before their deadlines");
}
