import { join, resolve } from "node:path";
import { untilAborted } from "@quorate/core/internal";
import { createLogger } from "@quorate/service/internal";
import type { Command } from "commander";
import { hasJoined, readMembership } from "../directory/store.ts";
import { action, lazyAction } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parsePort } from "../input/ports.ts";
import { type InstallOptions, install, installCommand } from "../server/install-service.ts";
import { readRelaySettings } from "../server/relay-settings.ts";
import { setupCommand } from "../server/relay-setup.ts";

type RelayOptions = {
  readonly host?: string;
  readonly port?: string;
  readonly data?: string;
  readonly config?: string;
};

/** `quorate relay`: a mailbox and block store that anyone can run. */
export function relayCommand(command: Command): void {
  setupCommand(command);
  withSettings(command.command("start"))
    .description("run a relay for your market until Ctrl-C")
    .action(
      action((context, options: RelayOptions) =>
        runRelay(context, options, (url) => context.output.result({ url }, [`Relay at ${url}. Press Ctrl-C to stop.`])),
      ),
    );
  withSettings(installCommand(command)).action(
    action((context, options: RelayOptions & InstallOptions) => {
      const { host, port, data, config } = options;
      const folder = resolve(
        data ?? (readRelaySettings(context.home, config).dataDir as string | undefined) ?? join(context.home, "relay"),
      );
      const settings = omitUndefined({ host, port, data: folder, config: config && resolve(config) });
      const words = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
      return install(context, { name: "relay", options: words, folder }, options);
    }),
  );
  command
    .command("remove-link <link>")
    .description("stop serving an announcement link and its results, from the relay's next start")
    .action(lazyAction(async () => (await import("../server/remove-link.ts")).removeLink));
}

/** Runs a relay until the command is stopped. After `launch` or `serve`, it also has the web app and the market's files. */
export async function runRelay(
  context: Context,
  options: RelayOptions,
  onReady: (url: string) => unknown,
): Promise<void> {
  const { home, signal } = context;
  // Imported lazily, because other commands need no HTTP server.
  const { parseRelayConfig, startRelay } = await import("@quorate/relay/internal");
  const settings = readRelaySettings(home, options.config);
  const hasSite = hasJoined(home) && readMembership(context).server !== undefined;
  if (settings.markets === undefined) {
    const { network } = context.network();
    settings.markets = [{ chainId: network.chainId, market: network.market }];
  }
  settings.dataDir = resolve(options.data ?? (settings.dataDir as string | undefined) ?? join(home, "relay"));
  if (options.host !== undefined) settings.host = options.host;
  if (options.port !== undefined) settings.port = parsePort(context.output, options.port, "--port");
  const logger = createLogger({ level: "info", stream: process.stderr });
  const config = parseRelayConfig(settings);
  const site = hasSite ? await (await import("../launch/site.ts")).createSite(context, config.trustProxy) : undefined;
  const market = hasJoined(home) ? (await import("../directory/members.ts")).watchMembers(context) : undefined;

  const relay = await startRelay({
    ...config,
    logger,
    middleware: site?.middleware,
    getMembers: market?.getMembers,
    ...(await import("../server/chain-checks.ts")).createChainChecks(context, config.markets),
  });
  try {
    await onReady(relay.url);
    await market?.follow(site?.refresh);
    if (!signal.aborted) await untilAborted(signal);
  } finally {
    await relay.close();
  }
}

function withSettings(command: Command): Command {
  return command
    .option("--host <address>", "address to listen on")
    .option("--port <number>", "port, or 0 for any free one")
    .option("--data <folder>", "folder for its data (default: relay in the state folder)")
    .option("--config <file>", "settings as JSON (default: from relay setup). Options override them");
}
