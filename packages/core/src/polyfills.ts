/** Adds what iOS 16 or Chrome 111 lacks. Call it once in each page or worker, before anything else. */
export function installPolyfills(): void {
  URL.canParse ??= canParse;
  AbortSignal.any ??= combineSignals;
  Map.groupBy ??= groupBy;
  Array.fromAsync ??= collect;
}

function groupBy<Key, Item>(items: Iterable<Item>, getKey: (item: Item, index: number) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const [index, item] of [...items].entries()) {
    const key = getKey(item, index);
    groups.get(key)?.push(item) ?? groups.set(key, [item]);
  }
  return groups;
}

async function collect<Item, Result = Item>(
  items: AsyncIterable<Item> | Iterable<Item> | ArrayLike<Item>,
  map?: (item: Awaited<Item>, index: number) => Result,
): Promise<unknown[]> {
  const results: unknown[] = [];
  const isStream = Symbol.asyncIterator in Object(items);
  for await (const item of isStream ? (items as AsyncIterable<Item>) : Array.from(items as Iterable<Item>))
    results.push(map ? await map(item, results.length) : item);
  return results;
}

function canParse(url: string | URL, base?: string | URL): boolean {
  try {
    new URL(url, base);
    return true;
  } catch {
    return false;
  }
}

function combineSignals(signals: Iterable<AbortSignal>): AbortSignal {
  const combined = new AbortController();

  for (const source of signals) {
    const abort = (): void => combined.abort(source.reason);
    if (source.aborted) abort();
    else source.addEventListener("abort", abort, { signal: combined.signal });
  }
  return combined.signal;
}
