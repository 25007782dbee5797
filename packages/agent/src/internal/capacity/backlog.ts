import type { Reason } from "../planning/judge-panel.ts";
import type { Holding } from "./holdings.ts";
import { countStrangerSlots, forecastWaits, pickNext } from "./schedule.ts";

/** How long a stranger may have a provider's only slot. Requesters' default windows allow for that wait. */
const MAX_TURN_S = 600;

/** Returns a reason if a job would end too late, or make an accepted one late, when all use their whole time limit. */
export function judgeBacklog(
  job: Holding,
  holdings: readonly Holding[],
  slots: number,
  now: number,
): Reason | undefined {
  if (slots === 0) return { code: "WORKERS_BUSY", message: "no worker has the engine and the memory for it" };
  if (slots === 1 && job.isStranger && job.seconds > MAX_TURN_S)
    return { code: "STRANGER_SLOTS", message: `unknown requesters get the only slot for up to ${MAX_TURN_S} s` };

  const running = holdings.filter(({ stage }) => stage === "running");
  const accepted = holdings.filter(({ stage }) => stage === "waiting");

  // Refusing now is free, while a decline would come after the requester has paid for its other offers too.
  const isExpected = ({ stage, requester }: Holding): boolean =>
    job.stage === "offered" && requester === job.requester && (stage === "offered" || stage === "opened");
  const waiting = [...accepted, ...holdings.filter(isExpected)];
  const ahead = [...running, ...(job.isStranger ? waiting : accepted)];
  if (pickNext({ slots, running: ahead, waiting: [job] }) === job) return undefined;

  const waits = forecastWaits({ slots, running, waiting: [...waiting, job] });
  const isShared = job.isStranger && ahead.some((held) => held.isStranger);
  const code = isShared ? "STRANGER_SLOTS" : "WORKERS_BUSY";

  const wait = waits.get(job) ?? 0;
  const available = job.commitWindow / 2;
  if (wait + job.seconds > available) {
    const times = `it may wait ${Math.ceil(wait)} s for other jobs and run ${job.seconds} s`;
    return { code, message: `${times}, but half of the commit window is ${available} s` };
  }

  // Strangers could otherwise keep members out, with jobs that have no time to spare.
  const promised = accepted.filter((held) => job.isStranger || !held.isStranger);
  const before = forecastWaits({ slots, running, waiting });
  const isLate = (held: Holding, forecast: typeof waits): boolean => now + (forecast.get(held) ?? 0) > held.startBy;
  const delayed = promised.find((held) => isLate(held, waits) && !isLate(held, before));
  return delayed && { code, message: `it could make job ${delayed.jobId} late` };
}

/**
 * Returns a reason if one more offer to a stranger would leave no time for another's first job. An opened job isn't
 * declined for that, because it's paid for.
 *
 * @param first A default job of a stranger who holds nothing.
 */
export function judgeKeptSlot(
  job: Holding,
  first: Holding,
  holdings: readonly Holding[],
  slots: number,
  now: number,
): Reason | undefined {
  const isOwn = (held: Holding): boolean => held.requester === job.requester;
  const queued = holdings.filter(
    (held) => held.stage === "running" || held.stage === "waiting" || (isOwn(held) && held.stage !== "idle"),
  );
  if (!job.isStranger || !queued.some(isOwn)) return undefined;

  // A requester chooses the order in which its jobs open, so the longest may have just started.
  const strangers = [...queued.filter((held) => held.isStranger), job].sort((a, b) => b.seconds - a.seconds);
  const worstCase = [
    ...queued.filter((held) => !held.isStranger),
    ...strangers.map(
      (held, rank): Holding => ({ ...held, stage: rank < countStrangerSlots(slots) ? "running" : "waiting" }),
    ),
  ];
  if (judgeBacklog(first, worstCase, slots, now) === undefined) return undefined;

  return { code: "STRANGER_SLOTS", message: "it has other jobs here, and the time that's left is kept for first jobs" };
}
