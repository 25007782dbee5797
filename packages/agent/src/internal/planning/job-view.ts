import { type JobFacts, roleOfPlace, type StatusView, type Terms } from "@quorate/core/internal";
import type { TransactionDuty } from "../journal/journal-entry.ts";
import type { JobState, ReducerSettings } from "../journal/state.ts";
import { type Duty, getTurnTime } from "../runtime/rotation.ts";
import type { Effect, MarketCall } from "./effect.ts";

/** A job as seen at each horizon. All planning functions read this. */
export type JobView = {
  readonly job: JobState;
  readonly settings: ReducerSettings;
  /** Timestamp of the newest block. */
  readonly now: number;
  readonly facts: JobFacts;
  readonly status: StatusView;
  readonly terms: Terms;
  readonly own: number;
  /** Facts and status with the policy's confirmations. */
  readonly confirmed?: { readonly facts: JobFacts; readonly status: StatusView } | undefined;
  /** Facts and status that are final. */
  readonly final?: { readonly facts: JobFacts; readonly status: StatusView } | undefined;
  /** The facts and status on which revealing and settling are based. */
  readonly revealHorizon?: { readonly facts: JobFacts; readonly status: StatusView } | undefined;
};

/** Maximum attempts per duty and job. More would only waste gas. */
export const MAX_ATTEMPTS = 8;

/** Duties that a provider never leaves to others: they protect its seat, its pay, or the set that it revealed under. */
const selfServeDuties: ReadonlySet<Duty> = new Set(["settlement", "promotion", "reveal-set"]);

/**
 * Whether it's this place's turn to act for everyone.
 *
 * @param places The eligible places.
 * @param since When the duty arose, in Unix seconds.
 */
export function isTurn(
  { settings, job, own, now, terms }: JobView,
  duty: Duty,
  places: readonly number[],
  since: number,
): boolean {
  if (settings.carrying.mode === "never" && !selfServeDuties.has(duty)) return false;
  const shortest = Math.min(terms.commitWindow, terms.revealWindow);
  // In a short window, waiting must leave enough time for the fallback.
  const patienceSeconds = Math.min(settings.carrying.patienceSeconds, Math.max(1, Math.floor(shortest / 16)));
  const turn = getTurnTime({ jobId: job.jobId, duty, places, own, since, patienceSeconds });
  return turn !== undefined && now >= turn;
}

/**
 * Plans a transaction, unless its duty has one that is pending or has just ended.
 *
 * @param validUntil When it becomes useless, in Unix seconds.
 */
export function transact(
  { job, now, settings }: JobView,
  duty: TransactionDuty,
  validUntil: number,
  call: MarketCall,
): Effect[] {
  const last = job.transactions[duty];
  if (last?.state === "pending") return [];
  const attempt = (last?.attempt ?? 0) + 1;
  if (attempt > MAX_ATTEMPTS) return [];
  // The call's effect takes a moment to show up on chain.
  if (last !== undefined && now < last.at + Math.min(settings.carrying.patienceSeconds, (validUntil - last.at) / 8))
    return [];
  return [
    { type: "transact", jobId: job.jobId, key: `${job.jobId}/${duty}/${attempt}`, duty, attempt, validUntil, call },
  ];
}

/**
 * How many seconds a carrier waits for shadows once it has every seat's commitment. The contract doesn't wait for them,
 * so a slightly slower shadow could otherwise never show that it agrees.
 *
 * @param known Commitments by place.
 */
export function getShadowWait({ facts, settings, terms }: JobView, known: Readonly<Record<number, unknown>>): number {
  const isMissing = terms.places.some(
    (_, place) =>
      roleOfPlace(terms, place) === "shadow" &&
      !facts.committed.includes(place) &&
      !facts.declined.includes(place) &&
      known[place] === undefined,
  );
  return isMissing ? Math.min(settings.carrying.patienceSeconds, Math.floor(terms.commitWindow / 8)) : 0;
}

/** Lists the places that haven't declined. */
export function listActivePlaces({ facts }: JobView): readonly number[] {
  return facts.terms.places.map((_, place) => place).filter((place) => !facts.declined.includes(place));
}
