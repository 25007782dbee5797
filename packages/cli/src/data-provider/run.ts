import { createLogger } from "@quorate/service";
import { findDirectory } from "../directory/store.ts";
import { followDirectory } from "../directory/sync.ts";
import { type Context, reloadContext } from "../framework/context.ts";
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

  // The consent page needs the market's current relays. The default network may change while the agent runs.
  const { name: network } = context.network();
  const reload = (): Context => reloadContext(context, { network });
  const stopped = new AbortController();
  const following = findDirectory(context) && followDirectory({ ...reload(), signal: stopped.signal }, async () => {});

  await runDomain(config, signal, {
    account,
    readConfig: () => buildDataProviderConfig(reload()),
    logger: createLogger({ level: "info", stream: process.stderr }),
    onStandby: () => output.step("standing by: another agent leads, and this one takes over if it stops"),
    onReady: ({ url, healthUrl }) => {
      recordProcess(folder, healthUrl);
      output.result({ ready: true, pid: process.pid, url, healthUrl }, [
        `Answering at ${url}${healthUrl === undefined ? "" : `, health at ${healthUrl}/health`}. Press Ctrl-C to stop.`,
      ]);
      if (healthUrl !== undefined) void warnUnlessReady(context, healthUrl, "queries");
    },
  }).finally(async () => {
    stopped.abort();
    await following;
    clearProcess(folder);
  });
  output.step("stopped. Open queries are waiting: start it again before their deadlines");
}
