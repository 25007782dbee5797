// A result that is kept in the run store. It's sealed like a delivery, so only its job's key opens it.
import { sealAad, sealTo } from "@quorate/core/internal";
import type { Hex } from "viem";
import * as z from "zod";
import { addressSchema } from "../../../common/schemas.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { type Expected, type JobResult, openDelivery } from "./deliveries.ts";

export const MAX_SAVED_RESULT_BYTES: number = 2 ** 20;

const schema = z.object({ version: z.literal(1), from: addressSchema, sealed: z.string() });

export function getResultKey(jobId: Hex): string {
  return `result-${jobId.toLowerCase()}`;
}

/** Saves a result, unless it's too large. A store that refuses it mustn't keep the caller from getting it. */
export async function saveResult(context: RequesterContext, jobId: Hex, { bytes, from }: JobResult): Promise<void> {
  if (bytes.length > MAX_SAVED_RESULT_BYTES) return;

  const { request } = await requireRecord(context, jobId);
  const aad = sealAad({ jobId, provider: from, ...context.domain });
  const sealed = await sealTo({ recipient: request.encryptionKey, purpose: "result", aad, plaintext: bytes });

  const text = JSON.stringify({ version: 1, from, sealed: z.util.uint8ArrayToBase64(sealed) });
  try {
    await context.runStore?.put(getResultKey(jobId), text);
  } catch (error) {
    context.logger.warn("result.not-saved", { jobId, ...explain(error) });
  }
}

/** Undefined unless a result is saved, and has the settled hash. */
export async function readSavedResult(
  context: RequesterContext,
  record: JobRecord,
  expected: Expected,
): Promise<JobResult | undefined> {
  const { jobId } = record;
  const text = await context.runStore?.get(getResultKey(jobId));
  if (text === undefined) return undefined;

  try {
    const { from, sealed } = schema.parse(JSON.parse(text));
    return await openDelivery(context, record, expected, from, z.util.base64ToUint8Array(sealed));
  } catch (error) {
    context.logger.warn("result.saved-unreadable", { jobId, ...explain(error) });
    return undefined;
  }
}
