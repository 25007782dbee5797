import { randomBytes } from "node:crypto";
import { inTransaction } from "@quorate/chain/sqlite";
import type { Address, Hex, Quote } from "@quorate/core";
import type { ProofWords, RecordData, Statement, TreePath } from "@quorate/proofs";
import { decodeState, encodeState } from "@quorate/service";
import type { ConsentContent } from "@quorate/wire";
import { zeroAddress } from "viem";
import type { State } from "./state.ts";
import { createUses, type Use, type Uses } from "./uses.ts";

/**
 * Where a question stands at the agent. `quoted`: it may be asked; `asked`: it was, finally; `proven`: proof and
 * transaction are stored; `expiring`: it cannot be answered, the transaction that gives it up is stored; the others are
 * over.
 */
export type QuestionPhase = "quoted" | "asked" | "proven" | "expiring" | "answered" | "expired" | "lapsed";

/** Everything that an answer follows from. Encrypted under the question's own key, gone when the question is over. */
export type QuestionBody = {
  readonly statement: Statement;
  readonly nonce: bigint;
  readonly subjectKey: readonly [bigint, bigint];
  readonly subjectNonce: bigint;
  readonly person: bigint;
  /** Whoever has it reads the answer. */
  readonly k: bigint;
  readonly consent: ConsentContent;
  readonly record: RecordData;
  readonly path: TreePath;
  readonly nk: bigint;
  readonly subjectId: number;
  readonly lane: Uint8Array;
};

/** A proof with what it shows. */
export type StoredProof = {
  readonly cipher: bigint;
  readonly nullifier: bigint;
  readonly proof: ProofWords;
};

/** A question of the state. */
export type StoredQuestion = {
  readonly id: number;
  /** Digest of the quote; id of the question on chain. */
  readonly quoteId: Hex;
  readonly datasetId: number;
  readonly quote: Quote;
  /** Of the quote. */
  readonly signature: Hex;
  readonly sealedHash: Hex;
  readonly phase: QuestionPhase;
  /** Last time for an answer, unix s; known once it is asked. */
  readonly deadline: number | undefined;
  readonly proof: StoredProof | undefined;
  /** Transaction that answers or gives up. */
  readonly outboxKey: string | undefined;
  readonly failures: number;
  /** Not before this time, ms since the epoch. */
  readonly retryAt: number;
};

/** What is stored with a quote. */
export type NewQuestion = {
  readonly quoteId: Hex;
  readonly quote: Quote;
  readonly signature: Hex;
  /** The one-time key of the question; deleted by the same transaction. */
  readonly encryptionKey: Hex;
  readonly sealedHash: Hex;
  readonly datasetId: number;
  readonly body: QuestionBody;
  /** Reserved for it. */
  readonly use: Use;
  readonly consentHash: Hex;
  /** Unix s. */
  readonly now: number;
};

/** An entry of the audit log: nothing in it is a secret of subject or asker. */
export type AuditEntry = {
  /** Number of the subject in the state. */
  readonly subjectId: number;
  readonly leaf: bigint;
  readonly query: bigint;
  readonly asker: Address;
  /** keccak256 of the consent. */
  readonly consentHash: Hex;
  readonly outcome: "quoted" | "lapsed" | "asked" | "answered" | "expired" | "refused";
  /** Code of the rule for which it was refused or given up. */
  readonly reason?: string | undefined;
  /** Unix s. */
  readonly quotedAt: number;
  readonly askedAt?: number | undefined;
  readonly endedAt?: number | undefined;
};

/** A one-time key that is given out. */
export type NewKey = {
  readonly publicKey: Hex;
  readonly privateKey: Hex;
  readonly datasetId: number;
  readonly asker: Address;
  /** Unix s. */
  readonly expiry: number;
  /** Pseudonym of the network that asked for it. */
  readonly source: string;
};

/** One-time keys, questions, audit log. */
export type Questions = {
  /** Stores the private half of a one-time key until its expiry. */
  addKey(key: NewKey): void;
  /** Private half of a key that is in force for a dataset and asker. */
  findKey(publicKey: Hex, datasetId: number, asker: Address, now: number): Hex | undefined;
  dropKey(publicKey: Hex): void;
  /** Keys in force that askers got, or subjects: of everybody and of one source. */
  openKeys(of: "askers" | "subjects", source: string, now: number): { readonly all: number; readonly ofSource: number };
  dropExpiredKeys(now: number): void;
  /** Stores a question with its quote, index, audit entry; its one-time key goes. All of it durable together. */
  add(question: NewQuestion): StoredQuestion;
  byEncryptionKey(encryptionKey: Hex): StoredQuestion | undefined;
  byQuoteId(quoteId: Hex): StoredQuestion | undefined;
  /** Whether the query was quoted before. */
  hasQuery(query: bigint): boolean;
  inPhase(phase: QuestionPhase): readonly StoredQuestion[];
  /** Quotes that could be asked before a time only, unix s. */
  quotedBefore(time: number): readonly StoredQuestion[];
  /** Quotes of an asker that may still be asked, and all since a time (unix s). */
  countQuotes(asker: Address, since: number): { readonly open: number; readonly since: number };
  /** Sum of the bonds in a token that quotes promise, and of those that questions have locked. */
  sumBonds(token: Address): { readonly promised: bigint; readonly locked: bigint };
  /** Number of questions that may still want an answer. */
  openCount(): number;
  /** What an answer follows from; undefined once erased. */
  open(question: StoredQuestion): QuestionBody | undefined;
  asked(question: StoredQuestion, deadline: number, at: number): void;
  proven(question: StoredQuestion, proof: StoredProof): void;
  /** Forgets a proof that the chain does not take. */
  unproven(question: StoredQuestion): void;
  /** Names the transaction that carries the answer. */
  setAnswerTransaction(question: StoredQuestion, outboxKey: string | undefined): void;
  /** Names the transaction that gives it up; an earlier reason stays when none is given. */
  expiring(question: StoredQuestion, outboxKey: string, reason: string | undefined): void;
  failed(question: StoredQuestion, retryAt: number): void;
  /** Ends a question: erases key, question and proof; gives the index back if it was never shown to anybody. */
  end(question: StoredQuestion, phase: "answered" | "expired" | "lapsed", at: number, giveBack: boolean): void;
  /**
   * A question that was refused though its consent is good. However often that is for one reason, it is one entry:
   * first and last time.
   */
  refused(entry: Omit<AuditEntry, "outcome">): void;
  audit(filter: {
    readonly subjectId?: number;
    readonly since?: number;
    readonly limit?: number;
  }): readonly AuditEntry[];
  counts(): Readonly<Record<QuestionPhase, number>>;
};

const KEY_BYTES = 32;

/**
 * Questions in a state.
 *
 * @param state Database and vault.
 * @param uses Uses of budgets in the same state.
 */
export function createQuestions({ db, vault }: State, uses: Uses = createUses({ db, vault })): Questions {
  const insertKey = db.prepare("INSERT INTO one_time_key VALUES (?, ?, ?, ?, ?, ?)");
  const selectKey = db.prepare(
    "SELECT private FROM one_time_key WHERE public = ? AND dataset_id = ? AND asker = ? AND expiry > ?",
  );
  const overwriteKey = db.prepare("UPDATE one_time_key SET private = zeroblob(length(private)) WHERE public = ?");
  const deleteKey = db.prepare("DELETE FROM one_time_key WHERE public = ?");
  const countKeys = db.prepare(
    `SELECT count(*) AS n, coalesce(sum(source = ?), 0) AS own FROM one_time_key
     WHERE expiry > ? AND (asker = '${zeroAddress}') = ?`,
  );
  const expiredKeys = db.prepare("SELECT public FROM one_time_key WHERE expiry <= ?");
  const insert = db.prepare(
    `INSERT INTO question (id, quote_id, query, encryption_key, sealed_hash, dataset_id, asker, verifier, quote, signature,
     expiry, token, bond, status, key, body) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 'quoted', ?, ?)`,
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
    "SELECT * FROM audit WHERE (?1 IS NULL OR subject_id = ?1) AND quoted_at >= ?2 ORDER BY id DESC LIMIT ?3",
  );
  const countPhases = db.prepare("SELECT status, count(*) AS n FROM question GROUP BY status");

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
    // First the content, in place: a freed page may live on where no statement reaches it.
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
    audit: ({ subjectId, since = 0, limit = 1_000 }) =>
      selectAudit.all(subjectId ?? null, since, limit).map((row) => ({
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
      })),
    counts() {
      const counts = { quoted: 0, asked: 0, proven: 0, expiring: 0, answered: 0, expired: 0, lapsed: 0 };
      for (const { status, n } of countPhases.all()) counts[status as QuestionPhase] = n as number;
      return counts;
    },
  };
}
