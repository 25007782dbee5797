// Folders that several processes write to at once: those of relays.
import { join } from "node:path";
import { type Logger, pause, untilAborted } from "@quorate/core";
import type { OpenDatabaseOptions, StateDatabase } from "@quorate/service";
import { RECONNECT_MS } from "./lead.ts";
import { type Link, unfinished } from "./link.ts";
import { Member } from "./member.ts";
import { WorkingCopy } from "./working-copy.ts";

/** A database that other processes write to as well. */
export type SharedDatabase = {
  /**
   * Its transactions see what all others have committed. They throw `DATABASE_UNREACHABLE` while PostgreSQL is away.
   */
  readonly db: StateDatabase;
  /** Resolves once queries see what others had committed before the call, or at once while PostgreSQL is away. */
  refresh(): Promise<void>;
  /** Sets who is told when rows of others have arrived. */
  onUpdate(listener: () => void): void;
  isConnected(): boolean;
  close(): Promise<void>;
};

/**
 * Opens a database that is kept in PostgreSQL, beside other processes that do the same. Connects again by itself.
 *
 * @param folder This process's own folder.
 * @param link What `readLink` found there.
 * @param options Name of the file, its migrations, and who is told of outages.
 * @throws `DATABASE_UNREACHABLE`, `ALREADY_RUNNING`, `MOVE_UNFINISHED`, `STATE_MOVED`.
 */
export async function shareDatabase(
  folder: string,
  link: Link,
  { file, logger, ...options }: OpenDatabaseOptions & { readonly file: string; readonly logger: Logger },
): Promise<SharedDatabase> {
  if (link.moving !== undefined) throw unfinished(folder, link);
  const closing = new AbortController();
  let refreshing: Promise<void> | undefined;
  let db: WorkingCopy;
  let member = await enter();
  try {
    db = WorkingCopy.open(join(folder, file), () => member.store(file), options);
  } catch (error) {
    member.session.close();
    throw error;
  }

  async function enter(): Promise<Member> {
    const next = new Member(link, () => void refresh());
    try {
      await next.session.settled;
      if (!next.tryShare()) throw next.busy();
      next.session.query(`LISTEN quorate_store_${next.store(file).id}`);
      return next;
    } catch (error) {
      next.session.close();
      throw error;
    }
  }

  /** All who ask in one turn of the event loop share one question. */
  function refresh(): Promise<void> {
    refreshing ??= new Promise((resolve) => setImmediate(resolve)).then(() => {
      refreshing = undefined;
      try {
        if (member.session.isOpen) db.catchUp();
      } catch (error) {
        member.session.abandon(error as Error);
      }
    });
    return refreshing;
  }

  async function stayConnected(signal: AbortSignal): Promise<void> {
    for (;;) {
      await untilAborted(AbortSignal.any([signal, member.session.ended]));
      signal.throwIfAborted();
      logger.error("database_lost", { reason: (member.session.ended.reason as Error).message });
      while (!member.session.isOpen) {
        await pause(RECONNECT_MS, signal);
        member = await enter().catch(() => member);
      }
      await refresh();
      if (member.session.isOpen) logger.info("database_back");
    }
  }

  const staying = stayConnected(closing.signal).catch(() => {});
  return {
    db,
    refresh,
    onUpdate(listener) {
      db.onUpdate = listener;
    },
    isConnected: () => member.session.isOpen,
    async close() {
      closing.abort();
      await staying;
      member.session.close();
      db.close();
    },
  };
}
