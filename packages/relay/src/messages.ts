import { setImmediate as nextTurn } from "node:timers/promises";
import { type Hex, jobIdOf } from "@quorate/core/internal";
import {
  type Cursor,
  type Envelope,
  encodeEnvelope,
  MAX_MESSAGE_BYTES,
  MAX_PAGE_BYTES,
  MAX_PAGE_MESSAGES,
  type PostedMessage,
} from "@quorate/wire/internal";
import { sql } from "kysely";
import type { Quotas } from "./admission/capacity.ts";
import { admit, type Candidate, isOfTopicOrSender, listUsageKeys, SCOPES } from "./admission/messages.ts";
import { type Database, retryConflicts, selectLastSeq } from "./store/database.ts";
import { getLaneLock, Ledger, selectUsage, type Usage } from "./store/quotas.ts";
import type { Trust } from "./trust.ts";

/** A verified message that is about to be stored. */
export type Delivery = {
  readonly envelope: Envelope;
  /** EIP-712 digest of the envelope. */
  readonly digest: Hex;
  /** Pseudonym of the address that it came from. */
  readonly source: string;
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
  /** Returns the stored message that has one of these digests. */
  find(digests: readonly Hex[]): Promise<PostedMessage | undefined>;
  /** Lists unexpired messages after a cursor. A cursor from another database starts at the beginning. */
  page(topic: Hex, after: Cursor | undefined): Promise<StoredPage>;
  /** Returns the highest sequence number in each of these topics that has messages. */
  readHeads(topics: readonly Hex[]): Promise<ReadonlyMap<Hex, number>>;
  /** Removes a limited number of expired messages, and returns the count. */
  removeExpired(max: number): Promise<number>;
  /** Stored messages and their bytes. */
  totals(): Promise<Usage>;
};

/** The most that one transaction stores. */
const BATCH: Usage = { items: 128, bytes: 16 * MAX_MESSAGE_BYTES };

/** Maximum concurrent transactions of one process. */
const MAX_WRITERS = 3;

/** Maximum expired messages removed to make room for new ones. */
const MAX_EVICTIONS = 1_000;

/** A query takes a limited number of parameters. */
const TOPICS_PER_QUERY = 5_000;

type Waiting = Candidate & {
  readonly topic: Hex;
  readonly digest: Hex;
  readonly expiry: number;
  readonly json: string;
  /** The job that it requests. */
  readonly job: Hex | undefined;
  readonly answer: PromiseWithResolvers<PostedMessage>;
};

type Accepted = Waiting & { readonly isExpected: boolean; readonly isTrusted: boolean };

/** What {@link openMessages} needs besides the database. */
export type MessageOptions = {
  readonly quotas: Quotas;
  readonly trust: Trust;
  /** This database's ID in cursors, so that clients start over if the relay has lost its data. */
  getEpoch(): string;
  /** Called with the affected topics once a batch is durable. */
  onStored(topics: readonly Hex[]): void;
  nowS(): number;
};

/**
 * Opens a relay's message store. Messages that arrive together share one read and one transaction, and are acknowledged
 * after its commit.
 */
export function openMessages(db: Database, { quotas, trust, getEpoch, onStored, nowS }: MessageOptions): MessageStore {
  const { query } = db;
  const queue: Waiting[] = [];
  let writers = 0;
  let isScheduled = false;
  /** Page reads that haven't started yet. Joining one that has could miss an acknowledged message. */
  const reads = new Map<string, Promise<StoredPage>>();

  const selectKnown = (digests: readonly Hex[]) =>
    query.selectFrom("messages").select(["digest", "seq"]).where("digest", "in", digests);

  /** Reads what the batch depends on, and decides on each message in order. */
  async function decide(batch: readonly Waiting[]) {
    const list = <Key extends keyof Waiting>(key: Key) => [...new Set(batch.map((message) => message[key]))];
    const [known, usage, accounts, agents, requesters] = await db.read(
      selectKnown(list("digest")),
      selectUsage(db, batch.flatMap(listUsageKeys)),
      query.selectFrom("profile_accounts").select("account").distinct().where("account", "in", list("sender")),
      trust.selectAgents(list("sender")),
      query.selectFrom("requesters").select(["job", "account"]).where("job", "in", list("topic")),
    );
    const ledger = new Ledger(usage);
    const seqs = new Map(known.map(({ digest, seq }) => [digest, seq]));
    const accepted = new Map<Hex, Accepted>();
    const refused = new Map<Waiting, unknown>();
    for (const message of batch) {
      const { digest, sender, topic, job } = message;
      if (seqs.has(digest) || accepted.has(digest)) continue;
      const isTrusted = trust.has(sender) || agents.some(({ account }) => account === sender);
      const standing = {
        isTrusted,
        isInProfile: accounts.some(({ account }) => account === sender),
        isRequester: requesters.some((row) => row.job === topic && row.account === sender),
      };
      try {
        accepted.set(digest, { ...message, isTrusted, isExpected: admit(message, standing, ledger, quotas) });
        if (job !== undefined) requesters.push({ job, account: sender });
      } catch (error) {
        refused.set(message, error);
      }
    }
    return { ledger, seqs, accepted, refused };
  }

  async function insert(messages: readonly Accepted[], ledger: Ledger) {
    const { lane, locks, check } = ledger.guard(db, isOfTopicOrSender, BATCH);
    const rows = messages.map(
      ({ digest, topic, kind, sender, source, isExpected, isTrusted, expiry, bytes, json }) => ({
        ...{ digest, topic, kind, sender, source, expiry, bytes, json, lane },
        is_expected: isExpected,
        is_trusted: isTrusted,
      }),
    );
    // The requester keeps posting in the job's topic long after the request has expired.
    const requesters = messages.flatMap(({ job, sender, expiry }) => (job ? [{ job, account: sender, expiry }] : []));
    const topics = [...new Set(messages.map(({ topic }) => topic))];
    const [inserted] = await db.write({
      // A topic is locked from before its numbers are drawn until the commit. So no message becomes visible after one
      // with a higher number, and no cursor skips it.
      locks: [...locks, ...topics, ...messages.map(({ sender }) => sender)],
      unless: [check],
      statements: [
        query.insertInto("messages").values(rows).returning(["digest", "seq"]),
        ...(requesters.length === 0
          ? []
          : [
              query
                .insertInto("requesters")
                .values(requesters)
                .onConflict((conflict) => conflict.doNothing()),
            ]),
      ],
      topics,
    });
    onStored(topics);
    return inserted;
  }

  async function store(batch: readonly Waiting[]): Promise<void> {
    let decision = await decide(batch);
    // Expired messages count until they're removed.
    if (decision.refused.size > 0 && (await deleteExpired(MAX_EVICTIONS)) > 0) decision = await decide(batch);
    const { ledger, seqs, accepted, refused } = decision;
    if (accepted.size > 0)
      for (const { digest, seq } of await insert([...accepted.values()], ledger)) seqs.set(digest, seq);
    for (const message of batch) {
      const { digest, answer } = message;
      const seq = seqs.get(digest);
      if (seq === undefined) answer.reject(refused.get(message));
      else answer.resolve({ seq, digest, duplicate: accepted.get(digest)?.answer !== answer });
    }
  }

  function schedule(): void {
    if (isScheduled || writers === MAX_WRITERS || queue.length === 0) return;
    isScheduled = true;
    setImmediate(async () => {
      const batch = takeBatch(queue);
      isScheduled = false;
      writers++;
      schedule();
      await retryConflicts(() => store(batch)).catch((error: unknown) => {
        for (const { answer } of batch) answer.reject(error);
      });
      writers--;
      schedule();
    });
  }

  async function deleteExpired(max: number): Promise<number> {
    const [expired] = await db.read(
      query.selectFrom("messages").select(["seq", "lane"]).where("expiry", "<=", nowS()).orderBy("expiry").limit(max),
    );
    let count = 0;
    for (const [lane, rows] of Map.groupBy(expired, (row) => row.lane)) {
      const seqs = rows.map(({ seq }) => seq);
      const [removed] = await db.write({
        locks: [getLaneLock(lane)],
        statements: [query.deleteFrom("messages").where("seq", "in", seqs).returning("seq")],
      });
      count += removed.length;
    }
    return count;
  }

  async function readPage(topic: Hex, epoch: string, start: number): Promise<StoredPage> {
    const next = query
      .selectFrom("messages")
      .select(["seq", "bytes", "json"])
      .where("topic", "=", topic)
      .where("seq", ">", start)
      .where("expiry", ">", nowS())
      .orderBy("seq")
      .limit(MAX_PAGE_MESSAGES + 1);
    // Messages beyond the page's size stay in the database.
    const json = sql<string | null>`CASE WHEN sum(bytes) OVER (ORDER BY seq) - bytes < ${MAX_PAGE_BYTES} THEN json END`;
    const [rows, [last]] = await db.read(
      query
        .selectFrom(next.as("next"))
        .select(["seq", json.as("json")])
        .orderBy("seq"),
      selectLastSeq(db),
    );
    // A sequence number that was never issued comes from a newer copy of this database.
    if (start > (last?.seq ?? 0)) return await readPage(topic, epoch, 0);
    const messages = rows
      .slice(0, MAX_PAGE_MESSAGES)
      .flatMap(({ seq, json }) => (json === null ? [] : [{ seq, json }]));
    return { messages, cursor: `${epoch}-${messages.at(-1)?.seq ?? start}`, more: messages.length < rows.length };
  }

  return {
    async post({ envelope, digest, source }) {
      const { topic, kind, expiry } = envelope;
      const json = JSON.stringify(encodeEnvelope(envelope));
      const job = envelope.kind === "request" ? jobIdOf(envelope.body.request, envelope.body) : undefined;
      const answer = Promise.withResolvers<PostedMessage>();
      const [sender, bytes] = [envelope.sender.toLowerCase(), Buffer.byteLength(json)];
      queue.push({ digest, topic, kind, sender, source, expiry, bytes, json, job, answer });
      schedule();
      return await answer.promise;
    },
    async find(digests) {
      const [[row]] = await db.read(selectKnown(digests));
      return row && { seq: row.seq, digest: row.digest, duplicate: true };
    },
    page(topic, after) {
      const [from, seq] = after?.split("-") ?? [];
      const epoch = getEpoch();
      const start = from === epoch && Number.isSafeInteger(Number(seq)) ? Number(seq) : 0;
      // A topic's waiting readers request the same page at once.
      const key = `${topic}/${epoch}/${start}`;
      const page =
        reads.get(key) ??
        nextTurn().then(() => {
          reads.delete(key);
          return readPage(topic, epoch, start);
        });
      reads.set(key, page);
      return page;
    },
    async readHeads(topics) {
      const heads = new Map<Hex, number>();
      for (let first = 0; first < topics.length; first += TOPICS_PER_QUERY) {
        const some = topics.slice(first, first + TOPICS_PER_QUERY).map((topic) => sql`(${topic})`);
        const head = sql<number | null>`(SELECT max(seq) FROM messages WHERE topic = topics.column1)`;
        const [rows] = await db.read(
          query
            .selectFrom(sql`(VALUES ${sql.join(some)})`.as("topics"))
            .select([sql<Hex>`column1`.as("topic"), head.as("seq")]),
        );
        for (const { topic, seq } of rows) if (seq !== null) heads.set(topic, seq);
      }
      return heads;
    },
    async removeExpired(max) {
      const count = await deleteExpired(max);
      if (count === max) return count;

      // A requester stays as long as its job's messages, and isn't looked at again until the last one expires.
      const now = nowS();
      const lastExpiry = sql<number>`coalesce((SELECT max(expiry) FROM messages WHERE topic = requesters.job), 0)`;
      const extend = query.updateTable("requesters").set({ expiry: lastExpiry }).where("expiry", "<=", now);
      const forget = query.deleteFrom("requesters").where("expiry", "<=", now);
      await db.write({ locks: ["requesters"], statements: [extend, forget] });
      return count;
    },
    async totals() {
      const keys = Object.values(SCOPES);
      const [usage] = await db.read(selectUsage(db, keys));
      return new Ledger(usage).sum(keys);
    },
  };
}

function takeBatch(queue: Waiting[]): Waiting[] {
  let bytes = 0;
  const end = queue.findIndex((message, index) => {
    bytes += message.bytes;
    return index === BATCH.items || (index > 0 && bytes > BATCH.bytes);
  });
  return queue.splice(0, end < 0 ? queue.length : end);
}
