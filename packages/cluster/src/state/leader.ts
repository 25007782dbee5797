// Leader election for single-writer data folders, which agents and data providers use.
import { join } from "node:path";
import { type Logger, pause, untilAborted } from "@quorate/core/internal";
import { databaseName, isRefusal } from "@quorate/postgres/internal/driver";
import {
  checkpointWal,
  type OpenDatabaseOptions,
  openDatabase,
  type StateDatabase,
  startHealthServer,
} from "@quorate/service/internal";
import { type Link, readUsableLink } from "./link.ts";
import { Member } from "./member.ts";
import { type HealthAddress, RoleHealth, type StartHealth } from "./role-health.ts";
import { WorkingCopy } from "./working-copy.ts";

/** The databases of a folder, wherever their data is kept. */
export type StateFolder = {
  /** Whether other processes may take over. */
  readonly isShared: boolean;
  /** Opens a file of the folder, as `openDatabase` does. */
  open(file: string, options?: OpenDatabaseOptions): StateDatabase;
  /** Closes what was opened, and lets another process lead. */
  close(): void;
};

/** Settings of {@link whileLeading}. */
export type LeadingOptions = {
  readonly signal: AbortSignal;
  readonly logger: Logger;
  /** Called whenever this process has caught up with another one that leads. */
  readonly onStandby?: (() => void) | undefined;
  /** If the data is in PostgreSQL, this port answers in every role, and also while a commit waits. */
  readonly health?: HealthAddress | undefined;
};

/** A service that needs the lead. It serves its checks and metrics with `startHealth`. */
export type LeaderWork = (folder: StateFolder, signal: AbortSignal, startHealth: StartHealth) => Promise<void>;

/** Delay between a standby's attempts to become the leader. */
const STANDBY_MS = 500;
/** Delay before reconnecting to the database. */
const RECONNECT_MS = 2_000;

function createStateFolder(path: string, member?: Member): StateFolder {
  const opened: StateDatabase[] = [];
  return {
    isShared: member !== undefined,
    open(file, options) {
      const db =
        member === undefined
          ? openDatabase(join(path, file), options)
          : WorkingCopy.open(join(path, file), () => member.store(file), options);
      opened.push(db);
      return db;
    },
    close() {
      for (const db of opened.splice(0)) db.close();
      member?.session.close();
    },
  };
}

/**
 * Acquires a data folder without waiting, for one-off commands.
 *
 * @throws `ALREADY_RUNNING` when another process leads; `DATABASE_UNREACHABLE`, `DATABASE_POOLED`, `MOVE_UNFINISHED`,
 *   `STATE_MOVED`.
 */
export function openFolder(path: string): StateFolder {
  const link = readUsableLink(path);
  if (link === undefined) return createStateFolder(path);
  const member = new Member(link);
  try {
    if (!member.tryLead())
      throw member.busy("Run the command on the machine that leads, or stop the servers on all machines.");
    return createStateFolder(path, member);
  } catch (error) {
    member.session.close();
    throw error;
  }
}

/**
 * Runs a service on a data folder. If the data is in PostgreSQL, it waits on standby until it becomes the leader, and
 * again whenever it loses leadership. A commit that PostgreSQL doesn't answer within 30% of `failoverSeconds`, or 2
 * seconds if that's more, throws and costs the lead.
 *
 * @param work The service. Its signal also aborts when leadership is lost.
 */
export async function whileLeading(path: string, options: LeadingOptions, work: LeaderWork): Promise<void> {
  const link = readUsableLink(path);
  if (link === undefined) {
    const folder = createStateFolder(path);
    return await work(folder, options.signal, startHealthServer).finally(() => folder.close());
  }
  const health = new RoleHealth(link.id, options.logger);
  try {
    if (options.health !== undefined) await health.open(options.health);
    await takeTurns(path, link, health, options, work);
  } finally {
    await health.close();
  }
}

async function takeTurns(
  path: string,
  link: Link,
  health: RoleHealth,
  { signal, logger, onStandby }: LeadingOptions,
  work: LeaderWork,
): Promise<void> {
  const database = databaseName(link.url);
  while (!signal.aborted) {
    const member = new Member(link, { waiting: health.waiting });
    const folder = createStateFolder(path, member);
    const term = AbortSignal.any([signal, member.session.ended]);
    member.session.ended.addEventListener("abort", () => health.become("disconnected"));
    try {
      await Promise.race([member.session.settled, untilAborted(term)]);
      signal.throwIfAborted();
      if (!member.tryLead()) {
        await standBy(path, member, term, () => {
          logger.info("standing_by", { database });
          health.become("standby");
          onStandby?.();
        });
      }
      logger.info("leading", { database });
      health.become("leader");
      await work(folder, term, health.start);
      term.throwIfAborted();
      return;
    } catch (error) {
      if (signal.aborted) return;
      if (member.session.isOpen || isRefusal(error)) throw error;
      logger.error("database_lost", { database, reason: (error as Error).message });
    } finally {
      folder.close();
    }
    await pause(RECONNECT_MS, signal).catch(() => {});
  }
}

/** Replicates the leader's writes while waiting, so that a takeover needs no catch-up. */
async function standBy(path: string, member: Member, signal: AbortSignal, onReady: () => void): Promise<void> {
  const copies: WorkingCopy[] = [];
  try {
    for (const file of member.files()) {
      const copy = WorkingCopy.open(join(path, file), () => member.store(file));
      // Secrets that the leader deleted must not survive in this copy.
      copy.onUpdate = () => checkpointWal(copy);
      copies.push(copy);
    }
    onReady();
    do {
      for (const copy of copies) copy.catchUp();
      await pause(STANDBY_MS, signal);
    } while (!member.tryLead());
  } finally {
    for (const copy of copies) copy.close();
  }
}
