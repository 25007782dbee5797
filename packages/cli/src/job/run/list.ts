import type { Address, Hex } from "@quorate/core/internal";
import { type AttemptOutcome, listRuns } from "@quorate/sdk/internal/jobs";
import { fileRunStore } from "@quorate/sdk/node";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { formatTable } from "../../output/output.ts";
import { isFromSdk, type LockedJob, listPlaces, readSavedJobs, type SavedJob } from "../store/saved-jobs.ts";

/** A job in the output of `job list --json`. */
export type ListedJob = {
  readonly jobId: Hex;
  readonly label: string | undefined;
  readonly createdAt: string;
  /** Unknown for a job that `connect` encrypted with a passphrase. */
  readonly token: Address | undefined;
  /** Set on a job that was requested through `connect`. */
  readonly source?: "sdk" | undefined;
  readonly stage: string;
  readonly hasResult?: boolean | undefined;
  readonly outcome?: AttemptOutcome | undefined;
  /** Base units, once it's settled. */
  readonly cost?: bigint | undefined;
  /** The first job of its run, if this is the second panel. */
  readonly secondPanelOf?: Hex | undefined;
  /** Set on an unpaid request that a later one replaced. */
  readonly replaced?: true | undefined;
};

/** `job list` */
export async function listJobs(context: Context): Promise<void> {
  const { home, output } = context;
  const { jobs: kept, locked, damaged } = await readSavedJobs(home);
  for (const { jobId, reason } of damaged) output.warn(`job ${jobId} cannot be read: ${reason}`);

  const stores = listPlaces(home).map((place) => fileRunStore({ directory: place.runs }));
  const runs = (await Promise.all(stores.map((store) => listRuns(store)))).flat();
  const attempts = new Map(
    runs.flatMap((run) =>
      run.attempts.map(({ jobId, end }, index) => [
        jobId,
        { end, first: index > 0 ? run.attempts[0]?.jobId : undefined },
      ]),
    ),
  );
  const replaced = new Set(runs.flatMap((run) => run.replaced ?? []));

  const sent = kept.filter(({ isSent, canceledAt }) => isSent && canceledAt === undefined);
  // The chain client is only loaded if there is a paid job.
  const chain = sent.length === 0 ? undefined : await import("./stages.ts");
  const unknown = sent.filter(({ jobId }) => attempts.get(jobId)?.end === undefined);
  const [stages, tokens] = await Promise.all([chain?.readStages(context, unknown), chain?.readTokens(context, sent)]);

  const all: (LockedJob & Partial<SavedJob>)[] = [...kept, ...locked].sort((a, b) => a.createdAt - b.createdAt);
  const jobs = all.map((job): ListedJob => {
    const { jobId, label, createdAt, token } = job;
    const { end, first } = attempts.get(jobId) ?? {};
    return {
      jobId,
      label,
      createdAt: new Date(createdAt).toISOString(),
      token,
      source: isFromSdk(job) ? "sdk" : undefined,
      stage: getSavedStage(job),
      ...stages?.get(jobId),
      ...(end && { stage: "settled", hasResult: end.outcome === "result", outcome: end.outcome }),
      ...(end && !end.pruned && { cost: end.cost }),
      secondPanelOf: first,
      ...(replaced.has(jobId) && { replaced: true }),
    };
  });

  const isEmpty = jobs.length + damaged.length === 0;
  output.result(
    { jobs, damaged },
    isEmpty ? ["No job was requested from this state folder."] : formatJobs(jobs, tokens),
  );
}

function getSavedStage({ isSent, publishedAt, canceledAt }: Partial<SavedJob>): string {
  if (isSent === undefined) return "encrypted";
  if (canceledAt !== undefined) return "canceled";
  if (isSent) return "opened";
  return publishedAt === undefined ? "drafted" : "requested";
}

/** The table of jobs, oldest first, with each second panel below the job that it repeats. */
function formatJobs(jobs: readonly ListedJob[], tokens?: ReadonlyMap<Address, Pick<Token, "format">>): string[] {
  const ids = new Set(jobs.map(({ jobId }) => jobId));
  const repeats = new Map(
    jobs.flatMap((job) => (job.secondPanelOf && ids.has(job.secondPanelOf) ? [[job.secondPanelOf, job]] : [])),
  );
  const toRow = (job: ListedJob, label: string): string[] => {
    const { jobId, createdAt, cost, token } = job;
    return [
      jobId.slice(0, 10),
      `${createdAt.slice(0, 16).replace("T", " ")} UTC`,
      describeStage(job),
      cost === undefined ? "" : ((token && tokens?.get(token))?.format(cost) ?? `${cost} units`),
      label,
    ];
  };

  const seconds = new Set(repeats.values());
  const rows = jobs.flatMap((job) => {
    const second = repeats.get(job.jobId);
    if (seconds.has(job)) return [];
    const label = [job.label, job.source && "(SDK)"].filter(Boolean).join(" ");
    return [toRow(job, label), ...(second === undefined ? [] : [toRow(second, "└ second panel")])];
  });
  return formatTable(rows);
}

function describeStage({ stage, hasResult, outcome, replaced }: ListedJob): string {
  if (outcome === "wrong") return "wrong result";
  if (hasResult === false) return "no result";
  return replaced ? "replaced" : stage;
}
