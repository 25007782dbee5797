import { cancelJob } from "@quorate/sdk/jobs";
import type { Context } from "../../framework/context.ts";
import { getJobClient } from "../client.ts";
import { findJobId } from "../store/saved-jobs.ts";

/** `job cancel` */
export async function cancel(context: Context, job: string): Promise<void> {
  const { home, output, signal } = context;
  const jobId = findJobId(home, job);
  const client = await getJobClient(context, { signs: true, continues: jobId });
  const { canceledAt, providersNotified } = await cancelJob(client, jobId, { signal });

  if (!providersNotified) {
    output.warn(
      "providers couldn't be told, so they keep offering until the request expires. " +
        "If your relays were down, run this command again.",
    );
  }
  output.result({ jobId, canceledAt: new Date(canceledAt).toISOString(), providersNotified }, [
    `Job ${jobId} is canceled. You haven't paid for it.`,
  ]);
}
