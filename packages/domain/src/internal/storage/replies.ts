import type { Invitation, Reply } from "@quorate/sdk/internal/checks";
import type { State } from "./state.ts";

/** A consent from the consent page. The reply gets its root once the leaf is published. */
export type Agreement = {
  readonly invitation: Pick<Invitation, "secret" | "replyKey" | "deadline">;
  readonly datasetId: number;
  readonly subjectId: number;
  /** The same person's subject that signed in, which may have another reference. */
  readonly signedInId: number;
  readonly leaf: bigint;
  /** In Unix seconds. */
  readonly agreedAt: number;
  readonly reply: Omit<Exclude<Reply, "declined">, "root">;
};

/** The decisions that were made on the consent page, by their link's secret. The first one counts. */
export type Replies = {
  /** `agreement` is undefined for a decline. */
  find(secret: string): { readonly agreement: Agreement | undefined; readonly isSent: boolean } | undefined;
  addAgreement(agreement: Agreement): void;
  /** Records a decline that was sent. */
  addDecline(invitation: Agreement["invitation"]): void;
  listUnsent(now: number): readonly Agreement[];
  markSent(secret: string): void;
  drop(secret: string): void;
  dropExpired(now: number): void;
};

/** Opens a state's replies. */
export function createReplies({ db, vault }: State): Replies {
  const select = db.prepare("SELECT tag, body, sent FROM reply WHERE tag = ?");
  const selectUnsent = db.prepare("SELECT tag, body FROM reply WHERE sent = 0 AND deadline > ?");
  const insert = db.prepare("INSERT INTO reply (tag, deadline, sent, body) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING");
  const setSent = db.prepare("UPDATE reply SET sent = 1 WHERE tag = ?");
  const remove = db.prepare("DELETE FROM reply WHERE tag = ?");
  const removeExpired = db.prepare("DELETE FROM reply WHERE deadline <= ?");

  const toTag = (secret: string): string => Buffer.from(vault.tag("link", secret)).toString("hex");
  const read = ({ tag, body }: Record<string, unknown>): Agreement => vault.open(`reply/${tag}`, body as Uint8Array);

  return {
    find(secret) {
      const row = select.get(toTag(secret));
      return row && { agreement: row.body === null ? undefined : read(row), isSent: row.sent === 1 };
    },
    addAgreement(agreement) {
      const tag = toTag(agreement.invitation.secret);
      insert.run(tag, agreement.invitation.deadline, 0, vault.seal(`reply/${tag}`, agreement));
    },
    addDecline: ({ secret, deadline }) => void insert.run(toTag(secret), deadline, 1, null),
    listUnsent: (now) => selectUnsent.all(now).map(read),
    markSent: (secret) => void setSent.run(toTag(secret)),
    drop: (secret) => void remove.run(toTag(secret)),
    dropExpired: (now) => void removeExpired.run(now),
  };
}
