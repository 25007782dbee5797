import { mkdir } from "node:fs/promises";
import type { RequestListener } from "node:http";
import {
  type Address,
  type Clock,
  checkOptions,
  type Hex,
  type Logger,
  type OptionNames,
  pause,
  silentLogger,
  systemClock,
  unixSeconds,
  untilAborted,
} from "@quorate/core/internal";
import { createRateLimiter, createSourceResolver, listenHttp } from "@quorate/service/internal";
import type { Priority } from "./admission/capacity.ts";
import { openBlocks } from "./blocks.ts";
import { type Collected, openCollector, readDiskRoom } from "./collector.ts";
import { parseRelayConfig, type RelayConfigInput } from "./config.ts";
import { createApp } from "./http/app.ts";
import type { RelayContext } from "./http/context.ts";
import { addLinkRules } from "./links.ts";
import { type MessageStore, openMessages } from "./messages.ts";
import { createRelayMetrics } from "./metrics.ts";
import { openProfiles } from "./profiles.ts";
import { openStorage, type Storage } from "./storage.ts";
import { createStreams, type Streams } from "./streams.ts";
import { createTrust } from "./trust.ts";
import { readUsage } from "./usage.ts";

/** The version reported to clients. */
const VERSION = "0.6.0";

/** How often expired data is removed. */
const COLLECT_EVERY_MS = 60_000;

/** How often to look for other processes' messages whose notification was lost. */
const CATCH_UP_EVERY_MS = 2_000;

/** How long a stop waits for the collector. Its work is safe to interrupt. */
const COLLECTOR_GRACE_MS = 1_000;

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
  /** Returns the accounts that the market has admitted so far, which the relay trusts. It's called for each write. */
  readonly getMembers?: (() => readonly Address[]) | undefined;
  /**
   * Asks the chain whether a block is the paid result of an announcement link. The relay keeps such a link for a year,
   * and any other for 90 days.
   */
  readonly isPaidResult?: ((block: Uint8Array) => Promise<boolean>) | undefined;
  /**
   * Asks the chain whether a profile's provider is a contract account that authorizes the agent who signed it. Without
   * it, the relay lists no contract account.
   */
  readonly confirmAgent?: RelayContext["confirmAgent"] | undefined;
  /** Wraps the relay's handler, to serve further paths on its port. */
  readonly middleware?: ((next: RequestListener) => RequestListener) | undefined;
};

const START_RELAY_OPTIONS: OptionNames<StartRelayOptions> = {
  host: true,
  port: true,
  dataDir: true,
  name: true,
  markets: true,
  trustProxy: true,
  trustedSenders: true,
  removedLinks: true,
  limits: true,
  trustedLimits: true,
  clock: true,
  logger: true,
  getMembers: true,
  isPaidResult: true,
  confirmAgent: true,
  middleware: true,
};

/**
 * Starts a relay: opens or creates its data folder, cleans up after any crash, and listens.
 *
 * @throws FatalError `RELAY_CONFIG_INVALID`, `PORT_IN_USE`, `CANNOT_LISTEN`, or `ALREADY_RUNNING` if another relay uses
 *   the folder.
 */
export async function startRelay(options: StartRelayOptions): Promise<RunningRelay> {
  checkOptions("startRelay", options, START_RELAY_OPTIONS);
  const {
    clock = systemClock,
    logger = silentLogger,
    middleware = (next) => next,
    getMembers = () => [],
    isPaidResult = async () => false,
    confirmAgent = async () => false,
    ...input
  } = options;
  const config = parseRelayConfig(input);
  await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
  const storage = await openStorage(config.dataDir, logger);
  try {
    return await listen(storage, config, { clock, logger, middleware, getMembers, isPaidResult, confirmAgent });
  } catch (error) {
    await storage.close();
    throw error;
  }
}

type Dependencies = {
  readonly [Name in "clock" | "logger" | "middleware" | "getMembers" | "isPaidResult" | "confirmAgent"]-?: NonNullable<
    StartRelayOptions[Name]
  >;
};

async function listen(
  storage: Storage,
  config: RelayContext["config"],
  { clock, logger, middleware, getMembers, isPaidResult, confirmAgent }: Dependencies,
): Promise<RunningRelay> {
  const { db } = storage;
  const strangerShare = config.trustedSenders.length > 0 ? config.limits.strangerShare : 100;
  const limits = { ...config.limits, strangerShare };
  const getDiskRoom = (priority: Priority): number => readDiskRoom(storage.reserve, priority);
  const quotas = { limits, trustedLimits: config.trustedLimits, getDiskRoom };
  const trust = createTrust(db, config.trustedSenders, getMembers, () => unixSeconds(clock));
  const streams = createStreams(limits);
  const [meta] = await db.read(db.query.selectFrom("meta").selectAll());
  const { epoch, secret } = Object.fromEntries(meta.map(({ name, value }) => [name, value])) as Record<
    "epoch" | "secret",
    string
  >;
  const getEpoch = storage.shared?.getEpoch ?? (() => epoch);
  const messages = openMessages(db, {
    quotas,
    trust,
    getEpoch,
    onStored: streams.notify,
    nowS: () => unixSeconds(clock),
  });
  storage.shared?.onTopic((topic) => streams.notify([topic]));
  const profiles = openProfiles(db, limits);
  const { removedLinks } = config;
  const blocks = await addLinkRules(openBlocks(storage, quotas), storage, { removedLinks, isPaidResult, logger });
  const metrics = createRelayMetrics(
    async () => {
      const held = await Promise.all([messages.totals(), blocks.totals(), profiles.total()]).then(
        ([ofMessages, ofBlocks, profileCount]) => ({
          messages: ofMessages.items,
          messageBytes: ofMessages.bytes,
          blocks: ofBlocks.items,
          blockBytes: ofBlocks.bytes,
          profiles: profileCount,
        }),
        // The other metrics matter most during an outage.
        () => ({}),
      );
      return { ...held, streams: streams.size };
    },
    () => readUsage(db, quotas, { isTrusted: false }),
  );
  const { collect, isFull } = await openCollector(
    storage.reserve,
    async (max) => {
      const nowS = unixSeconds(clock);
      return {
        messages: await messages.removeExpired(max),
        blocks: await blocks.removeExpired(nowS, max),
        profiles: await profiles.removeExpired(nowS),
      };
    },
    logger,
  );
  const context: RelayContext = {
    config,
    version: VERSION,
    messages,
    profiles,
    blocks,
    streams,
    metrics,
    clock,
    logger,
    markets: config.markets,
    getSource: createSourceResolver(secret),
    readBytes: createRateLimiter(limits.readBytesPerMinute),
    trust,
    confirmAgent,
    readUsage: (writer) => readUsage(db, quotas, writer),
    isShared: storage.shared !== undefined,
  };

  const app = createApp(context, () => {
    if (streams.closed) return "closing";
    if (storage.shared?.isConnected() === false) return "away";
    return isFull() ? "full" : undefined;
  });
  const { connections, connectionsPerSource } = limits;
  const server = await listenHttp(middleware(app), {
    host: config.host,
    port: config.port,
    connections,
    ...(config.trustProxy === 0 ? { connectionsPerSource } : {}),
    docsPath: "operate/servers.md#run-a-relay",
  });
  const { url } = server;

  let collecting: Promise<unknown> = Promise.resolve();
  const timer = setInterval(() => {
    collecting = collecting.then(collect).catch((error: unknown) => logger.error("collect_failed", { error }));
  }, COLLECT_EVERY_MS);
  timer.unref();
  const stopping = new AbortController();
  if (storage.shared !== undefined) void catchUp(messages, streams, stopping.signal);

  let closing: Promise<void> | undefined;
  async function close(): Promise<void> {
    clearInterval(timer);
    stopping.abort();
    streams.close();
    await server.close();
    await Promise.race([collecting, untilAborted(AbortSignal.timeout(COLLECTOR_GRACE_MS))]);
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

/** Wakes readers whose topics have grown. Notifications are only a shortcut: an outage or a crash can lose them. */
async function catchUp(messages: MessageStore, streams: Streams, signal: AbortSignal): Promise<void> {
  let seen: ReadonlyMap<Hex, number> = new Map();
  while (!signal.aborted) {
    try {
      await pause(CATCH_UP_EVERY_MS, signal);
      const heads = await messages.readHeads(streams.listTopics());
      streams.notify([...heads.keys()].filter((topic) => heads.get(topic) !== seen.get(topic)));
      seen = heads;
    } catch {
      // The storage logs its outages, and the next round covers this one.
    }
  }
}
