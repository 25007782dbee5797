import type { ConsentFile } from "../subject/handover.ts";
import { getStarted, isLate } from "./end-check.ts";
import { receiveOutcome } from "./receive-outcome.ts";
import type { CheckClient, CheckResult, FinishCheckOptions } from "./types.ts";

/**
 * The first half of `finishCheck`, for a front end that pays step by step. With a consent, its query is in the store.
 *
 * @returns The check's status if there's no consent to act on.
 * @throws FatalError `CHECK_UNKNOWN`
 */
export async function receiveConsent(
  client: CheckClient,
  id: string,
  options: FinishCheckOptions,
): Promise<ConsentFile | CheckResult["status"]> {
  const record = await receiveOutcome(client, { id }, options);
  if ("ending" in record) return record.ending.status;

  const { outcome, deadline } = record;
  if (outcome === undefined) return isLate(client, getStarted(record)) ? "expired" : "pending";
  if (outcome === "declined") return outcome;
  return { version: 1, query: outcome.queryId, consent: outcome.consent, notAfter: deadline };
}
