import type { BlockHeader, BlockSource } from "@quorate/chain";

/**
 * A source that repeats its newest block for a moment. Every job is followed on its own, and a hundred of them would otherwise ask the
 * node the same question a hundred times.
 *
 * @param source Source of blocks.
 * @param maxAgeMs How long an answer counts, from when it was asked for.
 */
export function shareHead(source: BlockSource, maxAgeMs: number): BlockSource {
  let newest: { readonly askedAt: number; readonly header: BlockHeader } | undefined;
  const latest = async (signal?: AbortSignal): Promise<BlockHeader> => {
    const askedAt = performance.now();
    if (newest !== undefined && askedAt - newest.askedAt < maxAgeMs) return newest.header;
    const header = await source.latest(signal);
    if (askedAt > (newest?.askedAt ?? 0)) newest = { askedAt, header };
    return header;
  };
  // The caller's source may be an instance of a class, whose methods a copy would lose.
  return new Proxy({} as BlockSource, {
    get(_, name) {
      const member: unknown = Reflect.get(source, name);
      return name === "latest" ? latest : typeof member === "function" ? member.bind(source) : member;
    },
  });
}
