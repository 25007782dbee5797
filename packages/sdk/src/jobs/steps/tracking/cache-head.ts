import type { BlockHeader, BlockSource } from "@quorate/chain/internal";

/**
 * Caches a source's latest block briefly. A requester may run several followers, which would otherwise each send the
 * same request.
 *
 * @param maxAgeMs Measured from when the block was requested.
 */
export function cacheHead(source: BlockSource, maxAgeMs: number): BlockSource {
  let newest: { readonly askedAt: number; readonly header: BlockHeader } | undefined;
  const latest = async (signal?: AbortSignal): Promise<BlockHeader> => {
    const askedAt = performance.now();
    if (newest !== undefined && askedAt - newest.askedAt < maxAgeMs) return newest.header;
    const header = await source.latest(signal);
    if (askedAt > (newest?.askedAt ?? 0)) newest = { askedAt, header };
    return header;
  };

  // The source may be a class instance, and spreading it would lose its methods.
  return new Proxy({} as BlockSource, {
    get(_, name) {
      if (name === "latest") return latest;
      const member: unknown = Reflect.get(source, name);
      return typeof member === "function" ? member.bind(source) : member;
    },
  });
}
