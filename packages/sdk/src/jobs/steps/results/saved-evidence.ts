// A job's evidence is kept in the run store, because RPC endpoints drop the receipts that it's built from. It's all
// public, so it isn't sealed.
import { untilAborted } from "@quorate/core/internal";
import type { Hex } from "viem";
import * as z from "zod";
import { blocksSchema, evidenceSchema, type JobBlocks, type JobEvidence } from "../../../chain/evidence/evidence.ts";
import type { ProvenEvents } from "../../../chain/evidence/verify-evidence.ts";
import { limitSignal } from "../../../common/limit-signal.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { findJobBlocks } from "./find-job-blocks.ts";

// Loaded on demand, because most pages never get a result.
const loadFetchEvidence = () => import("../../../chain/evidence/fetch-evidence.ts");
const loadVerifyEvidence = () => import("../../../chain/evidence/verify-evidence.ts");

/** The longest that saving keeps a process alive after its last result. */
const SAVE_TIMEOUT_MS = 30_000;

/** Starts the run store's keys of evidence. */
export const EVIDENCE_PREFIX = "evidence-";

const schema = z.object({ version: z.literal(1), blocks: blocksSchema, evidence: evidenceSchema });

const saving = new Map<Hex, Promise<void>>();

export function getEvidenceKey(jobId: Hex): string {
  return EVIDENCE_PREFIX + jobId.toLowerCase();
}

/** Parses a saved value. Undefined if it's damaged. */
export function parseSavedEvidence(text: string): JobEvidence | undefined {
  try {
    const { blocks, evidence } = schema.parse(JSON.parse(text));
    return { blocks, evidence };
  } catch {
    return undefined;
  }
}

/** `times` are in Unix seconds, and absent if the RPC endpoint has dropped the blocks. */
type SavedEvidence = JobEvidence & {
  readonly events: ProvenEvents;
  readonly times: { readonly openedAt: number; readonly settledAt: number } | undefined;
};

/** Undefined unless evidence is saved, and no reorg has replaced its blocks as far as the RPC endpoint can tell. */
export async function readSavedEvidence(
  { runStore, client }: RequesterContext,
  jobId: Hex,
): Promise<SavedEvidence | undefined> {
  const saved = parseSavedEvidence((await runStore?.get(getEvidenceKey(jobId))) ?? "");
  if (saved === undefined) return undefined;

  const { compareWithHeaders, openEvidence } = await loadVerifyEvidence();
  const events = openEvidence(saved, { market: client.market, jobId });
  if (events === undefined) return undefined;

  const headers = await compareWithHeaders(client.public, events);
  if (headers.state === "contradicted") return undefined;
  return { ...saved, events, times: headers.state === "confirmed" ? headers : undefined };
}

/**
 * Fetches a job's evidence, and saves it. A store that refuses it doesn't keep the caller from getting it.
 *
 * @throws The errors of `fetchEvidence`.
 */
export async function fetchAndSaveEvidence(
  { client, runStore, keyStore, logger }: RequesterContext,
  jobId: Hex,
  blocks: JobBlocks,
  signal: AbortSignal | undefined,
): Promise<JobEvidence> {
  const { fetchEvidence } = await loadFetchEvidence();
  const evidence = await fetchEvidence(client, jobId, blocks, signal);

  try {
    await runStore?.put(getEvidenceKey(jobId), JSON.stringify({ version: 1, blocks, evidence }));
    // The run may have been erased in the meantime.
    if ((await keyStore.get(jobId)) === undefined) await runStore?.delete(getEvidenceKey(jobId));
  } catch (error) {
    logger.warn("evidence.not-saved", { jobId, ...explain(error) });
  }
  return { blocks, evidence };
}

/** Starts saving a job's evidence. It never throws: a failure is logged, and the next call tries again. */
export function saveEvidenceInBackground(
  context: RequesterContext,
  record: JobRecord,
  known: Partial<Record<keyof JobBlocks, number | undefined>>,
): void {
  const { jobId } = record;
  if (context.runStore === undefined || saving.has(jobId)) return;

  const signal = limitSignal(undefined, SAVE_TIMEOUT_MS);
  const save = async (): Promise<void> => {
    if ((await readSavedEvidence(context, jobId)) !== undefined) return;
    await fetchAndSaveEvidence(context, jobId, await findJobBlocks(context, record, { ...known, signal }), signal);
  };

  const done = Promise.race([save(), untilAborted(signal).then(() => Promise.reject(signal.reason))])
    .catch((error: unknown) => context.logger.warn("evidence.not-saved", { jobId, ...explain(error) }))
    .finally(() => saving.delete(jobId));
  saving.set(jobId, done);
}

/** Waits until the evidence of one job, or of all, is saved or has failed. The signal ends the wait quietly. */
export async function waitForEvidence(signal: AbortSignal | undefined, jobId?: Hex): Promise<void> {
  const saved = Promise.all(jobId === undefined ? saving.values() : [saving.get(jobId)]);
  await Promise.race([saved, untilAborted(limitSignal(signal, SAVE_TIMEOUT_MS))]);
}
