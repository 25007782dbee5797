import { readGasPrice } from "@quorate/chain/internal";
import type { MarketClient } from "@quorate/sdk";
import { getFunds } from "@quorate/sdk/actions";
import type { OpenedJobs } from "@quorate/sdk/internal/steps";
import type { JobClient } from "@quorate/sdk/jobs";
import { requireBackup } from "../../../data/paying-seeds.ts";
import {
  changeRun,
  countJobs,
  getResultCache,
  isComplete,
  readRun,
  readRuns,
  readWork,
  saveProgress,
  type TaskRun,
} from "../../../data/task-runs.ts";
import { getFunding, toBatchRequest } from "../payment/batch-payment.ts";
import { getJobSources } from "../payment/job-sources.ts";
import { requireNotPaidElsewhere } from "../payment/paid-elsewhere.ts";

/** The current step of a batch. */
export type RunStep = "searching" | "paying" | "working" | "finality" | "checking" | "returning";

/** What {@link runTasks} works with. */
export type RunPorts = {
  /** Key of the run's network. */
  readonly network: string;
  /** The client of the account that requests and pays. */
  readonly client: JobClient;
  /** The batch's paying account, if it has one. */
  readonly payer: MarketClient | undefined;
  /** The owner's wallet, which funds the paying account. */
  readonly wallet: MarketClient;
  /** The user expects a wallet prompt, so the account can be topped up if gas has become more expensive. */
  readonly mayAsk: boolean;
  /** The user asked to request jobs without results again, and saw what that can cost. */
  readonly retry: boolean;
  /** It was created a moment ago, so nobody else can have paid for its jobs. */
  readonly isNew: boolean;
  /** What another browser may have paid for, if the user saw that and chose to pay anyway. */
  readonly accepted: OpenedJobs | undefined;
  readonly signal: AbortSignal;
  readonly formatAmount: (amount: bigint) => string;
  readonly onStep: (step: RunStep) => void;
  /** Called before a second panel is requested. */
  readonly onSecondPanel: () => void;
  /** Told why a job gave no results; the others go on. */
  readonly onProblem: (error: unknown) => void;
};

/**
 * Starts or resumes a batch, and runs it until all its jobs have ended. Open jobs continue if it stops.
 *
 * @throws What `fundAccount` and `emptyAccount` throw, FatalError `STORAGE_UNAVAILABLE`, `BACKUP_NEEDED`,
 *   `BATCH_PAID_ELSEWHERE`, the signal's reason.
 */
export async function runTasks(id: string, ports: RunPorts): Promise<void> {
  const { network, payer, onStep } = ports;
  const [run, work] = await Promise.all([readRun(network, id), readWork(id)]);
  if (run === undefined || work === undefined) return;

  if (!isComplete(run)) {
    let check = ports.isNew ? Promise.resolve() : undefined;
    const checkOnce = (): Promise<void> => (check ??= checkPayments(run, ports));

    // Collecting results costs nothing, so the check can wait until a job has to be replaced.
    const { all, paid } = countJobs(run);
    if (paid < all || ports.retry) await checkOnce();

    const needsFunds = run.purseState !== "full" || ports.mayAsk;
    if (payer !== undefined && needsFunds) {
      onStep("paying");
      await fundPayer(run, payer, ports);
      await changeRun(network, id, () => ({ purseState: "full" }));
    }

    onStep("working");
    await runJobs(run, work, ports, checkOnce);
  }

  const ended = await readRun(network, id);
  if (payer === undefined || ended === undefined || !isComplete(ended)) return;

  onStep("returning");
  await emptyPayingAccount(ended, payer, ports);
}

async function checkPayments(run: TaskRun, { network, client, signal, accepted, onStep }: RunPorts): Promise<void> {
  onStep("searching");
  await requireNotPaidElsewhere(run, await readRuns(network), getJobSources(client, signal), accepted);
  signal.throwIfAborted();

  if (accepted !== undefined)
    await changeRun(network, run.id, ({ ignored = [] }) => ({ ignored: [...ignored, ...accepted.jobIds] }));
}

async function runJobs(
  run: TaskRun,
  work: NonNullable<Awaited<ReturnType<typeof readWork>>>,
  ports: RunPorts,
  beforePayment: () => Promise<void>,
): Promise<void> {
  const { network, client, signal, onStep, retry } = ports;
  const { id } = run;

  const { runBatch } = await import("../workflow.ts");
  const { problems } = await runBatch(client, toBatchRequest(run, work, retry), {
    signal,
    diagnose: { format: ports.formatAmount },
    cache: getResultCache(id),
    async onProgress(now) {
      await saveProgress(network, id, now);
      const hasUnpaidJob = Object.keys(now.jobs).length > now.opened.length;
      if (hasUnpaidJob) await beforePayment();
    },
    onWait: ({ reason }) => onStep(reason === "finality" ? "finality" : "working"),
    onEvent({ type }) {
      onStep(type === "localRun" ? "checking" : "working");
      if (type === "secondPanel") ports.onSecondPanel();
    },
  });

  for (const { error } of problems) ports.onProblem(error);
}

/** Returns the paying account's remaining money to its owner. */
export async function emptyPayingAccount(
  run: TaskRun,
  payer: MarketClient,
  { network, signal }: Pick<RunPorts, "network" | "signal">,
): Promise<void> {
  const { emptyAccount } = await import("../../../connection/funding.ts");
  await emptyAccount(payer, { token: run.wishes.token, to: run.owner, signal });

  // What is open may still return something.
  const isEmpty = Object.keys(run.costs).length === countJobs(run).paid;
  await changeRun(network, run.id, () => ({ purseState: isEmpty ? "empty" : undefined }));
}

async function fundPayer(run: TaskRun, payer: MarketClient, { wallet, signal, mayAsk }: RunPorts): Promise<void> {
  if (run.isPurseDerivable !== true) await requireBackup(run.createdAt);

  const { token } = run.wishes;
  const gasPrice = await readGasPrice(wallet.public);
  const funds = await getFunds(wallet, { token, account: run.owner });

  const { fundAccount } = await import("../../../connection/funding.ts");
  await fundAccount(wallet, {
    account: payer.wallet?.account?.address ?? run.owner,
    token,
    ...getFunding(run, funds.wallet, gasPrice),
    // After a reload, an earlier prompt may still be open. Only a press repeats it, and a surplus comes back at the end.
    nothingIsPending: mayAsk,
    signal,
  });
}
