import type { Address, Hex } from "@quorate/core/internal";
import type { Statement } from "@quorate/proofs/internal";
import type { AuditFilter, AuditRow } from "./questions.ts";
import type { State } from "./state.ts";
import { IS_NOT_ERASED } from "./subjects.ts";

/** How a person proved who they are. `reference` is whom they signed in as. */
export type SignIn =
  | { readonly method: "login"; readonly reference: string; readonly issuer: string; readonly account: string }
  | { readonly method: "code"; readonly reference: string }
  | { readonly method: "own key" };

/** Who agreed to what. It holds neither the record nor the answer. */
export type LoggedConsent = {
  /** In Unix seconds. A consent that people signed with their own key is first seen when its asker uses it. */
  readonly at: number;
  readonly signIn: SignIn;
  /** The name that the asker gave itself on the consent page. */
  readonly askerName?: string | undefined;
  readonly statement: Statement;
};

type Entry = {
  readonly subjectId: number;
  readonly query: bigint;
  readonly leaf: bigint;
  readonly asker: Address;
  readonly consentHash: Hex;
  readonly consent: LoggedConsent;
};

/** The audit log's consents. They're kept until their person is erased. */
export type ConsentLog = {
  /** The first entry for a consent counts. */
  add(entry: Entry): void;
  find(consentHash: Hex): LoggedConsent | undefined;
  /** The consents that no asker has used, newest first. */
  listUnused(filter: AuditFilter): readonly AuditRow<Entry>[];
};

/** Opens a state's consent log. */
export function createConsentLog({ db, vault }: State): ConsentLog {
  const insert = db.prepare(
    `INSERT INTO consent_log (hash, query, subject_id, at, body) SELECT ?1, ?2, id, ?4, ?5 FROM subject
     WHERE id = ?3 AND ${IS_NOT_ERASED} ON CONFLICT DO NOTHING`,
  );
  const select = db.prepare("SELECT hash, body FROM consent_log WHERE hash = ?");
  const selectUnused = db.prepare(
    `SELECT id, hash, body FROM consent_log AS given WHERE (?1 IS NULL OR subject_id = ?1) AND at >= ?2 AND id < ?3
     AND NOT EXISTS (SELECT 1 FROM audit WHERE audit.query = given.query AND consent_hash = given.hash)
     ORDER BY id DESC LIMIT ?4`,
  );

  const read = ({ hash, body }: Record<string, unknown>): Entry => vault.open(`consent/${hash}`, body as Uint8Array);

  return {
    add(entry) {
      const { consentHash, query, subjectId, consent } = entry;
      insert.run(consentHash, `${query}`, subjectId, consent.at, vault.seal(`consent/${consentHash}`, entry));
    },
    find(consentHash) {
      const row = select.get(consentHash);
      return row && read(row).consent;
    },
    listUnused: ({ subjectId, since = 0, beforeId = Number.MAX_SAFE_INTEGER, limit }) =>
      selectUnused
        .all(subjectId ?? null, since, beforeId, limit)
        .map((row) => ({ id: row.id as number, entry: read(row) })),
  };
}
