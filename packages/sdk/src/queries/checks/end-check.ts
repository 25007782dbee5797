import { systemClock, unixSeconds } from "@quorate/core/internal";
import type { Hex } from "viem";
import { createAskerContext } from "../asker/create-asker.ts";
import { findQuote } from "../asker/find-quote.ts";
import { type QueryStage, viewQuery } from "../asker/follow-query.ts";
import { toAskerOptions } from "../client.ts";
import { requireQuery } from "../context.ts";
import type { CheckEnding } from "./ended-record.ts";
import { expireKey } from "./one-time-key.ts";
import { checkUnknown } from "./parameters.ts";
import { getQueryId, loadCheck, type StoredCheck, saveCheck, toCheckKey, viewCheck } from "./record.ts";
import type { CheckClient, CheckResult, StartedCheck } from "./types.ts";

const PAID_STAGES: readonly QueryStage[] = ["asking", "pending", "overdue", "answered"];

export function getStarted(record: StoredCheck): StartedCheck {
  return "ending" in record ? record.started : viewCheck(record);
}

export function isLate({ clock = systemClock }: CheckClient, { deadline }: StartedCheck): boolean {
  return unixSeconds(clock) >= deadline;
}

export function isAnswer(status: CheckResult["status"]): status is "yes" | "no" {
  return status === "yes" || status === "no";
}

/**
 * Loads a check. With a `url`, it must be that same check, and not a new one under an erased ID.
 *
 * @throws FatalError `CHECK_UNKNOWN`
 */
export async function requireCheck(
  client: CheckClient,
  { id, url }: { readonly id: string; readonly url?: string },
): Promise<StoredCheck> {
  const record = await loadCheck(client, id);
  if (record === undefined || (url !== undefined && getStarted(record).url !== url)) throw checkUnknown();
  return record;
}

/** Runs a task on a check's current record. After a consent, its lock is the query's, which a payment holds too. */
export async function withCheckLock<T>(
  client: CheckClient,
  check: StartedCheck,
  task: (record: StoredCheck) => Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T> {
  for (;;) {
    const queryId = getQueryId(await requireCheck(client, check));
    const run = async (): Promise<{ readonly value: T } | undefined> => {
      const record = await requireCheck(client, check);
      return getQueryId(record) === queryId ? { value: await task(record) } : undefined;
    };

    const done = await client.sending(run, queryId ?? toCheckKey(client, check.id), signal);
    if (done !== undefined) return done.value;
  }
}

/**
 * Ends a check, which deletes its identity document and frees its one-time key. The first ending counts.
 *
 * @returns Its ending. Undefined if it can't expire, because a payment has begun.
 */
export async function endCheck(
  client: CheckClient,
  started: StartedCheck,
  ending: CheckEnding,
  signal: AbortSignal | undefined,
): Promise<CheckEnding | undefined> {
  const end = async (record: StoredCheck): Promise<CheckEnding | undefined> => {
    if ("ending" in record) return record.ending;

    const { id, parametersHash, draft } = record;
    const queryId = getQueryId(record);
    if (ending.status === "expired" && queryId !== undefined && (await mayBePaid(client, queryId))) return undefined;

    await saveCheck(client, { version: 2, id, parametersHash, started, ending, queryId });
    // An answer's quote has used the key up.
    if (!isAnswer(ending.status)) await expireKey(client, draft);
    return ending;
  };
  return await withCheckLock(client, started, end, signal);
}

async function mayBePaid(client: CheckClient, queryId: Hex): Promise<boolean> {
  const context = createAskerContext(toAskerOptions(client));
  const stored = await requireQuery(context, queryId);
  // A restored backup may predate the payment.
  const quoted = stored.quote === undefined ? await findQuote(context, stored) : stored;
  return quoted !== undefined && PAID_STAGES.includes((await viewQuery(context, quoted)).stage);
}
