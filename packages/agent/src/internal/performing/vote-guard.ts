import type { DatabaseSync } from "node:sqlite";
import {
  type Address,
  commitmentOf,
  FatalError,
  type Hex,
  type MarketDomain,
  Outcome,
  saltOfProvider,
  type Vote,
  ZERO_HASH,
} from "@quorate/core/internal";

/** A provider's answer before it's recorded as a vote. */
export type Answer = {
  readonly outcome: Outcome;
  /** Zero for a report. */
  readonly resultHash: Hex;
};

/** A durably recorded vote. Only a {@link VoteGuard} creates one, and signing or revealing requires one. */
export type FixedVote = Vote & { readonly outcome: Outcome; readonly commitment: Hex };

/** A durably recorded set of commitments. Only a {@link VoteGuard} creates one, and signing a set requires one. */
export type FixedSet = {
  readonly jobId: Hex;
  /** Indexed by place, with zero for non-members. */
  readonly commitments: readonly Hex[];
};

/** Prevents equivocation. Every vote must pass through it. */
export type VoteGuard = {
  /**
   * Permanently records an answer as the job's vote. It's durable on return, and idempotent for the same answer.
   *
   * @param seen This provider's commitments for the job on chain or on relays, which a restored backup may lack.
   * @throws FatalError `VOTE_CONFLICT` if a different vote was recorded or seen.
   */
  fix(jobId: Hex, answer: Answer, seen?: readonly Hex[]): FixedVote;
  /**
   * Permanently records the set for a job's recorded vote. It's durable on return, and idempotent for the same set.
   *
   * @param commitments Indexed by place, with zero for non-members. It must contain the vote's commitment exactly once.
   * @param seen This job's sets on relays that carry this provider's signature.
   * @throws FatalError `SET_CONFLICT` if a different set was recorded or seen, `SET_MALFORMED` for a set without the
   *   vote.
   */
  fixSet(jobId: Hex, commitments: readonly Hex[], seen?: readonly (readonly Hex[])[]): FixedSet;
  /** The job's recorded set, if any. */
  setOf(jobId: Hex): FixedSet | undefined;
  /** The salt that a vote of this job has or would have. */
  saltOf(jobId: Hex): Hex;
  /** Whether one of the `seen` commitments matches an answer, with any salt that this agent derives. */
  recognizes(jobId: Hex, answer: Answer, seen: readonly Hex[]): boolean;
  /** The job's recorded vote, if any. */
  get(jobId: Hex): FixedVote | undefined;
};

const fixedVotes = new WeakSet<object>();
const fixedSets = new WeakSet<object>();

/**
 * Asserts that a set came from a vote guard.
 *
 * @throws FatalError `VOTE_NOT_FIXED`.
 */
export function assertFixedSet(set: FixedSet): void {
  if (!fixedSets.has(set))
    throw new FatalError(
      "VOTE_NOT_FIXED",
      "a set may be signed only after the vote guard fixed it. Call VoteGuard.fixSet first",
    );
}

/**
 * Asserts that a vote came from a vote guard, and isn't just an object of the same shape.
 *
 * @throws FatalError `VOTE_NOT_FIXED`.
 */
export function assertFixed(vote: FixedVote): void {
  if (!fixedVotes.has(vote))
    throw new FatalError(
      "VOTE_NOT_FIXED",
      "a vote may only be sent after the vote guard fixed it. Call VoteGuard.fix first",
    );
}

/**
 * Opens the vote guard, which ensures that a job never gets two different votes.
 *
 * It has its own database, so losing or restoring the agent's other state can't cause a second vote. If this database
 * is itself older than a published vote, `seen` catches that. The salt is derived from the agent's secret, the job ID
 * and the provider, so the same answer gives the same commitment, and any other answer is refused.
 *
 * @param db A separate database, with WAL and `synchronous=FULL`.
 * @param input `saltOf` derives 32 bytes from the agent's secret and the job ID (`deriveSalt`). `provider` and `domain`
 *   are bound into the salt and the commitment.
 */
export function createVoteGuard(
  db: DatabaseSync,
  input: {
    readonly provider: Address;
    readonly domain: MarketDomain;
    readonly saltOf: (jobId: Hex) => Hex;
  },
): VoteGuard {
  db.exec(`
    CREATE TABLE IF NOT EXISTS votes (
      job_id TEXT NOT NULL PRIMARY KEY,
      provider TEXT NOT NULL,
      outcome INTEGER NOT NULL,
      result_hash TEXT NOT NULL,
      salt TEXT NOT NULL,
      commitment TEXT NOT NULL
    ) STRICT, WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS sets (
      job_id TEXT NOT NULL PRIMARY KEY,
      commitments TEXT NOT NULL
    ) STRICT, WITHOUT ROWID`);
  // Votes are immutable, even for code that holds this connection.
  db.exec(`
    CREATE TRIGGER IF NOT EXISTS votes_never_change BEFORE UPDATE ON votes BEGIN SELECT RAISE(ABORT, 'a vote never changes'); END;
    CREATE TRIGGER IF NOT EXISTS votes_never_go BEFORE DELETE ON votes BEGIN SELECT RAISE(ABORT, 'a vote never goes'); END;
    CREATE TRIGGER IF NOT EXISTS sets_never_change BEFORE UPDATE ON sets BEGIN SELECT RAISE(ABORT, 'a set never changes'); END;
    CREATE TRIGGER IF NOT EXISTS sets_never_go BEFORE DELETE ON sets BEGIN SELECT RAISE(ABORT, 'a set never goes'); END;`);
  const insert = db.prepare("INSERT INTO votes VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING");
  const select = db.prepare("SELECT provider, outcome, result_hash, salt, commitment FROM votes WHERE job_id = ?");

  const insertSet = db.prepare("INSERT INTO sets VALUES (?, ?) ON CONFLICT DO NOTHING");
  const selectSet = db.prepare("SELECT commitments FROM sets WHERE job_id = ?");

  const get = (jobId: Hex): FixedVote | undefined => {
    const row = select.get(key(jobId));
    if (row === undefined) return undefined;
    const vote: FixedVote = Object.freeze({
      jobId: key(jobId),
      provider: row.provider as Address,
      outcome: row.outcome as Outcome,
      resultHash: row.result_hash as Hex,
      salt: row.salt as Hex,
      commitment: row.commitment as Hex,
    });
    fixedVotes.add(vote);
    return vote;
  };

  /** An answer's vote in the current format, then in the other one that an open job may have. */
  const buildVotes = (jobId: Hex, answer: Answer): readonly [FixedVote, FixedVote] => {
    const voteWith = (salt: Hex): FixedVote => {
      const vote = { jobId: key(jobId), provider: input.provider, ...answer, salt };
      return { ...vote, commitment: commitmentOf(vote, input.domain) };
    };
    const jobSalt = input.saltOf(jobId);
    return [voteWith(saltOfProvider(jobSalt, input.provider)), voteWith(jobSalt)];
  };

  const recognizes = (jobId: Hex, answer: Answer, seen: readonly Hex[]): boolean =>
    buildVotes(jobId, answer).some(({ commitment }) => seen.some((found) => isSame(found, commitment)));

  const fix = (jobId: Hex, answer: Answer, seen: readonly Hex[] = []): FixedVote => {
    checkAnswer(answer);
    const votes = buildVotes(jobId, answer);
    // A published vote keeps the format in which it was published.
    const known = [get(jobId)?.commitment ?? [], seen].flat();
    const { salt, commitment } =
      votes.find((vote) => known.some((found) => isSame(found, vote.commitment))) ?? votes[0];
    const other = seen.find((found) => !isSame(found, commitment));
    if (other !== undefined && get(jobId) === undefined) throw conflict(jobId, other, commitment);
    insert.run(key(jobId), input.provider, answer.outcome, answer.resultHash, salt, commitment);
    // Read it back, since the first writer wins.
    const fixed = get(jobId);
    if (fixed === undefined)
      throw new FatalError("VOTE_NOT_DURABLE", `the vote of job ${jobId} was saved but can't be read back`);
    if (fixed.commitment !== commitment) throw conflict(jobId, fixed.commitment, commitment);
    return fixed;
  };

  const setOf = (jobId: Hex): FixedSet | undefined => {
    const row = selectSet.get(key(jobId));
    if (row === undefined) return undefined;
    const commitments = Object.freeze(JSON.parse(row.commitments as string) as Hex[]);
    const set: FixedSet = Object.freeze({ jobId: key(jobId), commitments });
    fixedSets.add(set);
    return set;
  };

  const fixSet = (jobId: Hex, commitments: readonly Hex[], seen: readonly (readonly Hex[])[] = []): FixedSet => {
    const text = serializeSet(commitments);
    const vote = get(jobId);
    if (vote === undefined || commitments.filter((commitment) => commitment === vote.commitment).length !== 1)
      throw new FatalError(
        "SET_MALFORMED",
        `the set for job ${jobId} must contain this provider's fixed vote exactly once`,
      );
    const other = seen.map(serializeSet).find((found) => found !== text);
    if (other !== undefined) throw setConflict(jobId, other, text);
    insertSet.run(key(jobId), text);
    // Read back, as for votes.
    const fixed = setOf(jobId);
    if (fixed === undefined)
      throw new FatalError("VOTE_NOT_DURABLE", `the set of job ${jobId} was saved but can't be read back`);
    if (serializeSet(fixed.commitments) !== text) throw setConflict(jobId, serializeSet(fixed.commitments), text);
    return fixed;
  };

  const saltOf = (jobId: Hex): Hex => get(jobId)?.salt ?? saltOfProvider(input.saltOf(jobId), input.provider);

  return { fix, get, fixSet, setOf, saltOf, recognizes };
}

function serializeSet(commitments: readonly Hex[]): string {
  return JSON.stringify(commitments.map((commitment) => commitment.toLowerCase()));
}

function setConflict(jobId: Hex, first: string, second: string): FatalError {
  return new FatalError(
    "SET_CONFLICT",
    `job ${jobId} already has a signed set, so a second one is refused. ` +
      "The commitments go to the chain instead. If two computers run this provider, stop one",
    { details: { jobId, first, second } },
  );
}

function checkAnswer({ outcome, resultHash }: Answer): void {
  const computed = outcome === Outcome.Ok || outcome === Outcome.Failed;
  const shaped = /^0x[0-9a-f]{64}$/i.test(resultHash);
  if (!shaped || (computed ? resultHash === ZERO_HASH : outcome !== Outcome.Report || resultHash !== ZERO_HASH))
    throw new FatalError("VOTE_MALFORMED", `outcome ${outcome} with result hash ${resultHash} isn't a valid vote`);
}

function conflict(jobId: Hex, first: Hex, second: Hex): FatalError {
  return new FatalError(
    "VOTE_CONFLICT",
    `job ${jobId} already has a vote with commitment ${first}, so a second one (${second}) is refused. ` +
      "If two computers run this provider, stop one",
    { details: { jobId, first, second } },
  );
}

function isSame(a: Hex, b: Hex): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

function key(jobId: Hex): Hex {
  return jobId.toLowerCase() as Hex;
}
