import { untilAborted } from "@quorate/core/internal";
import type { JobReference } from "@quorate/wire/internal";
import { type Address, isAddressEqual } from "viem";
import { shareRead } from "../../../chain/reading/share-read.ts";
import { getProviderHistory, type ProviderHistory } from "../../../market/trust/history.ts";
import {
  readTrackRecord,
  type TrackRecordQuery,
  type TrackRecordStore,
} from "../../../market/trust/read-track-record.ts";
import { explain, type RequesterContext } from "../context.ts";
import { type KnownProvider, listProviders } from "./list-providers.ts";

const LISTING_MS = 5_000;
const RECORD_MAX_AGE_MS = 60_000;
/** Offers are judged one at a time, so a stranger's can't start a long search. */
const MAX_REQUESTS_PER_OFFER = 12;
/** Anyone can publish a profile. The others are looked up when they make an offer. */
const MAX_PREPARED_PROVIDERS = 16;

const preparations = new WeakMap<TrackRecordStore, { readonly done: Promise<void>; endedAt: number }>();

/** Looks up the track record of an unlisted provider that made an offer. If that fails, the record is in doubt. */
export async function lookUpHistory(
  context: RequesterContext,
  store: TrackRecordStore,
  requester: Address,
  provider: Address,
): Promise<ProviderHistory> {
  const query = { ...getQuery(context, store, requester, provider), maxRequests: MAX_REQUESTS_PER_OFFER };
  const read = (): Promise<ProviderHistory> => readTrackRecord(context.client, query);

  try {
    return await shareRead(context.client, getKey(query), RECORD_MAX_AGE_MS, read);
  } catch (error) {
    const any = Number.MAX_SAFE_INTEGER;
    const doubt = explain(error).message.replace(/\.$/, "");
    return { ...getProviderHistory(new Map(), provider), unread: { aligned: any, faults: any, missed: any, doubt } };
  }
}

/**
 * Reads the track records of the unlisted providers that are online, however long that takes. It comes before a request,
 * so that no offer expires meanwhile. Requests that are made together share it.
 *
 * @throws The signal's reason.
 */
export async function prepareHistory(
  context: RequesterContext,
  store: TrackRecordStore,
  requester: Address,
  signal: AbortSignal | undefined,
): Promise<void> {
  let shared = preparations.get(store);
  if (shared === undefined || performance.now() - shared.endedAt >= RECORD_MAX_AGE_MS) {
    const started = { done: readOnlineRecords(context, store, requester, signal), endedAt: Number.POSITIVE_INFINITY };
    void started.done.then(() => Object.assign(started, { endedAt: signal?.aborted ? -Infinity : performance.now() }));
    preparations.set(store, started);
    shared = started;
  }

  // A derived signal, so that no listener stays on the caller's.
  await Promise.race([shared.done, untilAborted(AbortSignal.any(signal === undefined ? [] : [signal]))]);
  signal?.throwIfAborted();
}

/** Never rejects: a provider whose record is missing is refused, with the reason. */
async function readOnlineRecords(
  context: RequesterContext,
  store: TrackRecordStore,
  requester: Address,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { client, trustPolicy: policy, logger } = context;
  const listed = [...policy.allow, ...policy.deny];
  const unlisted = (await listShared(context))
    .filter(({ isOnline }) => isOnline)
    .map(({ profile }) => profile.provider)
    .filter((provider) => !listed.some((entry) => isAddressEqual(entry.provider, provider)));

  for (const provider of unlisted.slice(0, MAX_PREPARED_PROVIDERS)) {
    const query = { ...getQuery(context, store, requester, provider), maxRequests: Number.POSITIVE_INFINITY, signal };
    try {
      const history = await readTrackRecord(client, query);
      await shareRead(client, getKey(query), 0, async () => history);
    } catch (error) {
      if (!signal?.aborted) logger.warn("offers.record-unread", { provider, ...explain(error) });
      return;
    }
  }
}

type Query = Omit<TrackRecordQuery, "maxRequests">;

function getQuery(context: RequesterContext, store: TrackRecordStore, requester: Address, provider: Address): Query {
  const { trustPolicy: policy, roster, fromBlock, logger } = context;
  const listReferences = async (): Promise<readonly JobReference[]> =>
    (await listShared(context)).find(({ profile }) => isAddressEqual(profile.provider, provider))?.references ?? [];
  return { provider, policy, requester, members: roster?.members, listReferences, fromBlock, store, logger };
}

function getKey({ provider, requester, policy, members }: Query): string {
  return JSON.stringify(["history", provider, requester, policy.allow, policy.history, members]).toLowerCase();
}

/** Profiles only say where to look, so it goes on without them. */
function listShared({ client, relays }: RequesterContext): Promise<readonly KnownProvider[]> {
  return shareRead(client, `providers ${relays.urls}`, LISTING_MS, () => listProviders(relays)).catch(() => []);
}
