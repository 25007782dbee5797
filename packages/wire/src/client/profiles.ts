import type { Address, MarketDomain } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import { assertFresh } from "../envelope.ts";
import { MAX_CLOCK_SKEW_S, MAX_PAGE_PROFILES, MAX_PRESENCE_LIFETIME_S, MAX_PROFILE_BYTES } from "../limits.ts";
import { profilePageSchema, termsPageSchema } from "../pages.ts";
import {
  type ProfileRecord,
  profileRecordSchema,
  verifyAgentProfile,
  verifyPresence,
  verifyProfile,
} from "../profile.ts";
import { type TermsStatement, termsStatementSchema, verifyTerms } from "../provider-terms.ts";
import { type Route, routes, routeUrl } from "../routes.ts";
import { badResponse, exchangeBytes, parseJson } from "./transport.ts";
import type { RelayClientOptions } from "./types.ts";

/** Room for a profile, its presence and the surrounding JSON. */
const MAX_RECORD_BYTES = MAX_PROFILE_BYTES + 2_048;

/** Maximum profiles to read from one relay. */
const MAX_LIST_PROFILES = 5_000;

/** A correctly signed record. One that an agent signed has yet to be confirmed. */
export type SignedRecord = ProfileRecord & { readonly isByAgent: boolean };

/** How to ask one relay for profiles. */
export type ProfileRequest = {
  readonly fetch: typeof fetch;
  readonly url: string;
  readonly domain: MarketDomain;
  /** The current time in Unix seconds. */
  readonly nowS: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
};

async function getJson(request: ProfileRequest, url: string, maxBytes: number): Promise<unknown> {
  const { fetch: fetch_, timeoutMs, signal } = request;
  const headers = { accept: "application/json" };
  return parseJson(await exchangeBytes(fetch_, { url, method: "GET", headers, signal, timeoutMs, maxBytes }), url);
}

/** Returns a record's valid parts, or undefined if its profile is invalid. */
async function checkRecord(json: unknown, request: ProfileRequest): Promise<SignedRecord | undefined> {
  const parsed = profileRecordSchema.safeParse(json);
  if (!parsed.success) return undefined;
  const { profile, presence } = parsed.data;
  const { nowS, domain } = request;
  if (profile.expiry <= nowS || profile.createdAt > nowS + MAX_CLOCK_SKEW_S) return undefined;
  const isByAgent = !(await verifyProfile(profile, domain));
  if (isByAgent && !(await verifyAgentProfile(profile, domain))) return undefined;

  const isPresent = presence && isFresh(presence, nowS) && (await verifyPresence(presence, profile, domain));
  return isPresent ? { profile, presence, isByAgent } : { profile, isByAgent };
}

/** Drops one relay's records whose agent isn't confirmed. A failure of the chain costs no other record. */
export async function keepConfirmed(
  records: readonly SignedRecord[],
  confirmAgents: RelayClientOptions["confirmAgents"],
): Promise<readonly ProfileRecord[]> {
  const claims = records.filter(({ isByAgent }) => isByAgent).map(({ profile }) => profile);
  const confirmed = new Set(claims.length === 0 ? [] : await confirmAgents?.(claims).catch(() => []));
  return records.filter(({ profile, isByAgent }) => !isByAgent || confirmed.has(profile));
}

function isFresh(presence: { createdAt: number; expiry: number }, nowS: number): boolean {
  try {
    // An expired presence still shows when a provider was last seen.
    assertFresh({ ...presence, expiry: Math.max(presence.expiry, nowS + 1) }, nowS, Number.POSITIVE_INFINITY);
    return presence.expiry - presence.createdAt <= MAX_PRESENCE_LIFETIME_S;
  } catch {
    return false;
  }
}

/** Reads a paginated list that is sorted by provider. */
async function readPages(
  request: ProfileRequest,
  route: Route,
  pageOf: (json: unknown) => { readonly items: readonly unknown[]; readonly next?: Address | undefined } | undefined,
  take: (item: unknown) => void | Promise<void>,
): Promise<void> {
  let after: Address | undefined;
  let read = 0;
  do {
    const url = routeUrl(request.url, route, {}, { after });
    const page = pageOf(await getJson(request, url, MAX_PAGE_PROFILES * MAX_RECORD_BYTES));
    if (page === undefined) throw badResponse(url, "it isn't a page of providers");
    for (const [index, item] of page.items.entries()) {
      if (index % 8 === 7) await new Promise((resolve) => setTimeout(resolve, 0));
      await take(item);
    }
    read += page.items.length;
    const { next } = page;
    // Cursors must increase, or the same page would be requested forever.
    if (next === undefined || page.items.length === 0) break;
    if (after !== undefined && next.toLowerCase() <= after.toLowerCase()) break;
    after = next;
  } while (read < MAX_LIST_PROFILES);
}

/** Reads all valid profiles from one relay. */
export async function readProfiles(request: ProfileRequest): Promise<readonly SignedRecord[]> {
  const records: SignedRecord[] = [];
  const pageOf = (json: unknown) => {
    const { data } = profilePageSchema.safeParse(json);
    return data && { items: data.profiles, next: data.next };
  };
  await readPages(request, routes.getProfiles, pageOf, async (item) => {
    const record = await checkRecord(item, request);
    if (record !== undefined) records.push(record);
  });
  return records;
}

/** Reads all unexpired terms from one relay, by lowercase provider address. Signers aren't checked yet. */
export async function readTermsList(request: ProfileRequest): Promise<ReadonlyMap<string, TermsStatement>> {
  const found = new Map<string, TermsStatement>();
  const pageOf = (json: unknown) => {
    const { data } = termsPageSchema.safeParse(json);
    return data && { items: data.terms, next: data.next };
  };
  await readPages(request, routes.getTerms, pageOf, (item) => {
    const { data } = termsStatementSchema.safeParse(item);
    if (data !== undefined && data.expiry > request.nowS && isFresh(data, request.nowS))
      found.set(data.provider.toLowerCase(), data);
  });
  return found;
}

/** Selects each provider's newest terms that its profile authorizes, in the order of the profiles. */
export async function newestTerms(
  lists: readonly ReadonlyMap<string, TermsStatement>[],
  records: readonly ProfileRecord[],
  domain: MarketDomain,
): Promise<readonly TermsStatement[]> {
  const newest: TermsStatement[] = [];
  for (const { profile } of records) {
    const candidates = lists
      .flatMap((list) => list.get(profile.provider.toLowerCase()) ?? [])
      .sort((a, b) => b.createdAt - a.createdAt);
    for (const candidate of candidates) {
      if (!(await verifyTerms(candidate, profile, domain))) continue;
      newest.push(candidate);
      break;
    }
  }
  return newest;
}

/**
 * Reads one provider's profile from one relay.
 *
 * @throws QuorateError `PROFILE_NOT_FOUND` as the relay says, or `RELAY_BAD_RESPONSE`
 */
export async function readProfile(request: ProfileRequest, provider: Address): Promise<SignedRecord> {
  const url = routeUrl(request.url, routes.getProfile, { provider }, { signer: "any" });
  const record = await checkRecord(await getJson(request, url, MAX_RECORD_BYTES), request);
  if (record === undefined || !isAddressEqual(record.profile.provider, provider)) {
    throw badResponse(url, "it isn't a valid profile for this provider");
  }
  return record;
}

/** Merges relays' valid records into each provider's newest profile and matching presence, sorted by provider. */
export async function newestRecords(
  lists: readonly (readonly ProfileRecord[])[],
  domain: MarketDomain,
): Promise<readonly ProfileRecord[]> {
  const byProvider = new Map<string, ProfileRecord[]>();
  for (const record of lists.flat()) {
    const key = record.profile.provider.toLowerCase();
    byProvider.set(key, [...(byProvider.get(key) ?? []), record]);
  }
  const newest: ProfileRecord[] = [];
  for (const [, records] of [...byProvider].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const [{ profile }] = records.sort((a, b) => b.profile.createdAt - a.profile.createdAt) as [ProfileRecord];
    const presences = records.flatMap(({ presence }) => presence ?? []).sort((a, b) => b.createdAt - a.createdAt);
    // Ignore a presence signed by a key that the newest profile no longer lists.
    let presence: ProfileRecord["presence"];
    for (const candidate of presences) {
      if (!(await verifyPresence(candidate, profile, domain))) continue;
      presence = candidate;
      break;
    }
    newest.push(presence === undefined ? { profile } : { profile, presence });
  }
  return newest;
}
