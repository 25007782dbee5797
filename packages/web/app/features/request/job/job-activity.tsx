import { type ReactNode, useEffect } from "react";
import type { Hex } from "viem";
import { useSession } from "../../../connection/index.ts";
import { removePurchase, useIsConfirmed } from "../../../data/purchases.ts";
import { useIsLocked } from "../../../data/use-lock.ts";
import { useAttention } from "../../../lib/attention.ts";
import { useBackgroundDriver } from "../../../lib/drivers.tsx";
import { shortHex } from "../../../lib/format.ts";
import { useChainTime } from "../../../market/index.ts";
import { useOwnRuns } from "../../../parts/own-runs.ts";
import type { Word } from "../../../parts/verdicts.ts";
import { routes } from "../../../routes.ts";
import { ActivityLink } from "../../../shell/activity.tsx";
import { JobDriver } from "./job-driver.tsx";
import { type KnownJob, useKnownJob } from "./use-job.ts";

/** A job in the header. In the tab that pays for it, this keeps it going on every page. */
export default function JobActivity({ id }: { readonly id: string }): ReactNode {
  const firstId = id as Hex;
  const { networkKey } = useSession();
  const attempt = useOwnRuns().findRun(firstId)?.attempts.at(-1);
  const job = useKnownJob(attempt?.jobId ?? firstId);

  const isConfirmed = useIsConfirmed(id);
  const isBusy = useIsLocked(`spend/${id}`) || isConfirmed;
  useBackgroundDriver(id, isConfirmed, JobDriver);
  useAttention(job.stage === "open");

  const now = useChainTime("calm") ?? 0;
  const isAbandoned = job.jobId === firstId && canNeverStart(job, now);
  useEffect(() => {
    if (isAbandoned) void removePurchase(networkKey, id);
  }, [isAbandoned, networkKey, id]);

  if (job.stage === "reading" || isAbandoned) return;

  const hasNoResult = attempt?.end !== undefined && attempt.end.outcome !== "result";
  const word = describe(job, isBusy, hasNoResult);
  return <ActivityLink href={routes.job(firstId)} label={job.record?.label ?? `Job ${shortHex(firstId)}`} {...word} />;
}

function canNeverStart({ stage, record }: KnownJob, now: number): boolean {
  if (record === undefined) return stage === "unknown";
  return record.canceledAt !== undefined || (stage === "published" && now >= record.request.expiry);
}

function describe({ stage }: KnownJob, isBusy: boolean, hasNoResult: boolean): Word {
  if (stage === "open" || (stage === "settled" && isBusy)) return { text: "In progress", tone: "info" };
  if (stage === "settled")
    return hasNoResult ? { text: "No result", tone: "warn" } : { text: "Finished", tone: "good" };
  if (isBusy) return { text: "Starting", tone: "info" };
  return { text: stage === "opening" ? "Check the payment" : "Not paid yet", tone: "warn" };
}
