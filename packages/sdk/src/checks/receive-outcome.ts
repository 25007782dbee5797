import { isQuorateError, systemClock } from "@quorate/core";
import { handedOver, listHandovers } from "@quorate/wire";
import { completeDraft, resolvePerson } from "../queries/asker/prepare-query.ts";
import type { QueryRecord } from "../queries/storage/record.ts";
import { parseConsentFile } from "../queries/subject/handover.ts";
import { toLinkSecret } from "./invitation.ts";
import { type CheckOutcome, type CheckRecord, loadCheck, saveCheck, toCheckKey } from "./record.ts";
import { openReply, type Reply } from "./reply.ts";
import type { CheckClient, FinishCheckOptions } from "./types.ts";

type Decision = { readonly outcome: CheckOutcome; readonly query?: QueryRecord };

/** The longest delay that a timer takes. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Stores the first reply that fits a check. Undefined if there's none by the deadline, or now without `wait`. */
export async function receiveOutcome(
  client: CheckClient,
  record: CheckRecord,
  options: FinishCheckOptions,
): Promise<CheckOutcome | undefined> {
  const decision = await findDecision(client, record, options);
  options.signal?.throwIfAborted();

  // Concurrent calls may see different replies. Only one becomes the check's query, so only one is ever paid for.
  const decideOnce = async (): Promise<CheckOutcome | undefined> => {
    const earlier = (await loadCheck(client, record.id))?.outcome;
    if (earlier !== undefined || decision === undefined) return earlier;

    const { outcome, query } = decision;
    const isNew = query !== undefined && (await client.queryStore.get(query.queryId)) === undefined;
    if (isNew) await client.queryStore.put(query);
    await saveCheck(client, { ...record, outcome });
    return outcome;
  };
  return await client.sending(decideOnce, toCheckKey(client, record.id), options.signal);
}

async function findDecision(
  { relays, clock = systemClock }: CheckClient,
  record: CheckRecord,
  { wait = true, signal }: FinishCheckOptions,
): Promise<Decision | undefined> {
  const remainingMs = record.deadline * 1_000 - clock.now();
  if (remainingMs <= 0) return undefined;

  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), Math.min(remainingMs, MAX_TIMER_MS));
  const either = AbortSignal.any(signal === undefined ? [deadline.signal] : [deadline.signal, signal]);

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
    clearTimeout(timer);
  }
}

/** Undefined for a consent to anything but this query about the person that the asker named. */
async function toDecision({ draft, papers: document }: CheckRecord, reply: Reply): Promise<Decision | undefined> {
  if (reply === "declined") return { outcome: reply };

  try {
    // The identity comes from the asker's own record. A reply can only change its spelling.
    const person = await resolvePerson(document, reply.papers);
    const query = completeDraft(draft, { subjectKey: reply.subjectKey, person, root: reply.root });
    const { consent } = parseConsentFile(reply.consent, query.queryId);
    return { outcome: { queryId: query.queryId, consent }, query };
  } catch (error) {
    if (isQuorateError(error)) return undefined;
    throw error;
  }
}
