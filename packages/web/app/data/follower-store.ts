import { applyUpdate, type Batch, type FollowerSnapshot, type FollowerStore } from "@quorate/chain/internal";
import { storageUnavailable } from "@quorate/sdk/internal";
import type { IDBPTransaction } from "idb";
import { notify, openDatabase, type QuorateSchema } from "./db.ts";
import { gapsSetting } from "./gaps.ts";
import type { StoredLog } from "./log.ts";

/** Handle of the transaction in which logs and cursor move together. */
export type IndexTransaction = IDBPTransaction<QuorateSchema, ("logs" | "cursors")[], "readwrite">;

/**
 * Cursor of a follower in IndexedDB: logs and cursor become durable together or not at all.
 *
 * @param onOvertaken - Called when a commit is refused, because another tab has moved the cursor since it was loaded.
 */
export function followerStore(network: string, onOvertaken?: () => void): FollowerStore<IndexTransaction> {
  let known: FollowerSnapshot | undefined;

  return {
    async load() {
      known = dropRepeats(await (await openDatabase()).get("cursors", network));
      return known;
    },
    async commit(update, deliver) {
      const database = await openDatabase();
      const transaction = database.transaction(["logs", "cursors"], "readwrite");
      try {
        const snapshot = await transaction.objectStore("cursors").get(network);
        if (snapshot?.tail.at(-1)?.hash !== known?.tail.at(-1)?.hash) {
          onOvertaken?.();
          throw new TypeError("Another tab has moved the cursor.");
        }

        // Nothing but requests of this transaction may be awaited in it: IndexedDB would end it.
        await deliver(transaction);
        const next = applyUpdate(known, update);
        await transaction.objectStore("cursors").put(next, network);
        await transaction.done;
        known = next;
      } catch (cause) {
        // The handler's own error: nothing of the batch is kept.
        await abort(transaction);
        throw cause instanceof DOMException ? storageUnavailable(cause) : cause;
      }
    },
  };
}

/** A stored tail may have blocks twice, from a tab that went on following after it was replaced. */
function dropRepeats(snapshot: FollowerSnapshot | undefined): FollowerSnapshot | undefined {
  if (snapshot === undefined) return undefined;

  const tail: FollowerSnapshot["tail"][number][] = [];
  for (const header of snapshot.tail) {
    while ((tail.at(-1)?.number ?? -1) >= header.number) tail.pop();
    tail.push(header);
  }
  return { ...snapshot, tail };
}

async function abort(transaction: Pick<IndexTransaction, "abort" | "done">): Promise<void> {
  try {
    transaction.abort();
    await transaction.done;
  } catch {
    // It had ended by itself, or says that it was aborted.
  }
}

/** Writes a batch's logs into the index. */
export async function writeBatch(network: string, batch: Batch, transaction: IndexTransaction): Promise<void> {
  const logs = transaction.objectStore("logs");
  if (batch.rollback !== undefined) await logs.delete(rangeAbove(network, batch.rollback.toBlock));
  await Promise.all(
    batch.blocks.flatMap((block) =>
      block.logs.map((log) => logs.put({ ...log, timestamp: block.timestamp }, [network, block.number, log.logIndex])),
    ),
  );
}

/**
 * Logs of the index above a block, in the order of the chain.
 *
 * @param block - -1 reads all logs.
 */
export async function logsAbove(network: string, block: number): Promise<readonly StoredLog[]> {
  return await (await openDatabase()).getAll("logs", rangeAbove(network, block));
}

/** The source of history that was imported instead of read from the chain. */
export type HistoryOrigin = {
  readonly host: string;
  /** Its last block. */
  readonly through: number;
  /** Ranges of blocks in which it was compared with the chain. */
  readonly places: number;
};

/** Name of the setting that holds a network's {@link HistoryOrigin}. */
export const historySetting = (network: string): string => `history/${network}`;

/**
 * Atomically stores imported history, with the cursor from which the follower continues.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function adoptHistory(
  network: string,
  history: {
    readonly snapshot: FollowerSnapshot;
    readonly logs: readonly StoredLog[];
    readonly origin: HistoryOrigin;
  },
): Promise<void> {
  const transaction = (await openDatabase()).transaction(["logs", "cursors", "settings"], "readwrite");
  try {
    const logs = transaction.objectStore("logs");
    // Asynchronous each, so that one that is refused at once leaves none of the others without a reader of its error.
    await Promise.all(history.logs.map(async (log) => logs.put(log, [network, log.blockNumber, log.logIndex])));
    await transaction.objectStore("cursors").put(history.snapshot, network);
    await transaction.objectStore("settings").put(history.origin, historySetting(network));
    await transaction.done;
  } catch (cause) {
    await abort(transaction);
    throw storageUnavailable(cause);
  }
  notify("settings", historySetting(network));
}

/** Deletes a chain's indexed logs, but no keys. */
export async function forgetIndex(network: string): Promise<void> {
  const transaction = (await openDatabase()).transaction(["logs", "cursors", "settings"], "readwrite");
  await transaction.objectStore("logs").delete(rangeAbove(network, -1));
  await transaction.objectStore("cursors").delete(network);
  await transaction.objectStore("settings").delete(historySetting(network));
  await transaction.objectStore("settings").delete(gapsSetting(network));
  await transaction.done;
  notify("settings", historySetting(network));
}

function rangeAbove(network: string, block: number): IDBKeyRange {
  return IDBKeyRange.bound([network, block + 1, 0], [network, Number.MAX_SAFE_INTEGER, 0]);
}
