// Requests are free and can last for weeks, so an unpaid offer gives way to those whom it keeps waiting.
import type { Address } from "@quorate/core/internal";
import type { Reason } from "../planning/judge-panel.ts";
import type { Holding } from "./holdings.ts";
import { isKnownRequester, type RequesterLists } from "./requesters.ts";
import { type Capacity, isSmallFirstJob, judgeShares, type Resource, SHARE_CODES, sumHeld } from "./shares.ts";

/** A request that was refused for now, with what it would tie up. */
export type Waiter = { readonly job: Holding; readonly reasons: readonly Reason[] };

/** The refusals that offers to allow-listed requesters can cause, since those reserve funds against everyone. */
const RESERVE_CODES: ReadonlyMap<string, Resource> = new Map([
  ["BOND_NOT_COVERED", "bond"],
  ["GAS_RESERVE", "gas"],
]);

/** Returns a reason if another offer for this job would keep another requester waiting. */
export function judgeRenewal(
  lists: RequesterLists,
  offer: Holding,
  holdings: readonly Holding[],
  capacity: Capacity,
  waiters: readonly Waiter[],
): Reason | undefined {
  const waiter = waiters.find((each) => keepsWaiting(lists, offer, holdings, capacity, each));
  return waiter && { code: "OTHERS_WAITING", message: `its offer wasn't paid, and job ${waiter.job.jobId} waits` };
}

function keepsWaiting(
  lists: RequesterLists,
  offer: Holding,
  holdings: readonly Holding[],
  capacity: Capacity,
  { job, reasons }: Waiter,
): boolean {
  // A known requester never gives way to a stranger.
  const isKnown = isKnownRequester(lists, job.requester);
  const isRival = ({ stage, requester }: Holding): boolean =>
    stage === "offered" &&
    requester !== job.requester &&
    (isKnown ? lists.policy.requesters.allow.includes(requester as Address) : !isKnownRequester(lists, requester));
  if (!isRival(offer)) return false;

  const rivals = [offer, ...holdings.filter(isRival)];
  const staying = holdings.filter((held) => held.stage !== "offered" || held.requester === job.requester);

  const lacks = (code: string, resource: Resource, beside: readonly Holding[]): boolean => {
    if (!isKnown) return judgeShares(job, beside, capacity).some((reason) => reason.code === code);

    const total = resource === "bond" ? capacity.deposit : capacity.gas;
    return total !== undefined && sumHeld([job, ...beside], resource, job.token) > total;
  };

  let isInTheWay = false;
  for (const { code } of reasons) {
    isInTheWay ||= code === "TOO_MANY_OFFERS";
    const isElsewhere = job.token !== offer.token && /BOND/.test(code);
    if (code === "TOO_MANY_OFFERS" || isElsewhere) continue;

    // Nothing gives way to a request that would be refused anyway.
    const resource = (isKnown ? RESERVE_CODES : SHARE_CODES).get(code);
    if (resource === undefined || lacks(code, resource, staying)) return false;

    // A small first job has room of its own. Otherwise, one large request would end every stranger's offer.
    const mayUseKept = (held: Holding): boolean => isSmallFirstJob(held, holdings, capacity, resource);
    if (!isKnown && mayUseKept(offer) && !mayUseKept(job)) continue;

    // Larger offers give way first.
    const noLarger = rivals.filter((rival) => rival[resource] <= offer[resource]);
    isInTheWay ||= lacks(code, resource, [...staying, ...noLarger]);
  }
  return isInTheWay;
}
