// A press on Pay outlives a reload of its tab, and nothing else.

/** What a tab was doing when it was left. */
export type Handover = { readonly ids?: readonly string[]; readonly wasSending?: boolean; readonly leftAt?: number };

/** A browser may restore a tab much later, and report that as a reload. */
const MAX_RELOAD_MS = 60_000;

/**
 * What a page takes over from the one before it in its tab.
 *
 * @param now Unix ms.
 */
export function takeOver(left: Handover, navigation: string | undefined, now: number): Handover {
  return navigation === "reload" && now - (left.leftAt ?? 0) < MAX_RELOAD_MS ? left : {};
}
