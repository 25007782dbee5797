/** A round-robin queue, in which no owner can starve the others. */
export type FairQueue<Key, Item> = {
  readonly size: number;
  has(key: Key): boolean;
  list(): readonly (readonly [Key, Item])[];
  /** Adds an item. A full queue drops the newest item of the owner with the most, which may be this one. */
  add(owner: string, key: Key, item: Item): void;
  /** Takes the oldest item of the owner whose turn it is. */
  next(): readonly [Key, Item] | undefined;
};

/** Creates a {@link FairQueue} that holds at most `max` items. */
export function createFairQueue<Key, Item>(max: number): FairQueue<Key, Item> {
  /** In round-robin order. */
  const owners = new Map<string, Map<Key, Item>>();
  const keys = new Set<Key>();

  const dropOne = (): void => {
    const [largest] = [...owners.values()].sort((a, b) => b.size - a.size);
    const newest = [...(largest ?? []).keys()].at(-1) as Key;
    largest?.delete(newest);
    keys.delete(newest);
  };

  return {
    get size() {
      return keys.size;
    },
    has: (key) => keys.has(key),
    list: () => [...owners.values()].flatMap((items) => [...items]),
    add(owner, key, item) {
      const own = owners.get(owner) ?? new Map<Key, Item>();
      owners.set(owner, own.set(key, item));
      keys.add(key);
      if (keys.size > max) dropOne();
    },
    next() {
      for (const [owner, items] of owners) {
        owners.delete(owner);
        const first = items.entries().next().value;
        if (first === undefined) continue;
        items.delete(first[0]);
        keys.delete(first[0]);
        if (items.size > 0) owners.set(owner, items);
        return first;
      }
      return undefined;
    },
  };
}

/** Two fair queues of that size that take turns, so that any number of strangers get only every other turn. */
export function createSharedQueue<Key, Item>(
  max: number,
  isStranger: (owner: string) => boolean,
): FairQueue<Key, Item> {
  const known = createFairQueue<Key, Item>(max);
  const strangers = createFairQueue<Key, Item>(max);
  let isKnownTurn = false;

  return {
    get size() {
      return known.size + strangers.size;
    },
    has: (key) => known.has(key) || strangers.has(key),
    list: () => [...known.list(), ...strangers.list()],
    add: (owner, key, item) => (isStranger(owner) ? strangers : known).add(owner, key, item),
    next() {
      isKnownTurn = !isKnownTurn;
      return isKnownTurn ? (known.next() ?? strangers.next()) : (strangers.next() ?? known.next());
    },
  };
}
