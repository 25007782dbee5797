import type { Address, Hex, MarketDomain } from "@quorate/core/internal";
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
} from "@quorate/wire/internal";
import { type Compilable, sql } from "kysely";
import { getAddress } from "viem";
import { admitProfile } from "./admission/profiles.ts";
import type { RelayLimits } from "./config.ts";
import { type Database, retryConflicts } from "./store/database.ts";

/** Serialized items in the order of their providers, and the cursor for the next page. */
export type ProviderPage = { readonly items: readonly string[]; readonly next: Address | undefined };

/** A relay's profile store, which keeps each provider's newest profile. */
export type ProfileStore = {
  /**
   * Stores a verified profile durably.
   *
   * @returns True if it's new.
   * @throws QuorateError `OUTDATED`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  put(profile: Profile, digest: Hex, source: string, trusted: boolean): Promise<boolean>;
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
  get(provider: Address, nowS: number): Promise<string | undefined>;
  /** A page of records after a provider. */
  page(after: Address | undefined, nowS: number): Promise<ProviderPage>;
  /** A page of current terms after a provider. */
  pageOfTerms(after: Address | undefined, nowS: number): Promise<ProviderPage>;
  /** Removes expired profiles, and returns the count. */
  removeExpired(nowS: number): Promise<number>;
  /** Number of profiles. */
  total(): Promise<number>;
};

/** The lock for adding a provider, which is rare. Updates only lock their own provider. */
const NEW_PROFILES = "profiles";

/** Opens a relay's profile store. */
export function openProfiles(db: Database, limits: RelayLimits): ProfileStore {
  const { query } = db;
  const profiles = query.selectFrom("profiles");
  const selectRecords = (nowS: number) =>
    profiles
      .leftJoin("statements", (join) =>
        join.onRef("statements.provider", "=", "profiles.provider").on("kind", "=", "presence"),
      )
      .select(["profiles.provider", "profiles.json as profile", "statements.json as presence"])
      .where("profiles.expiry", ">", nowS);

  /** Checks the quotas for a new provider. Returns a query that finds a row once they no longer hold. */
  async function admit(source: string, trusted: boolean): Promise<Compilable> {
    const counts = profiles.select(({ fn }) => [
      fn.countAll<number>().as("total"),
      fn.countAll<number>().filterWhere("is_trusted", "in", [false, trusted]).as("taken"),
      fn.countAll<number>().filterWhere("source", "=", source).as("own"),
    ]);
    const [[{ total, taken, own } = { total: 0, taken: 0, own: 0 }]] = await db.read(counts);
    const slack = admitProfile({ total, taken, own }, trusted, limits);

    return query
      .selectFrom(counts.as("counts"))
      .select("total")
      .where((eb) =>
        eb.or([eb("total", ">=", limits.profiles), eb("taken", ">", taken + slack), eb("own", ">", own + slack)]),
      );
  }

  async function put(profile: Profile, digest: Hex, source: string, trusted: boolean): Promise<boolean> {
    const provider = profile.provider.toLowerCase();
    const stored = profiles.select(["digest", "created_at"]).where("provider", "=", provider);
    const [[known]] = await db.read(stored);
    if (known?.digest === digest) return false;
    if (known !== undefined && known.created_at >= profile.createdAt) {
      throw relayError(
        "OUTDATED",
        `This relay has a profile for ${profile.provider} from ${known.created_at}, and yours is from ` +
          `${profile.createdAt}. Sign a new one.`,
      );
    }
    const json = JSON.stringify(encodeProfile(profile));
    const row = { digest, created_at: profile.createdAt, expiry: profile.expiry, source, is_trusted: trusted, json };
    const accounts = [...new Set([provider, ...profile.body.agents.map((agent) => agent.toLowerCase())])];
    await db.write({
      locks: known === undefined ? [provider, NEW_PROFILES] : [provider],
      unless: [
        stored.where("created_at", ">=", profile.createdAt),
        ...(known === undefined ? [await admit(source, trusted)] : []),
      ],
      statements: [
        query
          .insertInto("profiles")
          .values({ provider, ...row })
          .onConflict((conflict) => conflict.column("provider").doUpdateSet(row)),
        query.deleteFrom("profile_accounts").where("provider", "=", provider).where("account", "not in", accounts),
        query
          .insertInto("profile_accounts")
          .values(accounts.map((account) => ({ account, provider })))
          .onConflict((conflict) => conflict.doNothing()),
      ],
    });
    return true;
  }

  /** Stores an agent's statement about its provider. A foreign key rejects it if the agent is dismissed meanwhile. */
  async function putStatement(
    { provider: address, sender, createdAt, expiry }: Presence | TermsStatement,
    { kind, encoded, nowS }: { readonly kind: "presence" | "terms"; readonly encoded: unknown; readonly nowS: number },
    verify: (profile: Profile) => readonly Promise<boolean>[],
  ): Promise<void> {
    const provider = address.toLowerCase();
    const [[known]] = await db.read(
      profiles.select("json").where("provider", "=", provider).where("expiry", ">", nowS),
    );
    if (known === undefined) {
      throw relayError("PROFILE_NOT_FOUND", `This relay has no profile for ${address}. Upload the profile first.`);
    }
    const profile = parseWire(profileSchema, JSON.parse(known.json), "INVALID_PROFILE", "The stored profile");
    if (!(await Promise.all(verify(profile))).includes(true)) {
      throw relayError(
        "BAD_SIGNATURE",
        `It is not signed by ${address} or by an agent of its profile, for a market of this relay.`,
      );
    }
    const row = { sender: sender.toLowerCase(), created_at: createdAt, expiry, json: JSON.stringify(encoded) };
    const upsert = query
      .insertInto("statements")
      .values({ provider, kind, ...row })
      .onConflict((conflict) =>
        conflict.columns(["provider", "kind"]).doUpdateSet(row).where("statements.created_at", "<=", createdAt),
      )
      .returning("kind");
    const [stored] = await db.write({ locks: [provider], statements: [upsert] });
    if (stored.length === 0) throw relayError("OUTDATED", "This relay already has a newer one.");
  }

  return {
    put: (...given) => retryConflicts(() => put(...given)),
    putPresence: (presence, markets, nowS) =>
      retryConflicts(() =>
        putStatement(presence, { kind: "presence", encoded: encodePresence(presence), nowS }, (profile) =>
          markets.map((market) => verifyPresence(presence, profile, market)),
        ),
      ),
    putTerms: (terms, markets, nowS) =>
      retryConflicts(() =>
        putStatement(terms, { kind: "terms", encoded: encodeTerms(terms), nowS }, (profile) =>
          markets.map((market) => verifyTerms(terms, profile, market)),
        ),
      ),
    async get(provider, nowS) {
      const [[row]] = await db.read(selectRecords(nowS).where("profiles.provider", "=", provider.toLowerCase()));
      return row && toRecord(row);
    },
    async page(after, nowS) {
      const [rows] = await db.read(
        selectRecords(nowS)
          .where("profiles.provider", ">", after?.toLowerCase() ?? "")
          .orderBy("profiles.provider")
          .limit(MAX_PAGE_PROFILES + 1),
      );
      return toPage(rows, toRecord);
    },
    async pageOfTerms(after, nowS) {
      const [rows] = await db.read(
        profiles
          .innerJoin("statements", "statements.provider", "profiles.provider")
          .select(["statements.provider", "statements.json"])
          .where("kind", "=", "terms")
          .where("statements.provider", ">", after?.toLowerCase() ?? "")
          .where("statements.expiry", ">", nowS)
          .where("profiles.expiry", ">", nowS)
          .orderBy("statements.provider")
          .limit(MAX_PAGE_PROFILES + 1),
      );
      return toPage(rows, ({ json }) => json);
    },
    async removeExpired(nowS) {
      // Keep an expired profile as long as an older one could be valid, or anyone could replay that one.
      const expired = query.deleteFrom("profiles").where("created_at", "<=", nowS - MAX_PROFILE_LIFETIME_S);
      const [removed] = await db.write({ locks: [NEW_PROFILES], statements: [expired.returning("provider")] });
      return removed.length;
    },
    total: async () => (await db.read(profiles.select(sql<number>`count(*)`.as("total"))))[0][0]?.total ?? 0,
  };
}

/** Drops the lookahead row, and returns the cursor for the next page. */
function toPage<T extends { readonly provider: string }>(
  found: readonly T[],
  toJson: (row: T) => string,
): ProviderPage {
  const rows = found.slice(0, MAX_PAGE_PROFILES);
  const last = found.length > rows.length ? rows.at(-1) : undefined;
  return { items: rows.map(toJson), next: last && getAddress(last.provider) };
}

function toRecord({ profile, presence }: { readonly profile: string; readonly presence: string | null }): string {
  return presence === null ? `{"profile":${profile}}` : `{"profile":${profile},"presence":${presence}}`;
}
