import { createLogger } from "@quorate/service";
import { followDirectory } from "../directory/follow.ts";
import { findDirectory } from "../directory/store.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { warnUnlessReady } from "../server/read-health.ts";
import { clearProcess, findProcess, recordProcess } from "../server/running.ts";
import { loadDataProvider } from "./access.ts";
import { moveToNewKeys, watchKeys } from "./follow-keys.ts";
import { buildDataProviderConfig, dataProviderFolder, readDataProviderSettings } from "./settings.ts";

/** Runs the agent until the command is stopped. Between queries, it restarts to move to the market's new keys. */
export async function start(context: Context): Promise<void> {
  const { output } = context;
  readDataProviderSettings(context.home);

  // The default network may change while the agent runs.
  const { name: network } = context.network();
  const reload = (): Context => reloadContext(context, { network });

  while (await run(reload(), reload)) {
    output.step("restarting with the market's new query keys");
    await moveToNewKeys(reload());
  }
  output.step("stopped. Open queries are waiting: start it again before their deadlines");
}

/** Returns whether it stopped for new keys. */
async function run(context: Context, reload: () => Context): Promise<boolean> {
  const { output, signal } = context;
  const { agentKey } = readDataProviderSettings(context.home);
  const { runDomain } = await loadDataProvider();
  const config = buildDataProviderConfig(context);
  const account = await context.account(agentKey);

  // A second agent fails at the lock, and must leave the first one's record alone.
  const folder = dataProviderFolder(context.home);
  if (findProcess(folder) === undefined) recordProcess(folder);

  const stopped = new AbortController();
  const running = AbortSignal.any([signal, stopped.signal]);
  const canMove = watchKeys(() => ({ ...reload(), signal: running }));
  let [isReady, hasNewKeys] = [false, false];
  const onTick = async (): Promise<void> => {
    hasNewKeys ||= isReady && (await canMove());
    if (hasNewKeys) stopped.abort();
  };
  const following = findDirectory(context) && followDirectory({ ...context, signal: running }, onTick);

  await runDomain(config, running, {
    account,
    readConfig: () => buildDataProviderConfig(reload()),
    logger: createLogger({ level: "info", stream: process.stderr }),
    onStandby: () => output.step("standing by: another agent leads, and this one takes over if it stops"),
    onReady: ({ url, healthUrl }) => {
      isReady = true;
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
  return hasNewKeys && !signal.aborted;
}
