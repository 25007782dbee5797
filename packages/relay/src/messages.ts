import { randomBytes } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { type Hex, jobIdOf } from "@quorate/core";
import {
  type Cursor,
  type Envelope,
  encodeEnvelope,
  MAX_PAGE_BYTES,
  MAX_PAGE_MESSAGES,
  type PostedMessage,
} from "@quorate/wire";
import { createAdmission, usageReader } from "./admission.ts";
import type { RelayLimits } from "./config.ts";

/** A verified message that is about to be stored. */
export type Delivery = {
  readonly envelope: Envelope;
  /** EIP-712 digest of the envelope. */
  readonly digest: Hex;
  /** Pseudonym of the address that it came from. */
  readonly source: string;
  /** Whether the operator knows the sender. */
  readonly trusted: boolean;
};

/** A page of a topic's messages, already serialized. */
export type StoredPage = {
  readonly messages: readonly { readonly seq: number; readonly json: string }[];
  readonly cursor: Cursor;
  readonly more: boolean;
};

/** A relay's message store. */
export type MessageStore = {
  /**
   * Stores a message durably. A duplicate keeps its sequence number.
   *
   * @throws RetryableError `TOPIC_FULL`, `SENDER_QUOTA_EXCEEDED`, `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
   */
  post(delivery: Delivery): Promise<PostedMessage>;
  /** Returns a stored message's sequence number by digest. */
  find(digest: Hex): PostedMessage | undefined;
  /** Lists unexpired messages after a cursor. A cursor from another database starts at the beginning. */
  page(topic: Hex, after: Cursor | undefined, nowS: number): StoredPage;
  /** Removes a limited number of expired messages, and returns the count. */
  removeExpired(nowS: number, max: number): number;
  /** Notifies readers of messages that any process has stored since the last call. */
  announce(): void;
  /** Live messages and their bytes. */
  totals(): { items: number; bytes: number };
};

/** Maximum writes per transaction. */
const MAX_BATCH = 256;

/** Maximum expired messages removed to make room for a new one. */
const MAX_EVICTIONS = 1_000;

type Waiting = Delivery & {
  readonly resolve: (posted: PostedMessage) => void;
  readonly reject: (error: unknown) => void;
};

/**
 * Opens a relay's message store.
 *
 * Writes in the same event loop turn share one transaction and one fsync. They're acknowledged after it, so they
 * survive a crash.
 *
 * @param onStored Called with the affected topics once a batch is on disk.
 */
export function openMessages(
  db: DatabaseSync,
  limits: RelayLimits,
  onStored: (topics: ReadonlySet<Hex>) => void,
  nowS: () => number,
): MessageStore {
  const epoch = readEpoch(db);
  const byDigest = db.prepare("SELECT seq FROM messages WHERE digest = ?");
  const lastSeq = db.prepare("SELECT seq FROM sqlite_sequence WHERE name = 'messages'");
  const insert = db.prepare(
    "INSERT INTO messages (digest, topic, kind, sender, source, trusted, expiry, bytes, json) VALUES (?, ?, ?, " +
      "?, ?, ?, ?, ?, ?)",
  );
  const toPage = db.prepare(
    "SELECT seq, json, bytes FROM messages WHERE topic = ? AND seq > ? AND expiry > ? ORDER BY seq LIMIT " +
      `${MAX_PAGE_MESSAGES + 1}`,
  );
  const expired = db.prepare(
    "DELETE FROM messages WHERE seq IN (SELECT seq FROM messages WHERE expiry <= ? ORDER BY expiry LIMIT ?)",
  );
  const topicsAfter = db.prepare("SELECT topic FROM messages NOT INDEXED WHERE seq > ?");
  const usage = usageReader(db);
  const admit = createAdmission(db, limits);
  const name = db.prepare("INSERT INTO named (account, scope, until) VALUES (?, ?, ?) ON CONFLICT DO NOTHING");
  const forget = db.prepare(
    "DELETE FROM named WHERE until <= ? AND NOT EXISTS (SELECT 1 FROM messages WHERE topic = scope)",
  );
  const readLast = (): number => (lastSeq.get() as { seq: number } | undefined)?.seq ?? 0;
  let last = readLast();
  let recent: { readonly key: string; readonly page: StoredPage } | undefined;
  let queue: Waiting[] = [];

  function find(digest: Hex): PostedMessage | undefined {
    const row = byDigest.get(digest) as { seq: number } | undefined;
    return row && { seq: row.seq, digest, duplicate: true };
  }

  function store({ envelope, digest, source, trusted }: Delivery): PostedMessage {
    const known = find(digest);
    if (known !== undefined) return known;
    const json = JSON.stringify(encodeEnvelope(envelope));
    const bytes = Buffer.byteLength(json);
    const sender = envelope.sender.toLowerCase();
    const candidate = { topic: envelope.topic, kind: envelope.kind, sender, source, trusted, bytes };
    let isExpected: boolean;
    try {
      isExpected = admit(candidate);
    } catch (error) {
      // Expired messages count until they're removed.
      if (expired.run(nowS(), MAX_EVICTIONS).changes === 0) throw error;
      isExpected = admit(candidate);
    }
    const { lastInsertRowid } = insert.run(
      digest,
      envelope.topic,
      envelope.kind,
      sender,
      source,
      isExpected ? 1 : 0,
      envelope.expiry,
      bytes,
      json,
    );
    // The requester keeps posting in the job's topic long after the request has expired.
    if (envelope.kind === "request") name.run(sender, jobIdOf(envelope.body.request, envelope.body), envelope.expiry);
    return { seq: Number(lastInsertRowid), digest, duplicate: false };
  }

  function flush(): void {
    const batch = queue.slice(0, MAX_BATCH);
    queue = queue.slice(MAX_BATCH);
    if (queue.length > 0) setImmediate(flush);
    const results: (() => void)[] = [];
    try {
      db.exec("BEGIN IMMEDIATE");
      for (const waiting of batch) {
        try {
          const posted = store(waiting);
          results.push(() => waiting.resolve(posted));
        } catch (error) {
          results.push(() => waiting.reject(error));
        }
      }
      db.exec("COMMIT");
    } catch (error) {
      if (db.isOpen && db.isTransaction) db.exec("ROLLBACK");
      for (const waiting of batch) waiting.reject(error);
      return;
    }
    for (const answer of results) answer();
    announce();
  }

  function announce(): void {
    const topics = new Set(topicsAfter.all(last).map(({ topic }) => topic as Hex));
    last = readLast();
    if (topics.size > 0) onStored(topics);
  }

  function readPage(topic: Hex, start: number, nowS: number): StoredPage {
    const rows = toPage.all(topic, start, nowS) as { seq: number; json: string; bytes: number }[];
    const messages: { seq: number; json: string }[] = [];
    let bytes = 0;
    for (const row of rows) {
      if (messages.length === MAX_PAGE_MESSAGES || bytes >= MAX_PAGE_BYTES) break;
      messages.push({ seq: row.seq, json: row.json });
      bytes += row.bytes;
    }
    const cursor = `${epoch}-${messages.at(-1)?.seq ?? start}`;
    return { messages, cursor, more: messages.length < rows.length };
  }

  return {
    find,
    announce,
    post: (delivery) =>
      new Promise((resolve, reject) => {
        queue.push({ ...delivery, resolve, reject });
        if (queue.length === 1) setImmediate(flush);
      }),
    page: (topic, after, nowS) => {
      const start = getStartSeq(after, epoch, last);
      // All of a topic's waiting readers request the same page at once.
      const key = `${topic}/${start}/${nowS}/${last}`;
      if (recent?.key !== key) recent = { key, page: readPage(topic, start, nowS) };
      return recent.page;
    },
    removeExpired: (nowS, max) => {
      const removed = Number(expired.run(nowS, max).changes);
      if (removed < max) forget.run(nowS);
      return removed;
    },
    totals: () => {
      const [strangers, trusted] = [usage("t/0"), usage("t/1")];
      return { items: strangers.items + trusted.items, bytes: strangers.bytes + trusted.bytes };
    },
  };
}

/** This database's ID in cursors, so that clients start over if the relay has lost its data. */
function readEpoch(db: DatabaseSync): string {
  db.prepare("INSERT INTO meta (name, value) VALUES ('epoch', ?) ON CONFLICT DO NOTHING").run(
    randomBytes(8).toString("hex"),
  );
  return (db.prepare("SELECT value FROM meta WHERE name = 'epoch'").get() as { value: string }).value;
}

function getStartSeq(after: Cursor | undefined, epoch: string, last: number): number {
  const [from, seq] = after?.split("-") ?? [];
  const start = Number(seq ?? 0);
  // A sequence number that was never issued comes from a newer copy of this database.
  return from === epoch && Number.isSafeInteger(start) && start <= last ? start : 0;
}
