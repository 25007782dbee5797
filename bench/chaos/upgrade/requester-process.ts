// A backend that runs its jobs at once. Arguments: the SDK and the PostgreSQL store to import, and its settings as JSON.
import type { BatchRequest, JobRequest } from "@quorate/sdk";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

/** Its last argument. */
export type RequesterSettings = {
  readonly network: string;
  readonly home: string;
  /** The URL of a shared store. */
  readonly database?: string | undefined;
  readonly privateKey: Hex;
  readonly jobs: readonly JobRequest[];
  readonly batch?: BatchRequest;
  /** Kills itself once it has paid for the batch's first job and every other but `unpaid`, and takes no result. */
  readonly crashes: boolean;
};

export type JobReport = {
  readonly jobId: Hex;
  readonly text?: string;
  readonly verified?: boolean;
  /** Whether its call was stopped, and repeated with the `id` from that error. */
  readonly wasNamed?: boolean;
};

export type BatchReport = {
  readonly jobs: Readonly<Record<number, Hex>>;
  readonly texts?: readonly (string | null)[];
  readonly problems?: readonly string[];
};

/** What it prints. */
export type Report = { readonly jobs: readonly JobReport[]; readonly batch?: BatchReport };

type Failure = { readonly code: string; readonly details: { readonly ids: string } };

const [sdk = "", postgres = "", settings = ""] = process.argv.slice(2);
const { network, home, database, privateKey, jobs, batch, crashes }: RequesterSettings = JSON.parse(settings);
const { connect }: typeof import("@quorate/sdk/node") = await import(sdk);
const { postgresStore }: typeof import("@quorate/postgres") = await import(postgres);
const store = database === undefined ? undefined : postgresStore(database);
const quorate = await connect({ network, home, store, wallet: privateKeyToAccount(privateKey) });

function pay(job: JobRequest): Promise<JobReport> {
  return new Promise((resolve, reject) => {
    const running = quorate.runJob(job, {
      onEvent(event) {
        if (event.type === "opened") resolve({ jobId: event.jobId });
      },
      confirm: ({ jobId }) => job.id !== "unpaid" || new Promise(() => resolve({ jobId })),
      onResult: () => new Promise(() => {}),
    });
    running.catch(reject);
  });
}

function payFirstJob(batch: BatchRequest): Promise<BatchReport> {
  return new Promise((resolve, reject) => {
    const running = quorate.runBatch(batch, {
      concurrency: 1,
      async onProgress({ jobs, opened }) {
        if (opened.length === 0) return;
        resolve({ jobs });
        await new Promise(() => {});
      },
    });
    running.catch(reject);
  });
}

async function finish(job: JobRequest): Promise<JobReport> {
  try {
    const { jobId, text, verified } = await quorate.runJob(job);
    return { jobId, text, verified, wasNamed: false };
  } catch (error) {
    const { code, details } = error as Failure;
    if (code !== "RUN_UNMATCHED") throw error;
    return { ...(await finish({ ...job, id: details.ids })), wasNamed: true };
  }
}

async function finishBatch(batch: BatchRequest): Promise<BatchReport> {
  const { jobs, results, problems } = await quorate.runBatch({ ...batch, retry: true });
  const texts = results.map((result) => result?.text ?? null);
  return { jobs, texts, problems: problems.map(({ error }) => (error as Failure).code) };
}

const [ofBatch, ...ofJobs] = await Promise.all([
  batch && (crashes ? payFirstJob(batch) : finishBatch(batch)),
  ...jobs.map(crashes ? pay : finish),
]);
process.stdout.write(JSON.stringify({ jobs: ofJobs, batch: ofBatch }), () => {
  if (crashes) process.kill(process.pid, "SIGKILL");
});
