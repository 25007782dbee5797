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

/** The version reported to clients. */
const VERSION = "0.2.0";

/** How often expired data is removed. */
const COLLECT_EVERY_MS = 60_000;

/** A running relay. */
export type RunningRelay = {
  /** The base URL, with the actual port. */
  readonly url: string;
  /** Responds to waiting readers, ends all connections and closes the database. Idempotent. */
  close(): Promise<void>;
  /** Removes expired data now. This also runs automatically every minute. */
  collect(): Promise<Collected>;
};

/** Settings and dependencies of {@link startRelay}. */
export type StartRelayOptions = RelayConfigInput & {
  readonly clock?: Clock | undefined;
  readonly logger?: Logger | undefined;
  /** Wraps the relay's handler, to serve further paths on its port. */
  readonly middleware?: ((next: RequestListener) => RequestListener) | undefined;
};

/**
 * Starts a relay: opens or creates its data folder, cleans up after any crash, and listens.
 *
 * @throws FatalError `RELAY_CONFIG_INVALID`, `PORT_IN_USE`, `CANNOT_LISTEN`, or `ALREADY_RUNNING` if another relay uses
 *   the folder.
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

/** The key for address pseudonyms. It's generated once and stored with the data. */
function readSecret(db: DatabaseSync): string {
  db.prepare("INSERT INTO meta (name, value) VALUES ('secret', ?) ON CONFLICT DO NOTHING").run(
    randomBytes(32).toString("hex"),
  );
  return (db.prepare("SELECT value FROM meta WHERE name = 'secret'").get() as { value: string }).value;
}

/**
 * Runs a relay until the signal aborts.
 *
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
