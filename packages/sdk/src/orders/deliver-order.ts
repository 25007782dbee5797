import { FatalError, RetryableError, resultHashOf } from "@quorate/core/internal";
import { bytesToHex, type Hex } from "viem";
import { getJob } from "../chain/actions/get-job.ts";
import { type KeeperContext, sendKeeperCall } from "./keeper.ts";
import { createOrderJobClient } from "./open-order-job.ts";
import { encodeOrderCall } from "./order-actions.ts";
import { findLatestJob, getResultKey } from "./order-jobs.ts";
import type { PreparedOrder } from "./prepare-order.ts";

/**
 * Delivers the accepted result of an order's job, whoever opened it.
 *
 * @param local What the program gives here. Without it, the providers' result is fetched from the relays.
 * @throws FatalError `RESULT_WRONG` if the quorum contradicts the local run; the errors of `fetchResult`.
 */
export async function deliverOrder(context: KeeperContext, local: PreparedOrder["result"] | undefined): Promise<void> {
  const { client, jobOrders, order } = context;
  const job = await findLatestJob(context);
  const { jobId } = job.args;
  const resultKey = await getResultKey(client, job);
  const result = await (local === undefined ? fetchResult(context, jobId) : confirm(context, jobId, resultKey, local));
  const args = [order, jobId, bytesToHex(resultKey), bytesToHex(result)] as const;
  await sendKeeperCall(context, { ...encodeOrderCall(jobOrders, { functionName: "deliver", args }), step: "deliver" });
}

async function fetchResult(context: KeeperContext, jobId: Hex): Promise<Uint8Array> {
  const { requester } = createOrderJobClient(context);
  return (await requester.fetchResult(jobId, { signal: context.signal, redelivery: false })).bytes;
}

/** Returns the local result if it's the accepted one. */
async function confirm(
  { client }: KeeperContext,
  jobId: Hex,
  resultKey: Uint8Array,
  local: PreparedOrder["result"],
): Promise<Uint8Array> {
  const { phase, resultHashPrefix } = await getJob(client, { jobId });
  if (phase !== "accepted")
    throw new RetryableError("JOB_NOT_SETTLED", `The RPC endpoint doesn't show a result for job ${jobId} yet.`);
  if (local.kind === "ok" && resultHashOf(resultKey, local.output).startsWith(resultHashPrefix)) return local.output;
  throw new FatalError(
    "RESULT_WRONG",
    `The providers of job ${jobId} agreed on something other than what the program gives on this machine, ` +
      "so this keeper doesn't deliver it. If nobody does, the order ends as undelivered.",
    { details: { jobId } },
  );
}
