import { FatalError, isQuorateError } from "@quorate/core";
import type { Address, Hex } from "viem";
import type { Selection } from "../../market/trust/select-offers.ts";
import { reserveDailyBudget } from "../pricing/daily-budget.ts";
import { getSecondPanelPreferences } from "../second-panel.ts";
import type { PanelRules } from "../steps/offers/choose-panel.ts";
import { type GatheredOffers, getCandidates, uniqueAddresses } from "../steps/offers/gather-offers.ts";
import type { JobToOpen } from "../steps/payment/job-opener.ts";
import { getPanelEscrow } from "../steps/payment/open-selected-job.ts";
import { completeJobOptions } from "../steps/request/build-request.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { budgetTooLow, describeUnpaid, requireFunds } from "./checks.ts";
import { confirmSecondPanel } from "./give-up.ts";
import type { Step } from "./plan.ts";
import { dropRequest, publishPart, readPartStatus } from "./request.ts";
import type { Session } from "./session.ts";
import {
  type Attempt,
  type AttemptEnd,
  getCommitted,
  getCost,
  getCurrent,
  getDishonest,
  type RunState,
} from "./state.ts";

type RequestStep = Extract<Step, { type: "request" }>;

/** The part of a session that decides who gets a job. */
type PanelSession = Pick<Session, "client" | "state" | "call" | "emit">;

/** Collects offers for a part, and pays for a panel. With `request`, it publishes a new request first. */
export async function openPart(session: Session, part: number, request?: RequestStep): Promise<void> {
  const { state, opener } = session;
  const job = request ? () => requestPart(session, request) : (getCurrent(state, part) as Attempt).jobId;

  let offered: readonly Address[] = [];
  const onOffers = async ({ received, selection }: GatheredOffers): Promise<void> => {
    offered = selection.chosen.map(({ offer }) => offer.provider);
    state.candidates = uniqueAddresses([...state.candidates, ...getCandidates(received)]);
    await session.save();
  };

  try {
    const opened = await opener.open({ ...describeOpening(session, part), job, onOffers });
    (getCurrent(state, part) as Attempt).isOpened = true;
    await session.save();
    session.emit(part, { type: "opened", jobId: opened.jobId, opened });
  } catch (error) {
    if (!isQuorateError(error, "TOO_FEW_OFFERS")) throw error;
    if (request !== undefined) await requireFunds(session, request.options, getCurrent(state, part)?.jobId);
    await shrinkSecondPanel(session, part, { offered, error });
  }
}

/** Tells the opener whom a part's panel may have, and whom to ask before paying. */
export function describeOpening(session: PanelSession, part: number): Omit<JobToOpen, "job"> {
  return {
    getRules: (record) => getPanelRules(session, part, record),
    approve: (record, selection) => approvePanel(session, part, record, selection),
    reserve: (jobId, escrow) =>
      reserveDailyBudget(session.client, { jobId, escrow, spent: getCost(session.state) }, session.call),
    fitsBudget: (escrow) => getTotalWith(session.state, part, escrow) <= session.state.maxTotal,
    isInBatch: session.state.parts.length > 1,
    pendingPayment: session.call.pendingPayment,
    signal: session.call.signal,
  };
}

async function requestPart(session: Session, { part, options, repairs }: RequestStep): Promise<Hex> {
  const { state, opener } = session;
  const checkFunds = async (): Promise<void> => {
    // The refunds of running jobs may make up for what's missing.
    if (!opener.isBusy) await requireFunds(session, options, getCurrent(state, part)?.jobId);
  };

  // A single job is resumed by its ID, so it's published even if the funds have yet to come.
  if (state.split === undefined && repairs === undefined) {
    const jobId = await publishPart(session, part, options, "first");
    await checkFunds();
    return jobId;
  }

  await checkFunds();
  if (repairs === undefined) return publishPart(session, part, options, "first");

  const { jobId } = getCurrent(state, part) as Attempt;
  if (!session.shortages.has(part)) await confirmSecondPanel(session, jobId, { options });
  session.emit(part, { type: "secondPanel", jobId, reason: repairs, seats: completeJobOptions(options).seats });
  return publishPart(session, part, options, "second");
}

/** Lets the planner try once more with those that did offer. Otherwise it throws the shortage's error. */
async function shrinkSecondPanel(
  session: Session,
  part: number,
  shortage: { readonly offered: readonly Address[]; readonly error: unknown },
): Promise<void> {
  const { state, shortages, call } = session;
  if (getCurrent(state, part)?.panel !== "second" || shortages.has(part)) throw shortage.error;

  const status = await readPartStatus(session.client, state, part, call.signal);
  if (!status?.isUnpaid) throw shortage.error;

  await dropRequest(session.client, state, part, status, call.signal);
  await session.save();
  shortages.set(part, shortage);
}

/** No panel has a provider that lied in this run. A second one also goes without those that failed in the first. */
function getPanelRules({ state, call, emit }: PanelSession, part: number, { jobId, request }: JobRecord): PanelRules {
  const { waitForSpares, minOffers, diagnose, offersTimeoutMs: timeoutMs } = call;
  const ruledOut = [...getDishonest(state), ...(state.excluded ?? [])];
  const onOffer: PanelRules["onOffer"] = (offer, selection) => emit(part, { type: "offer", jobId, offer, selection });
  const common = { waitForSpares, diagnose, timeoutMs, onOffer };

  const repaired = getRepairedEnd(state, part);
  if (repaired === undefined) {
    const minSeats = waitForSpares === false ? request.seats : undefined;
    return { ...common, exclude: ruledOut, preferred: state.preferred, minOffers, minSeats };
  }

  // It can be requested again with fewer seats, so the last ones aren't worth a long wait.
  const { exclude = [], avoid } = getSecondPanelPreferences(repaired);
  return { ...common, exclude: [...ruledOut, ...exclude], avoid, minSeats: request.quorum };
}

/** How the first panel ended, if the part is at its second. */
function getRepairedEnd(state: RunState, part: number): AttemptEnd | undefined {
  return getCurrent(state, part)?.panel === "second" ? state.parts[part]?.at(-2)?.end : undefined;
}

/** The most that the run can cost if a part's request takes this escrow. Its total may have been lowered since. */
function getTotalWith(state: RunState, part: number, escrow: bigint): bigint {
  return getCommitted(state) - (getCurrent(state, part)?.maxCost ?? 0n) + escrow;
}

async function approvePanel(
  { state, call, emit }: PanelSession,
  part: number,
  { jobId, request }: JobRecord,
  selection: Selection,
): Promise<void> {
  emit(part, { type: "selected", jobId, selection });

  const escrow = getPanelEscrow(request, selection);
  const needed = getTotalWith(state, part, escrow);
  const spent = getCost(state);
  if (needed > state.maxTotal)
    throw budgetTooLow({ needed, maxTotal: state.maxTotal, jobs: state.parts.length, spent }, call);

  const secondPanel = state.secondPanel && getRepairedEnd(state, part) === undefined;
  const proposal = { jobId, request, selection, escrow, secondPanel, maxTotal: state.maxTotal };
  if ((await call.confirm?.(proposal)) === false)
    throw new FatalError("RUN_DECLINED", `The job wasn't opened. ${describeUnpaid(spent, call)}`, {
      details: { jobId },
    });
}
