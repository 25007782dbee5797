import { type Hex, pause } from "@quorate/core/internal";
import { judgeBacklog } from "../capacity/backlog.ts";
import { getHolding, listHoldings } from "../capacity/holdings.ts";
import { getJobFacts, type JobState } from "../journal/state.ts";
import { getRequiredGasBalance } from "../offers/judge-request.ts";
import { openJobs, sumCallbackGas } from "../offers/request-facts.ts";
import type { PerformPorts } from "../performing/perform-ports.ts";
import { readFullGasPrice } from "../runtime/chain-reader.ts";
import { judgeOfferedPanel } from "./judge-panel.ts";

/** A share of the commit window: half of the time in which a seat can be declined. */
const BACKLOG_GRACE = 1 / 8;

/** Checks an opened job's panel, and whether there is enough time and gas for the job. */
export async function judge(ports: PerformPorts, job: JobState, place: number, signal: AbortSignal): Promise<void> {
  const facts = getJobFacts(job);
  if (facts === undefined) return;
  const { stays, reasons } =
    job.offer === undefined
      ? { stays: true, reasons: [{ code: "UNKNOWN_OFFER", message: "the offer is not in this journal" }] }
      : judgeOfferedPanel(ports.policy, job, facts, place);
  if (job.offer === undefined) ports.logger.error("offer_unknown", { jobId: job.jobId, reason: UNKNOWN_OFFER });

  const ageS = (ports.state().horizons?.head.timestamp ?? facts.openedAt) - facts.openedAt;
  const graceS = stays ? facts.terms.commitWindow * BACKLOG_GRACE - Math.max(0, ageS) : 0;
  const backlog = await awaitRoom(
    () => findOverload(ports, job),
    graceS,
    () => pause(1_000, signal),
  );
  const overload = backlog ?? (await judgeGas(ports, job.jobId));

  ports.logger.info("panel_judged", { jobId: job.jobId, stays, overloaded: overload !== undefined, reasons });
  ports.record({
    kind: "panel-judged",
    jobId: job.jobId,
    stays: stays && overload === undefined,
    reasons: overload === undefined ? reasons : [...reasons, { code: "OVERLOADED", message: overload }],
  });
}

export const UNKNOWN_OFFER: string =
  "The job was opened with a different offer from the one in this folder. " +
  "Either the folder is an older copy, or another computer runs this provider. If so, stop one.";

/** Most jobs end long before their time limit, so a backlog gets some seconds to clear. Returns it if it stays. */
export async function awaitRoom(
  findBacklog: () => string | undefined,
  seconds: number,
  waitOneSecond: () => Promise<void>,
): Promise<string | undefined> {
  for (let left = seconds; left >= 1 && findBacklog() !== undefined; left--) await waitOneSecond();
  return findBacklog();
}

function findOverload(ports: PerformPorts, job: JobState): string | undefined {
  const state = ports.state();
  const now = state.horizons?.head.timestamp ?? 0;
  const held = getHolding(ports, job, now);
  const slots = (job.requirements && ports.workers?.slots(job.requirements)) ?? ports.policy.maxConcurrentJobs;
  return held && judgeBacklog(held, listHoldings(ports, state, held), slots, now)?.message;
}

/** Not every offer reserves gas, so more jobs may open than the balance covers. Declining is cheap. */
async function judgeGas(
  { reader, signer, policy, provider, state }: PerformPorts,
  jobId: Hex,
): Promise<string | undefined> {
  const money = await Promise.all([reader.gasBalance(signer.address), readFullGasPrice(reader)]).catch(() => undefined);
  if (money === undefined) return undefined;
  const [balance, price] = money;
  // Jobs that are being evaluated concurrently only count once they're accepted.
  const jobs = [...state().jobs.values()].filter((other) => other.jobId === jobId || other.panel?.stays === true);
  const open = openJobs(jobs, provider);
  const needed = getRequiredGasBalance(policy, open.length, sumCallbackGas(open), price);
  return balance >= needed
    ? undefined
    : `${open.length} jobs are open and need ${needed} wei for gas, but the account has ${balance}`;
}
