import { foldCheckedJob } from "@quorate/chain/internal";
import type { StateCheck } from "../data/gaps.ts";
import type { StoredLog } from "../data/log.ts";
import { foldLogs, type MarketModel, type Markets } from "./model.ts";

/** Folds logs into the model, with each check after the logs of its block. */
export function foldLogsAndChecks(
  model: MarketModel,
  logs: readonly StoredLog[],
  markets: Markets,
  [check, ...laterChecks]: readonly StateCheck[],
): MarketModel {
  if (check === undefined) return foldLogs(model, logs, markets);

  const earlier = logs.filter(({ blockNumber }) => blockNumber <= check.block);
  const checked = foldCheck(foldLogs(model, earlier, markets), check);
  return foldLogsAndChecks(checked, logs.slice(earlier.length), markets, laterChecks);
}

/** What ended unseen leaves the model, like everything from before its first block. It would look unfinished. */
function foldCheck(
  model: MarketModel,
  { jobs: checkedJobs, endedQuestions, endedProbations }: StateCheck,
): MarketModel {
  const jobs = new Map(model.jobs);
  for (const [jobId, checked] of checkedJobs) {
    const job = jobs.get(jobId);
    const facts = foldCheckedJob(job?.facts, checked);
    if (job === undefined || facts === undefined) jobs.delete(jobId);
    else jobs.set(jobId, { ...job, facts });
  }

  const questions = [...model.questions].filter(([id, { end }]) => end !== undefined || !endedQuestions.includes(id));
  const probations = model.probations.filter(
    ({ provider, ended }) => ended !== undefined || !endedProbations.includes(provider),
  );
  return { ...model, jobs, questions: new Map(questions), probations };
}
