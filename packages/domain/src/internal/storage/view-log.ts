import type { Address } from "@quorate/core/internal";
import type { Statement } from "@quorate/proofs/internal";
import type { SignIn } from "./consent-log.ts";
import type { AuditFilter, AuditRow } from "./questions.ts";
import type { State } from "./state.ts";
import { IS_NOT_ERASED } from "./subjects.ts";

/** Who was shown a record, and for which check, if any. It holds neither the value nor the answer. */
type View = {
  readonly signIn: SignIn;
  readonly asker?: Address | undefined;
  /** The name that the asker gave itself on the consent page. */
  readonly askerName?: string | undefined;
  readonly statement?: Statement | undefined;
};

/** A view and its repeats. Times are in Unix seconds. */
export type LoggedView = View & { readonly viewedAt: number; readonly lastViewedAt: number };

/** The audit log's views. They're kept until their person is erased. */
export type ViewLog = {
  /** A subject's views on the same `occasion` share one entry, so that reloading or polling can't fill the disk. */
  add(subjectId: number, occasion: string, at: number, view: View): void;
  /** Whether a subject was shown a record at or after a time in Unix seconds. */
  hasSince(subjectId: number, since: number): boolean;
  /** Newest first. */
  list(filter: AuditFilter): readonly AuditRow<LoggedView & { readonly subjectId: number }>[];
};

/** Opens a state's view log. */
export function createViewLog({ db, vault }: State): ViewLog {
  const nextId = db.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM view_log");
  const upsert = db.prepare(
    `INSERT INTO view_log (id, tag, subject_id, at, last_at, body) SELECT ?1, ?2, id, ?4, ?4, ?5 FROM subject
     WHERE id = ?3 AND ${IS_NOT_ERASED} ON CONFLICT (tag) DO UPDATE SET last_at = ?4 WHERE last_at < ?4`,
  );
  const select = db.prepare(
    "SELECT * FROM view_log WHERE (?1 IS NULL OR subject_id = ?1) AND last_at >= ?2 AND id < ?3 ORDER BY id DESC LIMIT ?4",
  );
  const selectSince = db.prepare("SELECT 1 FROM view_log WHERE subject_id = ? AND last_at >= ?");

  return {
    add(subjectId, occasion, at, view) {
      const id = nextId.get()?.id as number;
      upsert.run(id, vault.tag("view", `${subjectId}/${occasion}`), subjectId, at, vault.seal(`view/${id}`, view));
    },
    hasSince: (subjectId, since) => selectSince.get(subjectId, since) !== undefined,
    list: ({ subjectId, since = 0, beforeId = Number.MAX_SAFE_INTEGER, limit }) =>
      select.all(subjectId ?? null, since, beforeId, limit).map((row) => ({
        id: row.id as number,
        entry: {
          subjectId: row.subject_id as number,
          viewedAt: row.at as number,
          lastViewedAt: row.last_at as number,
          ...vault.open<View>(`view/${row.id}`, row.body as Uint8Array),
        },
      })),
  };
}
