import { FatalError, getMinQuorum } from "@quorate/core/internal";
import type { TrustedHistory } from "./history.ts";
import type { TrustPolicy } from "./policy.ts";

/** The recommended panel size for a job. */
export type ReplicationPlan = {
  readonly seats: number;
  readonly quorum: number;
  readonly spares: number;
  /** The estimated probability (0 to 1) that the panel, with its spares, accepts a correct answer. */
  readonly chance: number;
  /** Whether even the largest allowed panel misses the target. */
  readonly belowTarget: boolean;
};

/**
 * Plans seats, quorum and spares from track records. A proven panel needs fewer seats, but never fewer than two. The
 * raw on-chain counters aren't used, because anyone can inflate them.
 *
 * Each provider's probability of answering, and of answering correctly, is estimated from its counted jobs with
 * Laplace's rule of succession, so an unknown provider gets one half. The panel is assumed to be the best known
 * providers, topped up with unknown ones.
 *
 * @param history The candidates' track records, from `buildHistory`.
 * @returns The smallest panel that reaches the target, or else the largest allowed one with `belowTarget`.
 * @throws FatalError `TRUST_POLICY_INVALID` if the limits allow no panel.
 */
export function planReplication(history: TrustedHistory, policy: Pick<TrustPolicy, "replication">): ReplicationPlan {
  const { target, mostSeats: maxSeats, mostSpares: maxSpares } = policy.replication;
  const minSeats = Math.max(2, policy.replication.leastSeats);
  if (minSeats > maxSeats) {
    throw new FatalError(
      "TRUST_POLICY_INVALID",
      `replication: from ${minSeats} to ${maxSeats} seats isn't a valid range.`,
    );
  }

  const ranked = [...history.values()]
    .map(({ jobs, aligned, missed }) => ({
      answers: (jobs - missed + 1) / (jobs + 2),
      aligned: (aligned + 1) / (jobs - missed + 2),
    }))
    .sort((a, b) => b.answers * b.aligned - a.answers * a.aligned);
  const unknown = { answers: 0.5, aligned: 0.5 };

  let best: ReplicationPlan | undefined;
  for (let seats = minSeats; seats <= maxSeats; seats++) {
    const quorum = getMinQuorum(seats);
    for (let spares = 0; spares <= Math.min(maxSpares, 16 - seats); spares++) {
      const panel = Array.from({ length: seats + spares }, (_, index) => ranked[index] ?? unknown);
      const chance = getQuorumProbability(panel, seats, quorum);
      const plan = { seats, quorum, spares, chance, belowTarget: chance < target };
      if (!plan.belowTarget) return plan;
      if (best === undefined || chance > best.chance) best = plan;
    }
  }
  return best as ReplicationPlan;
}

/** The probability that at least `quorum` of the first `seats` members to answer are correct. */
function getQuorumProbability(
  panel: readonly { readonly answers: number; readonly aligned: number }[],
  seats: number,
  quorum: number,
): number {
  // The state is how many seats are filled by members that answer, and how many of those are correct.
  let states = new Map<string, number>([["0,0", 1]]);
  for (const { answers, aligned } of panel) {
    const next = new Map<string, number>();
    const add = (filled: number, right: number, chance: number): void => {
      const key = `${filled},${right}`;
      next.set(key, (next.get(key) ?? 0) + chance);
    };

    for (const [key, chance] of states) {
      const [filled, right] = key.split(",").map(Number) as [number, number];
      if (filled === seats) {
        add(filled, right, chance);
        continue;
      }
      add(filled, right, chance * (1 - answers));
      add(filled + 1, right, chance * answers * (1 - aligned));
      add(filled + 1, right + 1, chance * answers * aligned);
    }
    states = next;
  }

  let sum = 0;
  for (const [key, chance] of states) {
    if (Number(key.split(",")[1]) >= quorum) sum += chance;
  }
  return sum;
}
