import { isQuorateError, systemClock } from "@quorate/core/internal";
import { handedOver, listHandovers } from "@quorate/wire/internal";
import { completeDraft, resolvePerson } from "../asker/prepare-query.ts";
import type { QueryRecord } from "../storage/record.ts";
import { parseConsentFile } from "../subject/handover.ts";
import { requireCheck } from "./end-check.ts";
import { toLinkSecret } from "./invitation.ts";
import { type CheckOutcome, type CheckRecord, loadCheck, type StoredCheck, saveCheck, toCheckKey } from "./record.ts";
import { openReply, type Reply } from "./reply.ts";
import type { CheckClient, FinishCheckOptions } from "./types.ts";

type Decision = { readonly outcome: CheckOutcome; readonly query?: QueryRecord };

const POLL_MS = 1_000;

/** Stores the first reply that fits a check, and returns the check. With `wait`, it waits for one until the check ends. */
export async function receiveOutcome(
  client: CheckClient,
  check: Parameters<typeof requireCheck>[1],
  options: FinishCheckOptions,
): Promise<StoredCheck> {
  const record = await requireCheck(client, check);
  if ("ending" in record || record.outcome !== undefined) return record;

  await storeReply(client, record, options);
  return await requireCheck(client, check);
}

async function storeReply(client: CheckClient, record: CheckRecord, options: FinishCheckOptions): Promise<void> {
  const decision = await findDecision(client, record, options);
  options.signal?.throwIfAborted();
  if (decision === undefined) return;

  // Concurrent calls may see different replies. Only one becomes the check's query, so only one is ever paid for.
  const decideOnce = async (): Promise<void> => {
    if (!(await isUndecided(client, record))) return;

    const { outcome, query } = decision;
    const isNew = query !== undefined && (await client.queryStore.get(query.queryId)) === undefined;
    if (isNew) await client.queryStore.put(query);
    await saveCheck(client, { ...record, outcome });
  };
  await client.sending(decideOnce, toCheckKey(client, record.id), options.signal);
}

/** False once another call has stored a reply, ended the check, or erased it and reused its ID. */
async function isUndecided(client: CheckClient, { id, privateKey }: CheckRecord): Promise<boolean> {
  const current = await loadCheck(client, id);
  return current?.version === 1 && current.privateKey === privateKey && current.outcome === undefined;
}

async function findDecision(
  client: CheckClient,
  record: CheckRecord,
  { wait = true, signal }: FinishCheckOptions,
): Promise<Decision | undefined> {
  const { relays, clock = systemClock } = client;
  const isLate = (): boolean => clock.now() >= record.deadline * 1_000;
  if (isLate()) return undefined;

  const over = new AbortController();
  const timer = setInterval(async () => {
    // If the store fails, the caller's next read says so.
    if (isLate() || !(await isUndecided(client, record).catch(() => false))) over.abort();
  }, POLL_MS);
  const either = AbortSignal.any(signal === undefined ? [over.signal] : [over.signal, signal]);

  const secret = toLinkSecret(record.invitation);
  const messages = wait ? handedOver(relays, secret, { signal: either }) : listHandovers(relays, secret, { signal });
  try {
    for await (const json of messages) {
      const reply = await openReply(json, { secret, privateKey: record.privateKey, domain: relays.domain });
      const decision = reply && (await toDecision(record, reply));
      if (decision !== undefined) return decision;
    }
    return undefined;
  } finally {
    clearInterval(timer);
  }
}

/** Undefined for a consent to anything but this query about the person that the asker named. */
async function toDecision({ draft, papers: document }: CheckRecord, reply: Reply): Promise<Decision | undefined> {
  if (reply === "declined") return { outcome: reply };

  try {
    // The identity comes from the asker's own record. A reply can only change its spelling.
    const identity = await resolvePerson(document, reply.papers);
    const query = completeDraft(draft, { subjectKey: reply.subjectKey, ...identity, root: reply.root });
    const { consent } = parseConsentFile(reply.consent, query.queryId);
    return { outcome: { queryId: query.queryId, consent }, query };
  } catch (error) {
    if (isQuorateError(error)) return undefined;
    throw error;
  }
}
