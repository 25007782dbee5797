import { isQuorateError } from "@quorate/core";
import { emptyAccount, fundAccount, type MarketClient, type Requester } from "@quorate/sdk";
import { getMaxJobCost } from "@quorate/sdk/jobs";
import { findStoppers, isOver } from "@quorate/sdk/tasks";
import { changeRun, jobsOf, keepResults, readRun, readWork, type TaskRun } from "../../../data/taskRuns.ts";
import { explain } from "../../../lib/explain.ts";
import { run as runHere } from "../../../workers/run.ts";

/** What a run is at. */
export type RunStep = "paying" | "working" | "returning";

/** Gas of the transactions that a job needs of who asks, twice over. */
const GAS_PER_JOB = 4_000_000n;

/** What {@link runTasks} works with. */
export type RunPorts = {
  /** Key of the run's network. */
  readonly network: string;
  /** Of the account that asks and pays. */
  readonly requester: Requester;
  /** That account, if it's one of the run's own. */
  readonly purse: MarketClient | undefined;
  /** The owner's wallet, which fills it. */
  readonly wallet: MarketClient;
  /** Somebody waits for a prompt: gas may cost more than when that account was filled. */
  readonly mayAsk: boolean;
  readonly signal: AbortSignal;
  readonly formatAmount: (amount: bigint) => string;
  readonly onStep: (step: RunStep) => void;
  /** Told why a job gave no results; the others go on. */
  readonly onProblem: (words: string) => void;
};

/**
 * Works on a run until all jobs have ended, from wherever it was. What is open goes on without it.
 *
 * @param id - Run.
 * @param ports - Accounts, signal, who is told.
 * @throws What `fundAccount` and `emptyAccount` throw, FatalError `STORAGE_UNAVAILABLE`, the signal's reason.
 */
export async function runTasks(id: string, ports: RunPorts): Promise<void> {
  const { network, requester, purse, signal, onStep } = ports;
  const [run, work] = await Promise.all([readRun(network, id), readWork(id)]);
  if (run === undefined || work === undefined) return;
  const jobs = jobsOf(run);
  if (purse !== undefined && (run.purseState !== "full" || ports.mayAsk)) {
    onStep("paying");
    await fill(run, jobs.all - jobs.paid, purse, ports);
    await changeRun(network, id, () => ({ purseState: "full" }));
  }
  onStep("working");
  const { perJob, wishes, label } = run;
  const parameters = {
    ...work,
    perJob,
    wishes,
    label: label.slice(0, 200),
    jobs: new Map(Object.entries(run.jobs).map(([number, jobId]) => [Number(number), jobId])),
    done: new Set(Object.keys(run.costs).map(Number)),
    leaveOut: new Set(run.leftOut),
  };
  for await (const job of requester.map(parameters, {
    signal,
    onJob: (number, jobId) =>
      changeRun(network, id, (now) => ({
        jobs: { ...now.jobs, [number]: jobId },
        requested: now.requested?.concat(jobId),
      })),
    onOpened: (number) => void changeRun(network, id, (now) => ({ opened: [...now.opened, number] })),
  })) {
    if (job.results !== undefined) {
      await keepResults(network, id, job);
      continue;
    }
    ports.onProblem(await reasonOf(job.error, (await readRun(network, id))?.jobs[job.number], ports));
    if (!isOver(job.error)) continue;
    // The job that takes its place goes without the tasks that ended it.
    const stoppers = isQuorateError(job.error, "JOB_REPORTED")
      ? await findStoppers(parameters, job.first, (pkg) => runHere(pkg, signal))
      : new Map<number, string>();
    signal.throwIfAborted();
    await changeRun(network, id, (now) => ({
      ...without(now, job.number),
      leftOut: [...(now.leftOut ?? []), ...stoppers.keys()],
    }));
  }
  const ended = await readRun(network, id);
  if (purse === undefined || ended === undefined || Object.keys(ended.costs).length < jobs.all) return;
  onStep("returning");
  await emptyPurse(ended, purse, ports);
}

/** Gives back what the account of a run has left. */
export async function emptyPurse(
  run: TaskRun,
  purse: MarketClient,
  { network, signal }: Pick<RunPorts, "network" | "signal">,
): Promise<void> {
  await emptyAccount(purse, { token: run.wishes.token, to: run.owner, signal });
  // What is open may still return something.
  const isEmpty = Object.keys(run.costs).length === jobsOf(run).paid;
  await changeRun(network, run.id, () => ({ purseState: isEmpty ? "empty" : undefined }));
}

async function fill(run: TaskRun, jobs: number, purse: MarketClient, { wallet, signal }: RunPorts): Promise<void> {
  const { maxFeePerGas } = await wallet.public.estimateFeesPerGas();
  await fundAccount(wallet, {
    account: purse.wallet?.account?.address ?? run.owner,
    token: run.wishes.token,
    amount: getMaxJobCost(run.wishes) * BigInt(jobs),
    gas: GAS_PER_JOB * maxFeePerGas * BigInt(jobs),
    signal,
  });
}

/** Another job takes the place of one that is over. */
function without({ jobs, opened }: TaskRun, number: number): Partial<TaskRun> {
  const { [number]: _, ...others } = jobs;
  return { jobs: others, opened: opened.filter((other) => other !== number) };
}

async function reasonOf(
  error: unknown,
  jobId: `0x${string}` | undefined,
  { requester, signal, formatAmount }: RunPorts,
): Promise<string> {
  const { message } = explain(error);
  if (jobId === undefined || !isQuorateError(error, "SELECTION_INCOMPLETE")) return message;
  const reasons = await requester.diagnoseOffers(jobId, [], { signal, format: formatAmount });
  return ["Too few companies made an offer.", ...reasons.map((reason) => reason.message)].join(" ");
}
