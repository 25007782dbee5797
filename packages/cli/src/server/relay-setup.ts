import { statfsSync } from "node:fs";
import { join, resolve } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { RelayConfig } from "@quorate/relay/internal";
import type { Command } from "commander";
import { findDirectory } from "../directory/store.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parsePort } from "../input/ports.ts";
import { parseInteger } from "../input/units.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { ask, ensureNetwork, type GuidedOptions, withNetworkOptions } from "./guided-setup.ts";
import { readRelaySettings, relaySettingsFile } from "./relay-settings.ts";
import { findClockProblems, requireNoProblem } from "./setup-checks.ts";

type SetupOptions = Pick<GuidedOptions, "rpc" | "market"> & {
  readonly host?: string;
  readonly port?: string;
  readonly data?: string;
  readonly proxies?: string;
};

/** `quorate relay setup`: saves the settings, so that `relay start` needs no options. */
export function setupCommand(command: Command): void {
  withNetworkOptions(command.command("setup"))
    .description("set up a relay, step by step. Run it again to see what's missing")
    .option("--host <address>", "address to listen on (default: 127.0.0.1, or no change)")
    .option("--port <number>", "port to listen on (default: 7400, or no change)")
    .option("--proxies <number>", "proxies in front of it, such as one for TLS (default: 0, or no change)")
    .option("--data <folder>", "folder for its data (default: relay in the state folder)")
    .action(action(setup));
}

async function setup(typed: Context, options: SetupOptions): Promise<void> {
  const { home, output } = typed;
  const context = await ensureNetwork(typed, options, "relay");
  const { name, network } = context.network();
  const known = readRelaySettings(home, undefined);
  const answer = async (typed: string | undefined, kept: unknown, question: string, option: string, usual: string) =>
    typed ?? String(kept ?? (await ask(context, question, option, usual)));
  const port = parsePort(
    output,
    await answer(options.port, known.port, "Port to listen on", "--port", "7400"),
    "--port",
  );
  const proxies = "Proxies in front of it, such as one for TLS";
  const settings = {
    ...known,
    ...omitUndefined({ host: options.host, dataDir: options.data && resolve(options.data) }),
    port,
    trustProxy: parseInteger(
      await answer(options.proxies, known.trustProxy, proxies, "--proxies", "0"),
      "--proxies",
      0,
      8,
    ),
  };
  const { parseRelayConfig } = await import("@quorate/relay/internal");
  const markets = [{ chainId: network.chainId, market: network.market }];
  const config = parseRelayConfig({ markets, dataDir: join(home, "relay"), ...settings });
  const url = await tryRelay(config);
  const file = relaySettingsFile(home);
  safeWriteFile(file, `${JSON.stringify(settings, null, 2)}\n`);
  const { bavail, bsize } = statfsSync(config.dataDir);
  const hasTrusted = config.trustedSenders.length > 0 || findDirectory(context) !== undefined;
  const { blockBytes, messageBytes } = hasTrusted ? config.trustedLimits : config.limits;
  const setting = hasTrusted ? "trustedLimits.blockBytes (keep it above limits.blockBytes)" : "limits.blockBytes";
  const [free, max] = [bavail * bsize, blockBytes + messageBytes + 2 * config.limits.linkBytes];
  const size = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;
  if (free < max)
    output.warn(
      `The relay may keep ${size(max)}, and its disk has ${size(free)} free. ` +
        `Make room, or lower ${setting} in ${file}.`,
    );
  requireNoProblem("Your relay can't take messages yet", await findClockProblems(context));
  output.result({ settings: file, url, running: url === undefined }, [
    `Your relay can take messages for the network ${name}${url === undefined ? "" : ` at ${url}`}. ` +
      "It needs no key and no money.",
    `Its settings: ${file}`,
    url === undefined
      ? "It's running. Changes apply from its next start."
      : `Next: ${typed.next("relay start")}, or ${typed.next("relay install")} to keep it running`,
  ]);
}

/** Starts the relay briefly to check its folder and port. Returns its URL, or undefined if it's already running. */
async function tryRelay(config: RelayConfig): Promise<string | undefined> {
  const { startRelay } = await import("@quorate/relay");
  try {
    const relay = await startRelay(config);
    await relay.close();
    return relay.url;
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
}
