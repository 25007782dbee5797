import { type Gap, type GapPlan, matchesCheckedJob, readCheckedJob } from "@quorate/chain/internal";
import { longestLock, QuestionStatus } from "@quorate/core/internal";
import { isRangeKept, type NetworkClients } from "@quorate/sdk/internal";
import { getStanding, readQuestion } from "@quorate/sdk/internal/actions";
import { type BlockRange, type Gaps, gapsSetting, type StateCheck } from "../data/gaps.ts";
import { readSetting, writeSetting } from "../data/settings.ts";
import { countRecentBlocks } from "./first-visit.ts";
import type { MarketModel } from "./model.ts";

type Options = {
  readonly key: string;
  readonly chainId: number;
  readonly firstVisitBlocks: number;
  readonly clients: Pick<NetworkClients, "jobs" | "queries">;
};

/** How long after the last possible deadline the end of a job or question is still looked for. */
const GRACE_S = 3_600;

/**
 * After a gap, checks what was under way against contract state, and plans to read as much as a first visit would.
 *
 * @param readsAll Whether the whole gap is wanted.
 */
export async function resyncIndex(options: Options, model: MarketModel, gap: Gap, readsAll: boolean): Promise<GapPlan> {
  const { key, clients } = options;
  const { from, block } = gap;

  const check = await checkState(options, model, block);
  const hasChanged = check.jobs.length + check.endedQuestions.length + check.endedProbations.length > 0;
  if (hasChanged)
    await updateGaps(key, (gaps) => ({ ...gaps, checks: [...gaps.checks.filter((each) => each.block < from), check] }));

  const lookbackBlocks = readsAll ? Number.POSITIVE_INFINITY : countRecentBlocks(options, gap);
  // Once blocks are skipped, the history is known to be incomplete, and asking what the endpoint keeps tells no more.
  const range = { from, to: block };
  const isComplete =
    block - from <= lookbackBlocks && (await isRangeKept(clients.jobs, range, block).catch(() => false));
  if (!isComplete) await noteMissing(key, range);

  const jobs = check.jobs.flatMap(([jobId]) => model.jobs.get(jobId)?.facts ?? []);
  const deadlines = [
    ...jobs.map(({ openedAt, terms }) => openedAt + longestLock(terms)),
    ...check.endedQuestions.map((id) => model.questions.get(id)?.deadline ?? 0),
  ];
  const until = Math.max(0, ...deadlines) + GRACE_S;
  return { lookbackBlocks, needsEvents: (cursor) => cursor !== undefined && cursor.timestamp < until };
}

async function checkState({ clients }: Options, model: MarketModel, block: number): Promise<StateCheck> {
  const { jobs: client, queries } = clients;
  const { market } = client;
  const openJobs = [...model.jobs.values()].filter(({ facts }) => facts.settled === undefined);
  const openQuestions = [...model.questions.values()].filter(({ end }) => end === undefined);
  const probations = model.probations.filter(({ ended }) => ended === undefined);

  const [jobs, questions, providers] = await Promise.all([
    Promise.all(
      openJobs.map(async ({ facts }) => {
        const checked = await readCheckedJob(client.public, { market, jobId: facts.jobId, block, terms: facts.terms });
        return matchesCheckedJob(facts, checked) ? [] : [[facts.jobId, checked] as const];
      }),
    ),
    Promise.all(
      openQuestions.map(async ({ id, quote }) => {
        const found = queries && (await readQuestion(queries, { ...quote, blockNumber: BigInt(block) }));
        return found?.status === QuestionStatus.Pending ? [] : [id];
      }),
    ),
    Promise.all(
      probations.map(async ({ provider }) => ((await getStanding(client, { provider })).onProbation ? [] : [provider])),
    ),
  ]);
  return { block, jobs: jobs.flat(), endedQuestions: questions.flat(), endedProbations: providers.flat() };
}

/** Records that the logs of some blocks may be missing. */
export function noteMissing(network: string, { from, to }: BlockRange): Promise<void> {
  return updateGaps(network, ({ missing = { from, to }, ...gaps }) => ({
    ...gaps,
    missing: { from: Math.min(from, missing.from), to: Math.max(to, missing.to) },
  }));
}

async function updateGaps(network: string, update: (gaps: Gaps) => Gaps): Promise<void> {
  const gaps = (await readSetting<Gaps>(gapsSetting(network))) ?? { version: 1, checks: [] };
  await writeSetting(gapsSetting(network), update(gaps));
}
