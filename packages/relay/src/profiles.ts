import type { DatabaseSync } from "node:sqlite";
import type { Address, Hex, MarketDomain } from "@quorate/core";
import { hasShare, inTransaction } from "@quorate/service";
import {
  encodePresence,
  encodeProfile,
  encodeTerms,
  MAX_PAGE_PROFILES,
  MAX_PROFILE_LIFETIME_S,
  type Presence,
  type Profile,
  parseWire,
  profileSchema,
  relayError,
  type TermsStatement,
  verifyPresence,
  verifyTerms,
} from "@quorate/wire";
import { getAddress } from "viem";
import type { RelayLimits } from "./config.ts";

/** A relay's profile store, which keeps each provider's newest profile. */
export type ProfileStore = {
  /**
   * Stores a verified profile durably.
   *
   * @returns True if it's new.
   * @throws QuorateError `OUTDATED`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  put(profile: Profile, digest: Hex, source: string, trusted: boolean): boolean;
  /**
   * Stores a heartbeat of a provider with a stored profile.
   *
   * @throws QuorateError `PROFILE_NOT_FOUND`, `BAD_SIGNATURE`, `OUTDATED`
   */
  putPresence(presence: Presence, markets: readonly MarketDomain[], nowS: number): Promise<void>;
  /**
   * Stores the terms of a provider with a stored profile.
   *
   * @throws QuorateError `PROFILE_NOT_FOUND`, `BAD_SIGNATURE`, `OUTDATED`
   */
  putTerms(terms: TermsStatement, markets: readonly MarketDomain[], nowS: number): Promise<void>;
  /** A provider's record as JSON. */
  get(provider: Address, nowS: number): string | undefined;
  /** A page of records after a provider, as JSON, ordered by address. */
  page(after: Address | undefined, nowS: number): { records: readonly string[]; next: Address | undefined };
  /** A page of current terms after a provider, as JSON, ordered by address. */
  pageOfTerms(after: Address | undefined, nowS: number): { terms: readonly string[]; next: Address | undefined };
  /** Removes expired profiles, and returns the count. */
  removeExpired(nowS: number): number;
  /** Number of profiles. */
  total(): number;
};

type Row = {
  provider: string;
  digest: string;
  created_at: number;
  profile: string;
  presence_at: number | null;
  presence: string | null;
  terms_at: number | null;
  terms: string | null;
};

/** Opens a relay's profile store. */
export function openProfiles(db: DatabaseSync, limits: RelayLimits): ProfileStore {
  const select = db.prepare("SELECT * FROM profiles WHERE provider = ?");
  const selectLive = db.prepare("SELECT * FROM profiles WHERE provider = ? AND expiry > ?");
  const selectPage = db.prepare(
    `SELECT * FROM profiles WHERE provider > ? AND expiry > ? ORDER BY provider LIMIT ${MAX_PAGE_PROFILES + 1}`,
  );
  const selectTerms = db.prepare(
    `SELECT provider, terms FROM profiles WHERE terms IS NOT NULL AND provider > ? AND expiry > ? AND terms_until > ?
     ORDER BY provider LIMIT ${MAX_PAGE_PROFILES + 1}`,
  );
  const count = db.prepare("SELECT count(*) AS items FROM profiles");
  const countStrangers = db.prepare("SELECT count(*) AS items FROM profiles WHERE trusted = 0");
  const countSource = db.prepare("SELECT count(*) AS items FROM profiles WHERE source = ?");
  const upsert = db.prepare(
    `INSERT INTO profiles (provider, digest, created_at, expiry, source, trusted, profile) VALUES (?, ?, ?, ?, ?, ?, ?)
     ON CONFLICT (provider) DO UPDATE SET digest = excluded.digest, created_at = excluded.created_at,
       expiry = excluded.expiry, source = excluded.source, trusted = excluded.trusted, profile = excluded.profile`,
  );
  const dropPresence = db.prepare("UPDATE profiles SET presence = NULL, presence_at = NULL WHERE provider = ?");
  const setPresence = db.prepare("UPDATE profiles SET presence = ?, presence_at = ? WHERE provider = ?");
  const dropTerms = db.prepare("UPDATE profiles SET terms = NULL, terms_at = NULL WHERE provider = ?");
  const setTerms = db.prepare("UPDATE profiles SET terms = ?, terms_at = ?, terms_until = ? WHERE provider = ?");
  // Keep an expired profile as long as an older one could be valid, or anyone could replay that one.
  const expired = db.prepare(`DELETE FROM profiles WHERE created_at <= ? - ${MAX_PROFILE_LIFETIME_S}`);

  const number = (row: unknown): number => (row as { items: number }).items;

  function admit(source: string, trusted: boolean): void {
    const { profiles: total, strangerShare, sourceShare } = limits;
    const max = trusted ? total : Math.max(1, Math.floor((total * strangerShare) / 100));
    const taken = number(trusted ? count.get() : countStrangers.get());
    if (taken >= max || number(count.get()) >= total) {
      throw relayError("RELAY_FULL", "The relay has no room for more profiles. Use other relays.");
    }
    const own = number(countSource.get(source));
    if (trusted || hasShare({ most: max, mostOfSource: (max * sourceShare) / 100 }, taken, own)) return;
    throw relayError("SOURCE_QUOTA_EXCEEDED", "Your address has reached its limit of profiles.");
  }

  /** Stores an agent's statement about its provider, if the stored profile lists that agent. */
  async function keepStatement<T extends Presence | TermsStatement>(
    statement: T,
    { markets, nowS }: { readonly markets: readonly MarketDomain[]; readonly nowS: number },
    verify: (statement: T, profile: Profile, market: MarketDomain) => Promise<boolean>,
    latestOf: (row: Row) => number | null,
    keep: (provider: string) => void,
  ): Promise<void> {
    const provider = statement.provider.toLowerCase();
    const row = selectLive.get(provider, nowS) as Row | undefined;
    if (row === undefined) {
      throw relayError(
        "PROFILE_NOT_FOUND",
        `This relay has no profile for ${statement.provider}. Upload the profile first.`,
      );
    }
    const profile = parseWire(profileSchema, JSON.parse(row.profile), "INVALID_PROFILE", "The stored profile");
    const verdicts = await Promise.all(markets.map((market) => verify(statement, profile, market)));
    if (!verdicts.includes(true)) {
      throw relayError(
        "BAD_SIGNATURE",
        `It is not signed by ${statement.provider} or by an agent of its profile, for a market of this relay.`,
      );
    }
    const isKept = inTransaction(db, () => {
      const latest = select.get(provider) as Row | undefined;
      if (latest?.digest !== row.digest) return false;
      if ((latestOf(latest) ?? -1) > statement.createdAt)
        throw relayError("OUTDATED", "This relay already has a newer one.");
      keep(provider);
      return true;
    });
    // The profile changed during signature verification, so its agents may be different now.
    if (!isKept) await keepStatement(statement, { markets, nowS }, verify, latestOf, keep);
  }

  const store: ProfileStore = {
    put: (profile, digest, source, trusted) =>
      inTransaction(db, () => {
        const provider = profile.provider.toLowerCase();
        const known = select.get(provider) as Row | undefined;
        if (known?.digest === digest) return false;
        if (known !== undefined && known.created_at >= profile.createdAt) {
          throw relayError(
            "OUTDATED",
            `This relay has a profile for ${profile.provider} from ${known.created_at}, and yours is from ` +
              `${profile.createdAt}. Sign a new one.`,
          );
        }
        if (known === undefined) admit(source, trusted);
        const json = JSON.stringify(encodeProfile(profile));
        upsert.run(provider, digest, profile.createdAt, profile.expiry, source, trusted ? 1 : 0, json);
        const speakers = [profile.provider, ...profile.body.agents].map((key) => key.toLowerCase());
        const isOfOther = (json: string | null | undefined): boolean =>
          json != null && !speakers.includes((JSON.parse(json) as { sender: string }).sender);
        if (isOfOther(known?.presence)) dropPresence.run(provider);
        if (isOfOther(known?.terms)) dropTerms.run(provider);
        return true;
      }),
    putPresence: (presence, markets, nowS) =>
      keepStatement(
        presence,
        { markets, nowS },
        verifyPresence,
        (row) => row.presence_at,
        (provider) => setPresence.run(JSON.stringify(encodePresence(presence)), presence.createdAt, provider),
      ),
    putTerms: (terms, markets, nowS) =>
      keepStatement(
        terms,
        { markets, nowS },
        verifyTerms,
        (row) => row.terms_at,
        (provider) => setTerms.run(JSON.stringify(encodeTerms(terms)), terms.createdAt, terms.expiry, provider),
      ),
    get: (provider, nowS) => {
      const row = selectLive.get(provider.toLowerCase(), nowS) as Row | undefined;
      return row && recordJson(row);
    },
    page: (after, nowS) => {
      const { rows, next } = toPage(selectPage.all(after?.toLowerCase() ?? "", nowS) as Row[]);
      return { records: rows.map(recordJson), next };
    },
    pageOfTerms: (after, nowS) => {
      const found = selectTerms.all(after?.toLowerCase() ?? "", nowS, nowS) as { provider: string; terms: string }[];
      const { rows, next } = toPage(found);
      return { terms: rows.map(({ terms }) => terms), next };
    },
    removeExpired: (nowS) => Number(expired.run(nowS).changes),
    total: () => number(count.get()),
  };
  return store;
}

/** Drops the lookahead row, and returns the cursor for the next page. */
function toPage<T extends { readonly provider: string }>(
  found: readonly T[],
): { readonly rows: readonly T[]; readonly next: Address | undefined } {
  const rows = found.slice(0, MAX_PAGE_PROFILES);
  const last = found.length > rows.length ? rows.at(-1) : undefined;
  return { rows, next: last && getAddress(last.provider) };
}

function recordJson(row: Row): string {
  return row.presence === null ? `{"profile":${row.profile}}` : `{"profile":${row.profile},"presence":${row.presence}}`;
}
