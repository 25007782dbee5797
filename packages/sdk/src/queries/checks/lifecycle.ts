import type { CallOptions } from "@quorate/wire/internal";
import type { Hex } from "viem";
import type { CheckStore } from "./check-store.ts";
import { endCheck, getStarted, isAnswer, isLate, requireCheck, withCheckLock } from "./end-check.ts";
import { finishCheck } from "./finish-check.ts";
import { checkAlreadyPaid, validateEnd } from "./parameters.ts";
import { getQueryId, loadByKey, type StoredCheck, toCheckKey } from "./record.ts";
import { type CheckSource, reportChecks } from "./report-results.ts";
import type { CheckClient, CheckSummary, FinishChecksOptions, LifecycleClient } from "./types.ts";

/** A tenth of the reads that a relay allows one source by default. */
const POLL_GAP_MS = 100;

/** See `CheckLifecycle.finishChecks`. */
export function finishChecks(
  client: LifecycleClient,
  options: FinishChecksOptions,
  warn: (message: string) => void,
): Promise<void> {
  const { checkStore } = client;
  const source: CheckSource<Hex> = {
    list: checkStore.unreportedIds,
    getId: async (key) => (await loadByKey(client, key))?.id,
    finish: (id) => finishCheck(client, id, { wait: false, signal: options.signal }),
    // Without the signal, so that stopping in `onResult` doesn't repeat that result.
    markReported: (check) =>
      withCheckLock(client, check, () => checkStore.markReported(toCheckKey(client, check.id)), undefined),
    warn,
    gapMs: POLL_GAP_MS,
  };
  return reportChecks(source, options);
}

/** See `CheckLifecycle.listChecks`. */
export async function listChecks(client: LifecycleClient): Promise<readonly CheckSummary[]> {
  const checks: CheckSummary[] = [];
  for (const key of await client.checkStore.ids()) {
    const record = await loadByKey(client, key);
    if (record !== undefined) checks.push(summarize(client, record));
  }
  return checks.sort((a, b) => a.deadline - b.deadline);
}

/** See `CheckLifecycle.cancelCheck`. */
export async function cancelCheck(
  client: LifecycleClient,
  id: string,
  options: CallOptions = {},
): Promise<CheckSummary> {
  validateEnd("cancelCheck", id, options);
  const check = await endIfOpen(client, id, options.signal);
  if (isAnswer(check.status)) throw checkAlreadyPaid(id);
  return check;
}

/** See `CheckLifecycle.eraseCheck`. */
export async function eraseCheck(
  client: CheckClient & { readonly checkStore: Pick<CheckStore, "delete"> },
  id: string,
  options: CallOptions = {},
): Promise<void> {
  validateEnd("eraseCheck", id, options);

  // The check goes last, so that an interrupted call can be repeated.
  const erase = async (record: StoredCheck): Promise<void> => {
    const queryId = getQueryId(record);
    if (queryId !== undefined) await client.queryStore.delete(queryId);
    await client.checkStore.delete(toCheckKey(client, id));
  };
  await withCheckLock(client, await endIfOpen(client, id, options.signal), erase, options.signal);
}

async function endIfOpen(client: CheckClient, id: string, signal: AbortSignal | undefined): Promise<CheckSummary> {
  const record = await requireCheck(client, { id });
  const started = getStarted(record);
  const { status } = summarize(client, record);

  const ending = await endCheck(
    client,
    started,
    status === "pending" ? { status: "expired", isCanceled: true } : { status },
    signal,
  );
  if (ending === undefined) throw checkAlreadyPaid(id);
  return { ...started, ...ending };
}

function summarize(client: CheckClient, record: StoredCheck): CheckSummary {
  const started = getStarted(record);
  if ("ending" in record) return { ...started, ...record.ending };
  if (record.outcome === "declined") return { ...started, status: "declined" };
  return { ...started, status: record.outcome === undefined && isLate(client, started) ? "expired" : "pending" };
}
