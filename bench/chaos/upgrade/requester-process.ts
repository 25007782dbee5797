// A backend that runs its jobs at once. Arguments: the SDK to import, and its settings as JSON.
import type { JobRequest } from "@quorate/sdk";
import type { Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

/** Its second argument. */
export type RequesterSettings = {
  readonly network: string;
  readonly home: string;
  readonly privateKey: Hex;
  readonly jobs: readonly JobRequest[];
  /** Kills itself once it has paid for every job, and takes no result until then. */
  readonly crashes: boolean;
};

/** What it prints for each job. */
export type JobReport = { readonly jobId: Hex; readonly text?: string; readonly verified?: boolean };

const [sdk = "", settings = ""] = process.argv.slice(2);
const { network, home, privateKey, jobs, crashes }: RequesterSettings = JSON.parse(settings);
const { connect }: typeof import("@quorate/sdk/node") = await import(sdk);
const quorate = await connect({ network, home, wallet: privateKeyToAccount(privateKey) });

function pay(job: JobRequest): Promise<JobReport> {
  return new Promise((resolve, reject) => {
    const running = quorate.runJob(job, {
      onEvent(event) {
        if (event.type === "opened") resolve({ jobId: event.jobId });
      },
      onResult: () => new Promise(() => {}),
    });
    running.catch(reject);
  });
}

async function finish(job: JobRequest): Promise<JobReport> {
  const { jobId, text, verified } = await quorate.runJob(job);
  return { jobId, text, verified };
}

const reports = await Promise.all(jobs.map(crashes ? pay : finish));
process.stdout.write(JSON.stringify(reports), () => {
  if (crashes) process.kill(process.pid, "SIGKILL");
});
