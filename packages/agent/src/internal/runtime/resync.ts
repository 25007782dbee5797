import { type BlockRef, type CheckedJob, type Gap, type GapPlan, matchesCheckedJob } from "@quorate/chain/internal";
import { type Address, type Hex, longestLock } from "@quorate/core/internal";
import {
  type AgentState,
  findPlace,
  foldChainFacts,
  getJobFacts,
  hasUnknownTerms,
  type JobState,
} from "../journal/state.ts";
import type { OrderKeeper } from "../orders/order-keeper.ts";
import type { Unstamped } from "../performing/perform-ports.ts";
import type { AgentPorts } from "./agent-ports.ts";
import { listClaimedCommitments, recoverCommitments } from "./recover-commitments.ts";

/** How far back a new or returning agent looks for on-chain requests. */
const LOOKBACK_MS = 900_000;
/** Orders wait for a keeper much longer. */
const KEEPER_LOOKBACK_MS = 86_400_000;
const MAX_LOOKBACK_REQUESTS = 8;
const RELAY_TIMEOUT_MS = 10_000;
/** How long after a job's last possible deadline its settlement is still looked for. */
const SETTLEMENT_GRACE_S = 3_600;

/** What {@link resyncAgent} needs from the running agent. */
export type ResyncHost = {
  readonly keeper: OrderKeeper | undefined;
  getState(): AgentState;
  record(entry: Unstamped): void;
  /** False if the market has reported none, and the agent has had no work since. */
  mayHaveBondsLocked(): boolean;
};

/** After a gap, journals what the contract says about each job that has changed, and plans which events to read. */
export async function resyncAgent(ports: AgentPorts, host: ResyncHost, gap: Gap): Promise<GapPlan> {
  const { policy, chain } = ports;
  const { jobs, horizons } = host.getState();

  const unsettled = [...jobs.values()].filter((job) => !isSettled(job, horizons?.final?.number ?? gap.from - 1));
  const found = await Promise.all(unsettled.map((job) => checkJob(ports, job, gap.block)));
  const changed = found.filter(hasChanged);
  for (const { job, checked } of changed) host.record({ kind: "job-checked", jobId: job.jobId, checked });

  const blockMs = gap.blockMs ?? chain?.blockMs ?? 1_000;
  const usualMs = policy.keeper?.enabled ? KEEPER_LOOKBACK_MS : LOOKBACK_MS;
  const hasForeignJobs = host.mayHaveBondsLocked() && (await hasUnexplainedBonds(ports, found));
  // No job can hold a bond for longer.
  const lookbackBlocks = hasForeignJobs
    ? Math.ceil((policy.windows.longestLockSeconds * 1_000) / blockMs)
    : Math.min(Math.ceil(usualMs / blockMs), MAX_LOOKBACK_REQUESTS * gap.logRange);

  const ordersEndBy = host.keeper?.getLastDeadline() ?? 0;
  const needsEvents = (cursor: BlockRef | undefined): boolean => {
    if (cursor === undefined) return false;
    const lacks = ({ job, checked }: Found): boolean => lacksEvents(ports, host, job.jobId, checked, cursor.timestamp);
    return cursor.timestamp < ordersEndBy || changed.some(lacks);
  };
  return { lookbackBlocks, needsEvents };
}

type Found = { readonly job: JobState; readonly checked: CheckedJob };

function hasChanged({ job, checked }: Found): boolean {
  if (hasUnknownTerms(job)) return checked.phase !== job.checked?.phase;
  return !matchesCheckedJob(getJobFacts(job, checked.block), checked);
}

function isSettled(job: JobState, block: number): boolean {
  return getJobFacts(job, block)?.settled !== undefined;
}

async function checkJob(ports: AgentPorts, job: JobState, block: number): Promise<Found> {
  const { reader } = ports;
  if (reader.job === undefined) throw new TypeError("the chain reader can't read jobs");

  const checked = await reader.job(job.jobId, block, foldChainFacts(job.chain)?.terms);
  const commitments = await findCommitments(ports, job, checked);
  return { job, checked: commitments === undefined ? checked : { ...checked, commitments } };
}

/**
 * A provider that has committed loses its bond unless it reveals, which takes every commitment. If the relays don't have
 * them all, its own is enough to publish a reveal that others can submit.
 */
async function findCommitments(
  { provider, relays }: AgentPorts,
  { jobId, vote, ...job }: JobState,
  { progress, terms }: CheckedJob,
): Promise<CheckedJob["commitments"]> {
  const facts = foldChainFacts(job.chain);
  const own = facts && findPlace(facts, provider);
  if (facts === undefined || own === undefined || vote === undefined || terms === undefined) return undefined;

  const known = facts.commitments;
  const missing = progress?.committed.filter((place) => known.every((each) => each.place !== place)) ?? [];
  if (missing.length === 0 || !progress?.committed.includes(own)) return undefined;

  const envelopes = await relays.list(jobId, { signal: AbortSignal.timeout(RELAY_TIMEOUT_MS) }).catch(() => []);
  const mine = missing.includes(own) ? [{ place: own, commitment: vote.commitment }] : [];
  const candidates = [...mine, ...(job.checked?.commitments ?? []), ...listClaimedCommitments(envelopes)];
  return recoverCommitments({ jobId, ...terms, known, missing }, candidates) ?? [...known, ...mine];
}

/** Whether the market locks more of the provider's bonds than these jobs can account for, as after a lost data folder. */
async function hasUnexplainedBonds(
  { reader, policy, provider }: AgentPorts,
  found: readonly Found[],
): Promise<boolean> {
  const requests = found
    .filter(({ checked }) => checked.phase === "open")
    .flatMap(({ job }) => job.request ?? foldChainFacts(job.chain)?.request ?? []);

  const isUnexplained = async (token: Address): Promise<boolean> => {
    const inToken = requests.filter((request) => request.token.toLowerCase() === token.toLowerCase());
    const locked = (await reader.locked?.(token, provider)) ?? 0n;
    return locked > inToken.reduce((sum, { bond }) => sum + bond, 0n);
  };
  return (await Promise.all((Object.keys(policy.tokens) as Address[]).map(isUnexplained))).includes(true);
}

/** Whether a job's events so far fall short of its state, and more of them could follow this time. */
function lacksEvents(
  { provider }: AgentPorts,
  host: ResyncHost,
  jobId: Hex,
  checked: CheckedJob,
  time: number,
): boolean {
  const job = host.getState().jobs.get(jobId);
  if (job === undefined) return false;

  const facts = foldChainFacts(job.chain);
  if (facts === undefined) return checked.phase !== "none" && time < (job.offer?.expiry ?? 0);
  if (findPlace(facts, provider) === undefined || matchesCheckedJob(facts, checked)) return false;
  return time < facts.openedAt + longestLock(facts.terms) + SETTLEMENT_GRACE_S;
}
