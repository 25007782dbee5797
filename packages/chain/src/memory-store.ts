import type { FollowerSnapshot, FollowerStore, SnapshotUpdate } from "./types.ts";

/**
 * Applies an update to a snapshot, for stores that keep it as one value.
 *
 * @param snapshot Undefined before the first delivery.
 */
export function applyUpdate(snapshot: FollowerSnapshot | undefined, update: SnapshotUpdate): FollowerSnapshot {
  const identity = update.identity ?? snapshot;
  if (identity === undefined) throw new TypeError("the first update of a follower names the chain");
  const { truncateAbove, pruneBelow } = update;
  const kept = (snapshot?.tail ?? []).filter(
    (header) => header.number >= pruneBelow && (truncateAbove === undefined || header.number <= truncateAbove),
  );
  return {
    chainId: identity.chainId,
    genesisHash: identity.genesisHash,
    fromBlock: identity.fromBlock,
    tail: [...kept, ...update.append.filter((header) => header.number >= pruneBelow)],
  };
}

/** Creates an in-memory follower store, for short-lived clients and tests. */
export function memoryStore(initial?: FollowerSnapshot): FollowerStore<undefined> {
  let snapshot = initial;
  return {
    load: async () => snapshot,
    async commit(update, deliver) {
      await deliver(undefined);
      snapshot = applyUpdate(snapshot, update);
    },
  };
}
