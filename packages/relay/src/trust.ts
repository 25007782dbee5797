// Whom a relay trusts: the accounts that its operator lists or its market admits, and the agents in their profiles.
import type { Address } from "@quorate/core/internal";
import { MAX_PRESENCE_LIFETIME_S } from "@quorate/wire/internal";
import type { Compilable } from "kysely";
import type { Database } from "./store/database.ts";

/** A relay's trusted accounts. They can change while it runs. */
export type Trust = {
  /** Whether it trusts anybody. */
  hasAny(): boolean;
  /** Whether an account is listed or admitted. */
  has(account: string): boolean;
  /** Selects those of the lowercase accounts that a trusted provider's profile names. */
  selectAgents(accounts: readonly string[]): Compilable<{ account: string }>;
  /** Whether an account is trusted, in either way. */
  isTrusted(account: Address): Promise<boolean>;
};

export function createTrust(
  db: Database,
  listed: readonly Address[],
  getMembers: () => readonly Address[],
  nowS: () => number,
): Trust {
  const toLowerCase = (accounts: readonly Address[]): string[] => accounts.map((account) => account.toLowerCase());
  const fixed = new Set(toLowerCase(listed));

  const has = (account: string): boolean =>
    fixed.has(account.toLowerCase()) || toLowerCase(getMembers()).includes(account.toLowerCase());

  // SQL has no empty lists.
  const selectAgents = (accounts: readonly string[]): Compilable<{ account: string }> =>
    db.query
      .selectFrom("profile_accounts")
      .select("account")
      .where("account", "in", accounts)
      .where("provider", "in", ["", ...fixed, ...toLowerCase(getMembers())])
      // An agent that signs its own profile has to renew it, which it can't once it's revoked.
      .where(({ not, exists, selectFrom }) => {
        const lapsed = selectFrom("profiles")
          .select("profiles.provider")
          .whereRef("profiles.provider", "=", "profile_accounts.provider")
          .where("expiry", "<=", nowS())
          .where((eb) => eb(eb("expiry", "-", eb.ref("created_at")), "<=", MAX_PRESENCE_LIFETIME_S));
        return not(exists(lapsed));
      });

  return {
    hasAny: () => fixed.size + getMembers().length > 0,
    has,
    selectAgents,
    async isTrusted(account) {
      if (has(account)) return true;

      const [agents] = await db.read(selectAgents([account.toLowerCase()]));
      return agents.length > 0;
    },
  };
}
