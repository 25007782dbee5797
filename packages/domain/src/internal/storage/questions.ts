import { randomBytes } from "node:crypto";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Address, Hex, Quote } from "@quorate/core/internal";
import type { ProofWords, RecordData, Statement, TreePath } from "@quorate/proofs/internal";
import { decodeState, encodeState } from "@quorate/service/internal";
import type { ConsentContent } from "@quorate/wire/internal";
import { zeroAddress } from "viem";
import type { State } from "./state.ts";
import { getThresholdTag } from "./thresholds.ts";
import { createUses, type Use, type Uses } from "./uses.ts";

/**
 * A question's phase in the agent. `quoted`: it may be asked. `asked`: the `ask` is final on chain. `proven`: the proof
 * and its transaction are stored. `expiring`: it can't be answered, and the forfeit transaction is stored. The others
 * are terminal.
 */
export type QuestionPhase = "quoted" | "asked" | "proven" | "expiring" | "answered" | "expired" | "lapsed";

/** All inputs of an answer. Encrypted with a per-question key, and erased when the question ends. */
export type QuestionBody = {
  readonly statement: Statement;
  readonly nonce: bigint;
  readonly subjectKey: readonly [bigint, bigint];
  readonly subjectNonce: bigint;
  readonly person: bigint;
  /** The key that decrypts the answer. */
  readonly k: bigint;
  readonly consent: ConsentContent;
  readonly record: RecordData;
  readonly path: TreePath;
  readonly nk: bigint;
  readonly subjectId: number;
  readonly lane: Uint8Array;
};

/** A proof with its public signals. */
export type StoredProof = {
  readonly cipher: bigint;
  readonly nullifier: bigint;
  readonly proof: ProofWords;
};

/** A stored question. */
export type StoredQuestion = {
  readonly id: number;
  /** The quote's digest, which is the question's on-chain ID. */
  readonly quoteId: Hex;
  readonly datasetId: number;
  readonly quote: Quote;
  /** The signature over the quote. */
  readonly signature: Hex;
  readonly sealedHash: Hex;
  readonly phase: QuestionPhase;
  /** The answer deadline in Unix seconds. Known once it's asked. */
  readonly deadline: number | undefined;
  readonly proof: StoredProof | undefined;
  /** The transaction that answers or forfeits it. */
  readonly outboxKey: string | undefined;
  readonly failures: number;
  /** Earliest retry, in milliseconds since the epoch. */
  readonly retryAt: number;
};

/** What is stored with a quote. */
export type NewQuestion = {
  readonly quoteId: Hex;
  readonly quote: Quote;
  readonly signature: Hex;
  /** The question's one-time key, which is deleted in the same transaction. */
  readonly encryptionKey: Hex;
  readonly sealedHash: Hex;
  readonly datasetId: number;
  readonly body: QuestionBody;
  /** The budget index reserved for it. */
  readonly use: Use;
  readonly consentHash: Hex;
  /** In Unix seconds. */
  readonly now: number;
};

/** An audit log entry. It contains no secrets of the subject or the asker. */
export type AuditEntry = {
  /** The subject's row ID. */
  readonly subjectId: number;
  readonly leaf: bigint;
  readonly query: bigint;
  readonly asker: Address;
  /** keccak256 of the consent. */
  readonly consentHash: Hex;
  readonly outcome: "quoted" | "lapsed" | "asked" | "answered" | "expired" | "refused";
  /** The code for why it was refused or forfeited. */
  readonly reason?: string | undefined;
  /** In Unix seconds. */
  readonly quotedAt: number;
  readonly askedAt?: number | undefined;
  readonly endedAt?: number | undefined;
};

/** Selects a page of the audit log. */
export type AuditFilter = {
  readonly subjectId?: number | undefined;
  /** In Unix seconds. */
  readonly since?: number | undefined;
  /** The last row of the previous page. */
  readonly beforeId?: number | undefined;
  readonly limit: number;
};

/** An entry with its row ID, which only serves paging. */
export type AuditRow<Entry> = { readonly id: number; readonly entry: Entry };

/** A newly issued one-time key. */
export type NewKey = {
  readonly publicKey: Hex;
  readonly privateKey: Hex;
  readonly datasetId: number;
  readonly asker: Address;
  /** In Unix seconds. */
  readonly expiry: number;
  /** Pseudonym of the network that asked for it. */
  readonly source: string;
};

/** Stores one-time keys, questions and the audit log. */
export type Questions = {
  /** Stores a one-time private key until it expires. */
  addKey(key: NewKey): void;
  /** Returns an unexpired private key for a dataset and asker. */
  findKey(publicKey: Hex, datasetId: number, asker: Address, now: number): Hex | undefined;
  dropKey(publicKey: Hex): void;
  /** Brings a key's expiry forward, and never back. */
  expireKey(publicKey: Hex, expiry: number): void;
  /** Counts the unexpired keys of askers or of subjects, in total and for one source. */
  openKeys(of: "askers" | "subjects", source: string, now: number): { readonly all: number; readonly ofSource: number };
  dropExpiredKeys(now: number): void;
  /** Atomically stores a question with its quote, index and audit entry, and deletes its one-time key. */
  add(question: NewQuestion): StoredQuestion;
  byEncryptionKey(encryptionKey: Hex): StoredQuestion | undefined;
  byQuoteId(quoteId: Hex): StoredQuestion | undefined;
  /** Whether the query was quoted before. */
  hasQuery(query: bigint): boolean;
  inPhase(phase: QuestionPhase): readonly StoredQuestion[];
  /** Quotes that expired before a time in Unix seconds. */
  quotedBefore(time: number): readonly StoredQuestion[];
  /** Counts an asker's open quotes, and all their quotes since a time in Unix seconds. */
  countQuotes(asker: Address, since: number): { readonly open: number; readonly since: number };
  /** Sums a token's bonds that are promised by quotes and locked by questions. */
  sumBonds(token: Address): { readonly promised: bigint; readonly locked: bigint };
  /** The number of questions that may still need an answer. */
  openCount(): number;
  /** Decrypts a question's inputs. Returns undefined once they're erased. */
  open(question: StoredQuestion): QuestionBody | undefined;
  asked(question: StoredQuestion, deadline: number, at: number): void;
  proven(question: StoredQuestion, proof: StoredProof): void;
  /** Discards a proof that the chain rejects. */
  unproven(question: StoredQuestion): void;
  /** Records the transaction that submits the answer. */
  setAnswerTransaction(question: StoredQuestion, outboxKey: string | undefined): void;
  /** Records the forfeit transaction. Without a new reason, the earlier one stays. */
  expiring(question: StoredQuestion, outboxKey: string, reason: string | undefined): void;
  failed(question: StoredQuestion, retryAt: number): void;
  /** Ends a question and erases its key, content and proof. Releases its index if that was never exposed. */
  end(question: StoredQuestion, phase: "answered" | "expired" | "lapsed", at: number, giveBack: boolean): void;
  /**
   * Records a refusal despite valid consent. Repeats for the same reason share one entry, with the first and last time.
   */
  refused(entry: Omit<AuditEntry, "outcome">): void;
  /** The audit log's entries, newest first. */
  audit(filter: AuditFilter): readonly AuditRow<AuditEntry>[];
  counts(): Readonly<Record<QuestionPhase, number>>;
};

const KEY_BYTES = 32;

/** Opens a state's questions. */
export function createQuestions({ db, vault }: State, uses: Uses = createUses({ db, vault })): Questions {
  const insertKey = db.prepare("INSERT INTO one_time_key VALUES (?, ?, ?, ?, ?, ?)");
  const selectKey = db.prepare(
    "SELECT private FROM one_time_key WHERE public = ? AND dataset_id = ? AND asker = ? AND expiry > ?",
  );
  const overwriteKey = db.prepare("UPDATE one_time_key SET private = zeroblob(length(private)) WHERE public = ?");
  const shortenKey = db.prepare("UPDATE one_time_key SET expiry = ? WHERE public = ? AND expiry > ?");
  const deleteKey = db.prepare("DELETE FROM one_time_key WHERE public = ?");
  const countKeys = db.prepare(
    `SELECT count(*) AS n, coalesce(sum(source = ?), 0) AS own FROM one_time_key
     WHERE expiry > ? AND (asker = '${zeroAddress}') = ?`,
  );
  const expiredKeys = db.prepare("SELECT public FROM one_time_key WHERE expiry <= ?");

  const insert = db.prepare(
    `INSERT INTO question (id, quote_id, query, encryption_key, sealed_hash, dataset_id, asker, verifier, quote, signature,
     expiry, token, bond, status, key, body, threshold)
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 'quoted', ?, ?, ?)`,
  );

  const nextId = db.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM question");
  const columns = `id, quote_id, dataset_id, quote, signature, sealed_hash, status, deadline, proof, outbox_key, failures,
    retry_at`;
  const selectByKey = db.prepare(`SELECT ${columns} FROM question WHERE encryption_key = ?`);
  const selectByQuote = db.prepare(`SELECT ${columns} FROM question WHERE quote_id = ?`);
  const selectByPhase = db.prepare(`SELECT ${columns} FROM question WHERE status = ? ORDER BY deadline, id`);
  const selectQuotedBefore = db.prepare(`SELECT ${columns} FROM question WHERE status = 'quoted' AND expiry < ?`);
  const selectByQuery = db.prepare("SELECT 1 FROM question WHERE query = ?");
  const selectSecret = db.prepare("SELECT key, body FROM question WHERE id = ?");
  const openOf = db.prepare("SELECT count(*) AS n FROM question WHERE asker = ? AND status = 'quoted'");
  const sinceOf = db.prepare(
    "SELECT count(*) AS n FROM audit WHERE asker = ? AND quoted_at >= ? AND question_id IS NOT NULL",
  );
  const countOpen = db.prepare(
    "SELECT count(*) AS n FROM question WHERE status IN ('quoted', 'asked', 'proven', 'expiring')",
  );
  const selectBonds = db.prepare(
    `SELECT status, bond, count(*) AS n FROM question WHERE status IN ('quoted', 'asked', 'proven', 'expiring') AND token = ?
     GROUP BY status, bond`,
  );

  const setAsked = db.prepare("UPDATE question SET status = 'asked', deadline = ? WHERE id = ?");
  const setProof = db.prepare("UPDATE question SET status = 'proven', proof = ?, outbox_key = NULL WHERE id = ?");
  const dropProof = db.prepare("UPDATE question SET status = 'asked', proof = NULL, outbox_key = NULL WHERE id = ?");
  const setOutbox = db.prepare("UPDATE question SET outbox_key = ? WHERE id = ?");
  const setExpiring = db.prepare("UPDATE question SET status = 'expiring', outbox_key = ? WHERE id = ?");
  const setFailed = db.prepare("UPDATE question SET failures = failures + 1, retry_at = ? WHERE id = ?");
  const overwrite = db.prepare(
    "UPDATE question SET key = zeroblob(length(key)), body = zeroblob(length(body)) WHERE id = ? AND key IS NOT NULL",
  );
  const erase = db.prepare("UPDATE question SET status = ?, key = NULL, body = NULL, proof = NULL WHERE id = ?");

  const insertAudit = db.prepare(
    `INSERT INTO audit (question_id, subject_id, leaf, query, asker, consent_hash, outcome, reason, quoted_at, ended_at)
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  );
  const refuseAgain = db.prepare(
    `UPDATE audit SET ended_at = ? WHERE id = (SELECT max(id) FROM audit WHERE query = ? AND subject_id = ? AND reason = ?
     AND outcome = 'refused')`,
  );
  const auditAsked = db.prepare("UPDATE audit SET outcome = 'asked', asked_at = ? WHERE question_id = ?");
  const auditReason = db.prepare("UPDATE audit SET reason = ? WHERE question_id = ?");
  const auditEnded = db.prepare("UPDATE audit SET outcome = ?, ended_at = ? WHERE question_id = ?");
  const selectAudit = db.prepare(
    "SELECT * FROM audit WHERE (?1 IS NULL OR subject_id = ?1) AND quoted_at >= ?2 AND id < ?3 ORDER BY id DESC LIMIT ?4",
  );
  const countPhases = db.prepare("SELECT name AS status, n FROM tally WHERE name NOT IN ('subjects', 'enrolled')");

  const keyContext = (publicKey: Hex): string => `one-time-key/${publicKey}`;
  const read = (row: Record<string, unknown> | undefined): StoredQuestion | undefined =>
    row === undefined
      ? undefined
      : {
          id: row.id as number,
          quoteId: row.quote_id as Hex,
          datasetId: row.dataset_id as number,
          quote: decodeState(row.quote as string) as Quote,
          signature: row.signature as Hex,
          sealedHash: row.sealed_hash as Hex,
          phase: row.status as QuestionPhase,
          deadline: (row.deadline as number | null) ?? undefined,
          proof: row.proof === null ? undefined : (decodeState(row.proof as string) as StoredProof),
          outboxKey: (row.outbox_key as string | null) ?? undefined,
          failures: row.failures as number,
          retryAt: row.retry_at as number,
        };
  const dropKey = (publicKey: Hex): void => {
    // Overwrite the content in place first, since a freed page may keep its data.
    overwriteKey.run(publicKey);
    deleteKey.run(publicKey);
  };

  return {
    addKey({ publicKey, privateKey, datasetId, asker, expiry, source }) {
      insertKey.run(publicKey, datasetId, asker, vault.seal(keyContext(publicKey), privateKey), expiry, source);
    },
    findKey(publicKey, datasetId, asker, now) {
      const row = selectKey.get(publicKey, datasetId, asker, now);
      return row === undefined ? undefined : vault.open<Hex>(keyContext(publicKey), row.private as Uint8Array);
    },
    dropKey,
    expireKey: (publicKey, expiry) => void shortenKey.run(expiry, publicKey, expiry),
    openKeys(of, source, now) {
      const row = countKeys.get(source, now, of === "subjects" ? 1 : 0);
      return { all: row?.n as number, ofSource: row?.own as number };
    },
    dropExpiredKeys(now) {
      inTransaction(db, () => {
        for (const row of expiredKeys.all(now)) dropKey(row.public as Hex);
      });
    },
    add({ quoteId, quote, signature, encryptionKey, sealedHash, datasetId, body, use, consentHash, now }) {
      return inTransaction(db, () => {
        const id = nextId.get()?.id as number;
        const key = randomBytes(KEY_BYTES);
        insert.run(
          id,
          quoteId,
          quote.query.toString(),
          encryptionKey,
          sealedHash,
          datasetId,
          quote.asker,
          quote.verifier,
          encodeState(quote),
          signature,
          quote.expiry,
          quote.token,
          quote.bond.toString(),
          vault.seal(`question-key/${id}`, key),
          vault.seal(`question/${id}`, body, key),
          getThresholdTag(vault, body.subjectId, quote.asker, body.statement),
        );

        uses.reserve(id, body.lane, use);
        const { leaf } = body.consent;
        insertAudit.run(
          id,
          body.subjectId,
          leaf.toString(),
          quote.query.toString(),
          quote.asker,
          consentHash,
          "quoted",
          null,
          now,
          null,
        );

        dropKey(encryptionKey);
        return read(selectByQuote.get(quoteId)) as StoredQuestion;
      });
    },
    byEncryptionKey: (encryptionKey) => read(selectByKey.get(encryptionKey)),
    byQuoteId: (quoteId) => read(selectByQuote.get(quoteId)),
    hasQuery: (query) => selectByQuery.get(query.toString()) !== undefined,
    inPhase: (phase) => selectByPhase.all(phase).map((row) => read(row) as StoredQuestion),
    quotedBefore: (time) => selectQuotedBefore.all(time).map((row) => read(row) as StoredQuestion),
    countQuotes: (asker, since) => ({
      open: openOf.get(asker)?.n as number,
      since: sinceOf.get(asker, since)?.n as number,
    }),
    sumBonds(token) {
      const sum = { promised: 0n, locked: 0n };
      for (const { status, bond, n } of selectBonds.all(token))
        sum[status === "quoted" ? "promised" : "locked"] += BigInt(bond as string) * BigInt(n as number);
      return sum;
    },
    openCount: () => countOpen.get()?.n as number,
    open({ id }) {
      const row = selectSecret.get(id);
      if (row?.key === null || row?.key === undefined) return undefined;
      const key = vault.open<Uint8Array>(`question-key/${id}`, row.key as Uint8Array);
      return vault.open<QuestionBody>(`question/${id}`, row.body as Uint8Array, key);
    },
    asked({ id }, deadline, at) {
      setAsked.run(deadline, id);
      auditAsked.run(at, id);
    },
    proven: ({ id }, proof) => void setProof.run(encodeState(proof), id),
    unproven: ({ id }) => void dropProof.run(id),
    setAnswerTransaction: ({ id }, outboxKey) => void setOutbox.run(outboxKey ?? null, id),
    expiring({ id }, outboxKey, reason) {
      setExpiring.run(outboxKey, id);
      if (reason !== undefined) auditReason.run(reason, id);
    },
    failed: ({ id }, retryAt) => void setFailed.run(retryAt, id),
    end({ id }, phase, at, giveBack) {
      overwrite.run(id);
      erase.run(phase, id);
      if (giveBack) uses.release(id);
      auditEnded.run(phase, at, id);
    },
    refused({ subjectId, leaf, query, asker, consentHash, reason, quotedAt }) {
      if (refuseAgain.run(quotedAt, query.toString(), subjectId, reason ?? null).changes > 0) return;
      insertAudit.run(
        null,
        subjectId,
        leaf.toString(),
        query.toString(),
        asker,
        consentHash,
        "refused",
        reason ?? null,
        quotedAt,
        quotedAt,
      );
    },
    audit: ({ subjectId, since = 0, beforeId = Number.MAX_SAFE_INTEGER, limit }) =>
      selectAudit
        .all(subjectId ?? null, since, beforeId, limit)
        .map((row) => ({ id: row.id as number, entry: toAuditEntry(row) })),
    counts() {
      const counts = { quoted: 0, asked: 0, proven: 0, expiring: 0, answered: 0, expired: 0, lapsed: 0 };
      for (const { status, n } of countPhases.all()) counts[status as QuestionPhase] = n as number;
      return counts;
    },
  };
}

function toAuditEntry(row: Record<string, unknown>): AuditEntry {
  return {
    subjectId: row.subject_id as number,
    leaf: BigInt(row.leaf as string),
    query: BigInt(row.query as string),
    asker: row.asker as Address,
    consentHash: row.consent_hash as Hex,
    outcome: row.outcome as AuditEntry["outcome"],
    reason: (row.reason as string | null) ?? undefined,
    quotedAt: row.quoted_at as number,
    askedAt: (row.asked_at as number | null) ?? undefined,
    endedAt: (row.ended_at as number | null) ?? undefined,
  };
}
