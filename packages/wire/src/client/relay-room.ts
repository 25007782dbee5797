import type { RelayState } from "./types.ts";

/** Whether relays take a sender's writes. */
export type RelayRoom = {
  /** Whether at least one answers and has room. */
  readonly ok: boolean;
  readonly detail: string;
  /** One for each quota that is at least 80% full. */
  readonly warnings: readonly string[];
};

const WARNING_RATIO = 0.8;

/** Judges what `RelayClient.status` found for a sender. A relay that doesn't report its usage counts as having room. */
export function judgeRelayRoom(states: readonly RelayState[]): RelayRoom {
  const answering = states.filter(({ info }) => info !== undefined);
  if (answering.length === 0) return { ok: false, detail: "no relay answers, so no work can come", warnings: [] };

  const tight = answering.flatMap(({ url, info }) =>
    Object.entries(info?.usage ?? {})
      .filter(([, ratio]) => ratio >= WARNING_RATIO)
      .map(([quota, ratio]) => ({ url, quota, ratio })),
  );
  const describe = ({ url, quota, ratio }: (typeof tight)[number]): string => {
    const remedy = quota === "disk" ? "make room" : "raise it";
    return `${quota} is ${Math.floor(100 * ratio)}% used at the relay ${new URL(url).host}, whose operator can ${remedy}`;
  };

  const usedUp = tight.filter(({ ratio }) => ratio === 1);
  const open = answering.filter(({ url }) => !usedUp.some((full) => full.url === url));
  if (open.length === 0)
    return { ok: false, detail: `new work is refused: ${usedUp.map(describe).join("; ")}`, warnings: [] };
  return { ok: true, detail: `${answering.length} of ${states.length} relays answer`, warnings: tight.map(describe) };
}
