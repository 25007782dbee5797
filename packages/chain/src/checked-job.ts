import { jobMarketAbi } from "@quorate/abi";
import { hashTerms, type JobFacts, Outcome, type Promotion, type Terms, ZERO_HASH } from "@quorate/core/internal";
import type { Address, Hex, PublicClient } from "viem";

/** A job as the contract stored it at one block, which is all that remains once its events are pruned. */
export type CheckedJob = {
  readonly block: number;
  readonly phase: (typeof PHASES)[number];
  /** The accepted outcome, or zero. */
  readonly outcome: number;
  /** The first 27 bytes of the accepted result hash, or zero. */
  readonly resultHashPrefix: Hex;
  /** How many seats cast the majority's vote. Zero until it's settled. */
  readonly agreeing: number;
  /** Absent unless it's open, because settlement erases all of this. */
  readonly progress?: Pick<
    JobFacts,
    "openedAt" | "committed" | "declined" | "promotions" | "lastCommitAt" | "lastDeclineAt" | "openings" | "bySet"
  >;
  /** The terms that an open job was read with. Its commitments' hash chain is zero if it has other terms. */
  readonly terms?: { readonly hash: Hex; readonly commitmentChain: Hex };
  /** Its commitments, if the caller has found more than its events showed. */
  readonly commitments?: JobFacts["commitments"];
};

const PHASES = ["none", "open", "accepted", "inconclusive"] as const;
/** By vote class. The last class is a malformed vote. */
const OUTCOMES = [Outcome.Ok, Outcome.Failed, Outcome.Report, 0] as const;
const MAX_PLACES = 16;

/**
 * Reads a job from contract state.
 *
 * @param job `terms` are what the caller believes them to be. They're compared with the contract's hash.
 */
export async function readCheckedJob(
  client: Pick<PublicClient, "readContract">,
  job: { readonly market: Address; readonly jobId: Hex; readonly block: number; readonly terms?: Terms | undefined },
): Promise<CheckedJob> {
  const { jobId, block, terms } = job;
  const market = { address: job.market, abi: jobMarketAbi, blockNumber: BigInt(block) } as const;

  const state = await client.readContract({ ...market, functionName: "jobState", args: [jobId] });
  const phase = PHASES[state.phase];
  if (phase === undefined) throw new RangeError(`job ${jobId} has the unknown phase ${state.phase}`);

  const checked = {
    block,
    phase,
    outcome: state.outcome,
    resultHashPrefix: state.resultHash,
    agreeing: state.agreeing,
  };
  if (phase !== "open") return checked;

  const readPromotion = async (spare: number): Promise<Promotion> => ({
    spare,
    ...(await client.readContract({ ...market, functionName: "promotionOf", args: [jobId, spare] })),
  });
  const progress = {
    openedAt: state.openedAt,
    committed: listPlaces(state.committed),
    declined: listPlaces(state.declined),
    promotions: await Promise.all(listPlaces(state.used).map(readPromotion)),
    lastCommitAt: state.lastCommitAt,
    lastDeclineAt: state.lastDeclineAt,
    // The contract doesn't show a vote's hash.
    openings: listPlaces(state.opened).map((place) => {
      return { place, outcome: OUTCOMES[(state.classes >>> (2 * place)) & 3] as number, resultHash: ZERO_HASH };
    }),
    bySet: state.bySet,
  };
  if (terms === undefined) return { ...checked, progress };

  const hash = hashTerms(terms);
  const commitmentChain = await client.readContract({
    ...market,
    functionName: "commitmentChainOf",
    args: [jobId, hash],
  });
  return { ...checked, progress, terms: { hash, commitmentChain } };
}

/** Whether the facts from a job's events, up to the checked block, are complete. */
export function matchesCheckedJob(facts: JobFacts | undefined, { phase, progress }: CheckedJob): boolean {
  if (facts === undefined || phase === "none") return facts === undefined && phase === "none";
  if (progress === undefined || facts.settled !== undefined)
    return progress === undefined && facts.settled !== undefined;

  const summarize = (known: typeof progress): string =>
    JSON.stringify([
      known.openedAt,
      known.bySet,
      ...[known.committed, known.declined].map(toBitmap),
      toBitmap(known.openings.map(({ place }) => place)),
      toBitmap(known.promotions.map(({ spare }) => spare)),
    ]);
  return summarize(facts) === summarize(progress);
}

/**
 * Corrects the facts from a job's events, up to the checked block, so that later events apply to them. Commitments and
 * result hashes whose events are missing stay unknown.
 *
 * @returns Undefined if there's nothing to go on: the terms are unknown, or the job was settled unseen.
 */
export function foldCheckedJob(facts: JobFacts | undefined, checked: CheckedJob): JobFacts | undefined {
  if (matchesCheckedJob(facts, checked)) return facts;

  const { progress, terms } = checked;
  if (facts === undefined || progress === undefined) return undefined;
  if (terms?.commitmentChain === ZERO_HASH && terms.hash === hashTerms(facts.terms)) return undefined;

  const { settled: _reorged, ...open } = facts;
  return {
    ...open,
    ...progress,
    commitments: (checked.commitments ?? facts.commitments).filter(({ place }) => progress.committed.includes(place)),
    openings: progress.openings.map((stored) => facts.openings.find(({ place }) => place === stored.place) ?? stored),
  };
}

function listPlaces(bitmap: number): number[] {
  return Array.from({ length: MAX_PLACES }, (_, place) => place).filter((place) => (bitmap >> place) & 1);
}

function toBitmap(places: readonly number[]): number {
  return places.reduce((bitmap, place) => bitmap | (1 << place), 0);
}
