import type { Policy } from "../config/policy.ts";
import type { RequestFacts, RequestJudgement } from "../offers/judge-request.ts";
import type { Reason } from "../planning/judge-panel.ts";
import type { DiskSpace } from "./disk.ts";
import type { Holding } from "./holdings.ts";
import { forecastWaits, pickNext } from "./schedule.ts";

/** How long a stranger may have a provider's only slot. Requesters' default windows allow for that wait. */
const MAX_TURN_S = 600;

/** All that a provider has, whether it's tied up or not. */
export type Capacity = {
  /** In base units of one token. */
  readonly deposit: bigint;
  /** The gas that its balance buys. Undefined if gas is free. */
  readonly gas: bigint | undefined;
  readonly disk: DiskSpace | undefined;
};

/** Adds up a provider's capacity for jobs in a token. */
export function getCapacity(
  policy: Policy,
  { token }: Pick<Holding, "token">,
  holdings: readonly Holding[],
  facts: Pick<RequestFacts, "free" | "gasBalance" | "gasPrice" | "dataFeePerGas">,
  disk: DiskSpace | undefined,
): Capacity {
  const locked = holdings.filter((held) => held.token === token && held.stage !== "offered");
  const price = facts.gasPrice + (facts.dataFeePerGas ?? 0n);
  const wei = facts.gasBalance > policy.gas.reserveWei ? facts.gasBalance - policy.gas.reserveWei : 0n;
  return { deposit: facts.free + sum(locked, "bond"), gas: price === 0n ? undefined : wei / price, disk };
}

/** Lists the resources of which strangers would hold more than half with this job. */
export function judgeShares(
  job: Holding,
  holdings: readonly Holding[],
  { deposit, gas, disk }: Capacity,
  format: (amount: bigint) => string = String,
): readonly Reason[] {
  if (!job.isStranger) return [];

  const check = (code: string, held: bigint, total: bigint | undefined, show: typeof format): Reason[] => {
    if (total === undefined || 2n * held <= total) return [];
    return [{ code, message: `unknown requesters would hold ${show(held)}, and together get half of ${show(total)}` }];
  };

  const all = [job, ...holdings.filter((held) => held.isStranger)];
  const inToken = all.filter((held) => held.token === job.token);
  return [
    ...check("STRANGER_BONDS", sum(inToken, "bond"), deposit, format),
    ...check("STRANGER_GAS", sum(all, "gas"), gas, (amount) => `${amount} gas`),
    ...check("STRANGER_DISK", sum(all, "bytes") + (disk?.strangers ?? 0n), disk?.total, (bytes) => `${bytes} bytes`),
  ];
}

/** Adds objections to a decision. */
export function addObjections(judgement: RequestJudgement, reasons: readonly Reason[]): RequestJudgement {
  if (reasons.length === 0) return judgement;
  return { takes: false, reasons: judgement.takes ? reasons : [...judgement.reasons, ...reasons] };
}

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

function sum(holdings: readonly Holding[], resource: "bond" | "gas" | "bytes"): bigint {
  return holdings.reduce((total, held) => total + held[resource], 0n);
}
