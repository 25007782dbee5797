import { pauseUnlessAborted } from "@quorate/core/internal";
import { createLogger } from "@quorate/service/internal";
import { followDirectory } from "../directory/follow.ts";
import { findDirectory } from "../directory/store.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { warnUnlessReady } from "../server/read-health.ts";
import { clearProcess, findProcess, recordProcess } from "../server/running.ts";
import { loadDataProvider } from "./access.ts";
import type { ProverSettings } from "./choose-prover.ts";
import { describeReplacedKeys, hasReplacedKeys, isIdle } from "./new-keys.ts";
import {
  buildDataProviderConfig,
  dataProviderFolder,
  type OfferSettings,
  readDataProviderSettings,
  verifiedKeysFolder,
} from "./settings.ts";
import { verifyProvingKeys } from "./verify-keys.ts";

type Config = ReturnType<typeof buildDataProviderConfig>;

const TICK_MS = 5_000;

/** Runs the agent until the command is stopped. Between queries, it restarts with keys that its operator has set up. */
export async function start(context: Context): Promise<void> {
  const { output } = context;
  readDataProviderSettings(context.home);

  // The default network may change while the agent runs.
  const { name: network } = context.network();
  const reload = (): Context => reloadContext(context, { network });

  let config = buildDataProviderConfig(reload());
  const { askers } = (await loadDataProvider()).parseDomainConfig(config);
  if (askers.mode === "any" && askers.allow.length > 0)
    output.warn('Anyone may ask, because askers.allow only counts with "mode": "listed".');

  while (await run(config, reload)) {
    // A quote that came in meanwhile needs the old keys.
    if (!(await isIdle(reload()))) continue;

    output.step("restarting with the proving keys that you set up");
    config = buildDataProviderConfig(reload());
  }
  output.step("stopped. If queries are open, start it again before their deadlines");
}

/** Returns whether it stopped for new keys. */
async function run(config: Config, reload: () => Context): Promise<boolean> {
  const context = reload();
  const { home, output, signal } = context;
  const { runDomain } = await loadDataProvider();
  const account = await context.account(readDataProviderSettings(home).agentKey);
  await verifyProvingKeys(context, getKeyFolder(config), verifiedKeysFolder(home), context.network().network.relays);

  // A second agent fails at the lock, and must leave the first one's record alone.
  const folder = dataProviderFolder(home);
  if (findProcess(folder) === undefined) recordProcess(folder);

  const stopped = new AbortController();
  const running = AbortSignal.any([signal, stopped.signal]);
  const replacement = watchReplacement(config, () => ({ ...reload(), signal: running }));
  let [isReady, hasNewKeys] = [false, false];

  const tick = async (): Promise<void> => {
    const isChanged = getKeyFolder(buildDataProviderConfig(reload())) !== getKeyFolder(config);
    hasNewKeys = isReady && isChanged && (await isIdle(reload()));
    if (hasNewKeys) stopped.abort();
    else await replacement.update();
  };
  const following =
    findDirectory(context) === undefined
      ? repeat(tick, running)
      : followDirectory({ ...context, signal: running }, tick);

  await runDomain(config, running, {
    account,
    readConfig: () => buildDataProviderConfig(reload()),
    hasReplacedKeys: replacement.isDue,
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

function getKeyFolder({ prover }: Config): string | undefined {
  return (prover as ProverSettings | undefined)?.artifactsDir;
}

/** Tracks whether the market has replaced the running agent's keys. It reads the chain only when they change. */
function watchReplacement({ offers }: Config, reload: () => Context): { update(): Promise<void>; isDue(): boolean } {
  let checked: string | undefined;
  let isDue = false;

  return {
    isDue: () => isDue,
    async update() {
      const context = reload();
      const current = JSON.stringify(context.network().network.verifierAddresses);
      if (current === checked) return;

      isDue = await hasReplacedKeys(context, offers as readonly OfferSettings[]);
      checked = current;
      if (isDue) context.output.warn(describeReplacedKeys(context));
    },
  };
}

/** The agent itself logs broken settings and endpoints. */
async function repeat(tick: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await tick().catch(() => {});
    await pauseUnlessAborted(TICK_MS, signal);
  }
}
