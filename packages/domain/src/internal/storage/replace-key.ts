// A thief with the agent's key and any copy of the database has the data key, which also makes the consent page's
// cookies and hosted keys. So it's replaced, and not just wrapped again.
import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { KeyAccount } from "@quorate/service/internal";
import { purgeDeleted } from "./erase.ts";
import type { State } from "./state.ts";
import { IS_NOT_ERASED } from "./subjects.ts";
import { upgradeState } from "./upgrade.ts";
import { rotateVault } from "./vault.ts";

/** The encrypted columns that are kept. A value's context is the prefix and its row's key. */
const SEALED = [
  { table: "subject", column: "body", prefix: "subject", key: "id" },
  { table: "record", column: "body", prefix: "record", key: "id" },
  { table: "career", column: "body", prefix: "career", key: "subject_id || '/' || dataset_id" },
  { table: "question", column: "key", prefix: "question-key", key: "id" },
  { table: "history", column: "body", prefix: "history", key: "query" },
  { table: "consent_log", column: "body", prefix: "consent", key: "hash" },
  { table: "view_log", column: "body", prefix: "view", key: "id" },
  { table: "erasure", column: "body", prefix: "erasure", key: "id" },
] as const;

/** Voids whatever a thief could use, or could have issued. */
const VOID_SECRETS = `
  DELETE FROM one_time_key; DELETE FROM enrolment_code; DELETE FROM reply;
  UPDATE record SET leaf = '0' WHERE copy_of IS NOT NULL;`;

/** Identity tags are truncated, so `upgradeState` computes them again. */
const RETAG = `
  UPDATE subject SET reference_tag = retag(reference_tag), key_tag = retag(key_tag), hosted_tag = NULL, person_tag = NULL
    WHERE ${IS_NOT_ERASED};
  UPDATE held_key SET tag = retag(tag);
  UPDATE alias SET tag = retag(tag);
  UPDATE view_log SET tag = retag(tag);
  UPDATE erasure_tag SET tag = retag(tag);
  UPDATE question SET threshold = retag(threshold) WHERE length(threshold) > 0;
  UPDATE use SET lane = retag(lane), nullifier = retag(nullifier);`;

/** Atomically encrypts a state for another agent key. Its vault is useless afterward, so close it. */
export function reencryptState({ db, vault: old }: State, from: KeyAccount, to: KeyAccount): void {
  inTransaction(db, () => {
    const { vault, retag } = rotateVault(db, from, to);
    db.function("retag", (tag) => (tag === null ? null : retag(tag as Uint8Array)));
    db.function("reseal", (context, sealed) => vault.seal(`${context}`, old.open(`${context}`, sealed as Uint8Array)));

    db.exec(VOID_SECRETS);
    for (const { table, column, prefix, key } of SEALED)
      db.exec(`UPDATE ${table} SET ${column} = reseal('${prefix}/' || ${key}, ${column}) WHERE length(${column}) > 0`);
    db.exec(RETAG);
    upgradeState({ db, vault });

    // Each key has its own outbox, so the new one sends these again.
    db.exec("UPDATE question SET outbox_key = NULL WHERE status IN ('proven', 'expiring')");
  });
  purgeDeleted(db);
}
