import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import type { RequestListener } from "node:http";
import type { DatabaseSync } from "node:sqlite";
import { type Clock, type Logger, silentLogger, systemClock, unixSeconds, untilAborted } from "@quorate/core";
import { createRateLimiter, createSourceResolver, listenHttp } from "@quorate/service";
import { openBlocks } from "./blocks.ts";
import { type Collected, openCollector } from "./collector.ts";
import { parseRelayConfig, type RelayConfigInput } from "./config.ts";
import { createApp } from "./http/app.ts";
import type { RelayContext } from "./http/context.ts";
import { openMessages } from "./messages.ts";
import { createRelayMetrics } from "./metrics.ts";
import { openProfiles } from "./profiles.ts";
import { getReservePath, openStorage, type Storage } from "./storage.ts";
import { createStreams } from "./streams.ts";

/** Version that a relay tells its clients. */
const VERSION = "0.2.0";

/** Pause between collections of what has expired, milliseconds. */
const COLLECT_EVERY_MS = 60_000;

/** A relay that runs. */
export type RunningRelay = {
  /** Base URL with the port that was taken. */
  readonly url: string;
  /** Answers what waits, ends every connection and closes the database. Safe to call twice. */
  close(): Promise<void>;
  /** Removes what has expired; the relay does so by itself every minute. */
  collect(): Promise<Collected>;
};

/** Settings and ports of {@link startRelay}. */
export type StartRelayOptions = RelayConfigInput & {
  readonly clock?: Clock | undefined;
  readonly logger?: Logger | undefined;
  /** Wraps the relay's handler, to serve further paths on its port. */
  readonly middleware?: ((next: RequestListener) => RequestListener) | undefined;
};

/**
 * Starts a relay: opens or makes its folder, clears what a kill left behind, and listens.
 *
 * @param options Settings as in {@link RelayConfigInput}, clock and logger.
 * @throws FatalError `RELAY_CONFIG_INVALID`; `PORT_IN_USE` or `CANNOT_LISTEN`; `ALREADY_RUNNING` when another relay
 *   uses the folder
 */
export async function startRelay(options: StartRelayOptions): Promise<RunningRelay> {
  const { clock = systemClock, logger = silentLogger, middleware = (next) => next, ...input } = options;
  const config = parseRelayConfig(input);
  await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
  const storage = await openStorage(config.dataDir, logger);
  try {
    return await listen(storage, config, clock, logger, middleware);
  } catch (error) {
    await storage.close();
    throw error;
  }
}

async function listen(
  storage: Storage,
  config: RelayContext["config"],
  clock: Clock,
  logger: Logger,
  middleware: (next: RequestListener) => RequestListener,
): Promise<RunningRelay> {
  const { db } = storage;
  const strangerShare = config.trustedSenders.length > 0 ? config.limits.strangerShare : 100;
  const limits = { ...config.limits, strangerShare };
  const streams = createStreams(limits);
  const messages = openMessages(
    db,
    limits,
    (topics) => streams.notify(topics),
    () => unixSeconds(clock),
  );
  storage.onUpdate(messages.announce);
  const profiles = openProfiles(db, limits);
  const blocks = openBlocks(storage, limits);
  const metrics = createRelayMetrics(() => {
    const [ofMessages, ofBlocks] = [messages.totals(), blocks.totals()];
    return {
      messages: ofMessages.items,
      messageBytes: ofMessages.bytes,
      blocks: ofBlocks.items,
      blockBytes: ofBlocks.bytes,
      profiles: profiles.total(),
      streams: streams.size,
    };
  });
  const { collect, isFull } = await openCollector(
    getReservePath(config.dataDir),
    async (max) => {
      const nowS = unixSeconds(clock);
      return {
        messages: messages.removeExpired(nowS, max),
        blocks: await blocks.removeExpired(nowS, max),
        profiles: profiles.removeExpired(nowS),
      };
    },
    logger,
  );
  const trusted = new Set(config.trustedSenders.map((account) => account.toLowerCase()));
  const context: RelayContext = {
    config,
    version: VERSION,
    messages,
    profiles,
    blocks,
    refresh: storage.refresh,
    streams,
    metrics,
    clock,
    logger,
    markets: config.markets,
    getSource: createSourceResolver(readSecret(db)),
    readBytes: createRateLimiter(limits.readBytesPerMinute),
    isTrusted: (account) => trusted.has(account.toLowerCase()),
  };

  const app = createApp(context, () => {
    if (streams.closed) return "closing";
    if (!storage.isConnected()) return "away";
    return isFull() ? "full" : undefined;
  });
  const { connections, connectionsPerSource } = limits;
  const server = await listenHttp(middleware(app), {
    host: config.host,
    port: config.port,
    connections,
    ...(config.trustProxy === 0 ? { connectionsPerSource } : {}),
    docsPath: "operate/relay.md",
  });
  const { url } = server;

  let collecting: Promise<unknown> = Promise.resolve();
  const timer = setInterval(() => {
    collecting = collecting.then(collect).catch((error: unknown) => logger.error("collect_failed", { error }));
  }, COLLECT_EVERY_MS);
  timer.unref();

  let closing: Promise<void> | undefined;
  async function close(): Promise<void> {
    clearInterval(timer);
    streams.close();
    await server.close();
    await collecting;
    await storage.close();
    logger.info("relay_closed", { url });
  }
  logger.info("relay_listening", { url, markets: config.markets.length, dataDir: config.dataDir });
  return {
    url,
    collect,
    close: () => {
      closing ??= close();
      return closing;
    },
  };
}

/** Key of the pseudonyms of addresses; made once, kept with the data. */
function readSecret(db: DatabaseSync): string {
  db.prepare("INSERT INTO meta (name, value) VALUES ('secret', ?) ON CONFLICT DO NOTHING").run(
    randomBytes(32).toString("hex"),
  );
  return (db.prepare("SELECT value FROM meta WHERE name = 'secret'").get() as { value: string }).value;
}

/**
 * Runs a relay until the signal aborts.
 *
 * @param options As {@link startRelay}.
 * @param signal Ends the relay.
 * @param onListening Called with the URL once requests are accepted.
 */
export async function runRelay(
  options: StartRelayOptions,
  signal: AbortSignal,
  onListening?: (url: string) => void,
): Promise<void> {
  const relay = await startRelay(options);
  onListening?.(relay.url);
  if (!signal.aborted) {
    await untilAborted(signal);
  }
  await relay.close();
}
