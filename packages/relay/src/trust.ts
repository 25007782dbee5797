// Whom a relay trusts: the accounts that its operator lists or its market admits, and the agents in their profiles.
import type { Address } from "@quorate/core";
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

export function createTrust(db: Database, listed: readonly Address[], getMembers: () => readonly Address[]): Trust {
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
      .where("provider", "in", ["", ...fixed, ...toLowerCase(getMembers())]);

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
