// Multi-writer data folders. Nothing here uses them, but 0.1.0 exported them.
import { join } from "node:path";
import { type Logger, pause, untilAborted } from "@quorate/core/internal";
import type { OpenDatabaseOptions, StateDatabase } from "@quorate/service/internal";
import { RECONNECT_MS } from "../state/leader.ts";
import { type Link, unfinished } from "../state/link.ts";
import { Member } from "../state/member.ts";
import { WorkingCopy } from "../state/working-copy.ts";

/** A database that other processes write to as well. */
export type SharedDatabase = {
  /** Its transactions see all other processes' commits. They throw `DATABASE_UNREACHABLE` during an outage. */
  readonly db: StateDatabase;
  /** Resolves once queries see all earlier commits, or immediately during an outage. */
  refresh(): Promise<void>;
  /** Sets the listener for other processes' changes. */
  onUpdate(listener: () => void): void;
  isConnected(): boolean;
  close(): Promise<void>;
};

/**
 * Opens a database that several processes share through PostgreSQL. Reconnects automatically.
 *
 * @param folder This process's own folder.
 * @param link From `readLink`.
 * @throws `DATABASE_UNREACHABLE`, `ALREADY_RUNNING`, `MOVE_UNFINISHED`, `STATE_MOVED`.
 * @deprecated All writes take one lock, and block their process. Use `whileLeading`, or tables of your own.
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
    const next = new Member(link, { onNotified: () => void refresh() });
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

  /** Calls in the same event loop turn share one query. */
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
