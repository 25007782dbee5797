import { setImmediate } from "node:timers/promises";
import { cipherOf, hash, SECRET_BITS } from "@quorate/proofs/internal";

/** What an attacker knows: every person and every statement, but no secret. */
export type Knowledge = {
  /** Everyone's identity document, as a number. */
  readonly persons: readonly bigint[];
  /** Public keys of subjects, each with its person. */
  readonly subjects: readonly { readonly key: readonly [bigint, bigint]; readonly person: bigint }[];
  /** Attributes, schemas, programs. */
  readonly topics: readonly bigint[];
  /** Statement parameters: every threshold on every date. */
  readonly params: readonly bigint[];
  /** Possible values of records. */
  readonly values: readonly bigint[];
  /** Packed validity and budget of records. */
  readonly metas: readonly bigint[];
};

/** A query as the chain shows it. */
export type PublicQuestion = { readonly query: bigint; readonly cipher: bigint };

/** A successful guess. */
export type Hit = { readonly what: string; readonly word: bigint };

/**
 * Compares every public word with everything that can be computed without a secret: known numbers, their hashes, leaves
 * and nullifiers without a nullifier key, and queries without nonces. Then tries every known number as each answer's
 * key. Any hit is a privacy leak.
 */
export async function guess(
  knowledge: Knowledge,
  words: ReadonlySet<bigint>,
  questions: readonly PublicQuestion[],
): Promise<readonly Hit[]> {
  const hits: Hit[] = [];
  const candidates = new Set<bigint>();
  const attempt = (what: string, number: bigint): void => {
    candidates.add(number);
    if (words.has(number)) hits.push({ what, word: number });
  };
  const { persons, subjects, params, values, metas } = knowledge;
  const topics = new Set(knowledge.topics);
  const zeroKeyHash = hash(0n);
  for (const person of persons) {
    attempt("a person", person);
    attempt("the hash of a person", hash(person));
  }
  for (const topic of topics) attempt("an attribute, schema or program", topic);
  for (const number of params) attempt("the parameters of a statement", number);
  const contexts = [0n, ...questions.map(({ query }) => query)];
  for (const { key, person } of subjects) {
    const subjectId = hash(...key, person);
    const subjectRef = hash(subjectId, 0n);
    attempt("a public key", key[0]);
    attempt("a public key", key[1]);
    attempt("a subject", subjectId);
    for (const nonce of [0n, 1n, person]) attempt("the reference of a subject", hash(subjectId, nonce));
    for (const topic of topics) {
      for (const guessed of [0n, subjectId]) {
        for (let use = 0n; use < 4n; use++) attempt("a nullifier", hash(guessed, topic, 0n, use));
      }
      for (const value of values) {
        for (const meta of metas) attempt("a leaf", hash(subjectId, topic, value, meta, 0n));
      }
      for (const number of params.slice(0, 4)) {
        for (const context of contexts.slice(0, 2)) {
          attempt("a query", hash(context, subjectRef, person, topic, number, zeroKeyHash));
        }
      }
    }
  }
  // Longer numbers can't be answer keys, and skipping one saves two hashes per query.
  const keys = [...candidates].filter((number) => number >> SECRET_BITS === 0n);
  for (const key of keys) {
    // The job scenarios run in this thread too.
    await setImmediate();
    for (const { query, cipher } of questions) {
      const isOpen = [false, true].some((answer) => cipherOf(answer, key, query) === cipher);
      if (isOpen) hits.push({ what: "an answer", word: key });
    }
  }
  return hits;
}
