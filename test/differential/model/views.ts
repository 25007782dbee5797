// The expected return words of both markets' views. The model also decides which views are queried: those for every
// account, job, question and root that it knows.
import { chainCommitments, hashTerms } from "@quorate/core/internal";
import { committedPlaces, getPhase, type Job, revealAt, revealEnd, Status, statusAt } from "./job.ts";
import { bitmap } from "./job-market.ts";
import { getAccount, getAmount } from "./ledger.ts";
import { answerTo, getAnswer, getDataset, getQuestion, getRecord, getRoot, type Question } from "./query-market.ts";
import { getAuthorization } from "./signers.ts";
import { getQuarantine, getStanding, onProbation } from "./standing.ts";
import { balanceOf } from "./tokens.ts";
import { type Address, type Hex, type ModelError, Refusal, ZERO_HASH } from "./types.ts";
import type { World } from "./world.ts";

/** A value of one word. Numbers fill it from the left, hex of other than 20 bytes from the right. */
export type Word = bigint | number | boolean | Hex;

/** A view call and its expected result. */
export type View = {
  readonly at: Address;
  readonly name: string;
  readonly args: readonly unknown[];
  /** Job whose terms the view takes as last argument; they are long, and encoded once. */
  readonly job?: Job;
  readonly words: readonly Word[];
  /** The expected error, instead of words. */
  readonly error?: ModelError;
};

/** The accounts and values to observe. */
export type Watched = {
  /** Everybody who may have money. */
  readonly owners: readonly Address[];
  readonly providers: readonly Address[];
  readonly agents: readonly Address[];
  readonly tokens: readonly Address[];
  /** Poseidon of keys and queries, `k/query`: the model has none of its own. */
  readonly pads: ReadonlyMap<string, bigint>;
  /** A result that a job may have accepted. */
  readonly result: { readonly key: Hex; readonly bytes: Hex; readonly hash: Hex };
};

/** The fixed set of views: balances, totals and records. */
export function fixedViews(world: World, on: "jobs" | "queries", watched: Watched, now: number): View[] {
  const views: View[] = [];
  const { ledger } = world[on];
  const view = (name: string, args: readonly unknown[], ...words: readonly Word[]): void => {
    views.push({ at: ledger.market, name, args, words });
  };
  for (const token of watched.tokens) {
    view("held", [token], getAmount(ledger.held, token));
    view("burnt", [token], getAmount(ledger.burnt, token));
    for (const owner of watched.owners) {
      const { free, locked } = getAccount(ledger, token, owner);
      view("accountOf", [token, owner], free, locked);
    }
    const found = world.tokens.get(token);
    if (found === undefined) continue;
    views.push({ at: token, name: "balanceOf", args: [ledger.market], words: [balanceOf(found, ledger.market)] });
  }
  for (const provider of watched.providers) {
    if (on === "queries") {
      const { answered, expired } = getRecord(world.queries, provider);
      view("recordOf", [provider], answered, expired);
      continue;
    }
    const { standings } = world.jobs;
    const standing = getStanding(standings, provider);
    const { probation, probationSince, lastFaultAt, alignedInRow } = standing;
    const { aligned, late, reported, undecided, declined, faults } = standing;
    const course = [probation, probationSince, lastFaultAt, alignedInRow];
    view("standingOf", [provider], ...course, aligned, late, reported, undecided, declined, faults);
    view("onProbation", [provider], onProbation(standings, provider, now));
  }
  return views;
}

/** Views of things created along the way: quarantine entries, jobs, datasets, roots and questions. */
export function grownViews(world: World, now: number): View[] {
  const views: View[] = [];
  const { standings, ledger } = world.jobs;
  // Claimed entries are gone from the model, but are still queried.
  for (const [provider, { probation }] of standings.records) {
    for (let number = Math.max(1, probation - 2); number <= probation; number++) {
      for (const token of world.tokens.keys()) {
        const { amount, state } = getQuarantine(standings, provider, token, number, now);
        const args = [provider, token, number];
        views.push({ at: ledger.market, name: "quarantineOf", args, words: [amount, state] });
      }
    }
  }
  for (const job of world.jobs.jobs.values()) views.push(...jobViews(world, job, now));
  const queries = world.queries.ledger.market;
  for (const dataset of world.queries.datasets.keys()) {
    const { provider, grace, publisher, root } = getDataset(world.queries, dataset);
    views.push({ at: queries, name: "datasetOf", args: [dataset], words: [provider, grace, publisher, root] });
  }
  for (const key of world.queries.roots.keys()) {
    const [dataset, root] = key.split("/") as [Hex, string];
    const found = getRoot(world.queries, dataset, BigInt(root), now);
    const { publishedAt, supersededAt, revoked, askable } = found;
    const words = [publishedAt, supersededAt, revoked, askable];
    views.push({ at: queries, name: "rootOf", args: [dataset, BigInt(root)], words });
  }
  for (const key of world.queries.questions.keys()) {
    const [provider, query] = key.split("/") as [Address, string];
    const { status, deadline, cipher } = getQuestion(world.queries, provider, BigInt(query));
    const args = [provider, BigInt(query)];
    views.push({ at: queries, name: "questionOf", args, words: [status, deadline, cipher] });
  }
  return views;
}

/** Views queried only at the end of a history. There are many, and errors in them show up earlier in other ways. */
export function lastViews(world: World, watched: Watched): View[] {
  const { key, bytes, hash } = watched.result;
  const views: View[] = [];
  for (const { ledger, authorizations } of [world.jobs, world.queries]) {
    for (const provider of watched.providers) {
      for (const agent of watched.agents) {
        for (const token of watched.tokens) {
          const limits = getAuthorization(authorizations, provider, agent, token);
          const { maxBondPerSeat, minCommitWindow, validUntil, reserve } = limits;
          const words = [maxBondPerSeat, minCommitWindow, validUntil];
          views.push({ at: ledger.market, name: "authorizationOf", args: [provider, agent, token], words });
          views.push({ at: ledger.market, name: "reserveOf", args: [provider, agent, token], words: [reserve] });
        }
      }
    }
  }
  for (const [address, token] of world.tokens) {
    for (const owner of watched.owners) {
      views.push({ at: address, name: "balanceOf", args: [owner], words: [balanceOf(token, owner)] });
    }
  }
  for (const used of world.queries.used.keys()) {
    const [provider, nullifier] = used.split("/") as [Address, string];
    const args = [provider, BigInt(nullifier)];
    views.push({ at: world.queries.ledger.market, name: "isUsed", args, words: [true] });
  }
  for (const job of world.jobs.jobs.values()) {
    const at = world.jobs.ledger.market;
    views.push({ at, name: "jobIdOf", args: [job.request], words: [job.jobId] });
    // A function that returned, and the first 27 bytes of its result.
    const { settled } = job;
    const isResult =
      settled?.status === Status.Accepted && settled.outcome === 1 && short(settled) === short({ resultHash: hash });
    views.push({ at, name: "verifyResult", args: [job.jobId, key, bytes], words: [isResult] });
    if (settled !== undefined) continue;
    const terms = { ...job.terms, bond: job.terms.bond ^ 1n };
    const error = { name: "TermsMismatch", args: [job.jobId, hashTerms(terms)] };
    views.push({ at, name: "statusOf", args: [job.jobId, terms], words: [], error });
  }
  for (const question of world.queries.questions.values()) {
    for (const known of watched.pads.keys()) {
      const [k = "", padded] = known.split("/");
      if (padded === question.quote.query.toString()) views.push(...answerViews(world, watched, question, BigInt(k)));
    }
  }
  return views;
}

/** What both readers say of a question: to its quote with its nullifier, with another one, and without a quote. */
function answerViews(world: World, { pads }: Watched, { id, quote }: Question, k: bigint): View[] {
  const { queries } = world;
  const at = queries.ledger.market;
  const hash = (key: bigint, value: bigint): bigint => pads.get(`${key}/${value}`) as bigint;
  const own = [...queries.used].find(([, asked]) => asked === id)?.[0].split("/")[1];
  const views = [BigInt(own ?? 0), 0n].map((nullifier) =>
    saying({ at, name: "answerTo", args: [quote, nullifier, k] }, () => answerTo(queries, quote, nullifier, k, hash)),
  );
  const { provider, query } = quote;
  return [
    ...views,
    saying({ at, name: "answerOf", args: [provider, query, k] }, () => getAnswer(queries, provider, query)),
  ];
}

function saying(view: Omit<View, "words">, read: () => Word): View {
  try {
    return { ...view, words: [read()] };
  } catch (thrown) {
    if (thrown instanceof Refusal) return { ...view, words: [], error: thrown.error };
    throw thrown;
  }
}

/** The first 27 bytes of a result hash, which are all that is kept of it. */
function short({ resultHash }: { readonly resultHash: Hex }): Hex {
  return resultHash.slice(0, 2 + 2 * 27) as Hex;
}

function jobViews(world: World, job: Job, now: number): View[] {
  const at = world.jobs.ledger.market;
  const { jobId, termsHash, settled, openings } = job;
  const status = statusAt(job, now);
  const start = settled === undefined ? revealAt(job) : 0;
  const end = settled === undefined ? revealEnd(job) : 0;
  const isAccepted = getPhase(job) === 2;
  const accepted = short(settled ?? { resultHash: ZERO_HASH });
  let classes = 0;
  if (settled === undefined) for (const [place, vote] of openings) classes += vote.class * 4 ** place;
  const open = (value: number): number => (settled === undefined ? value : 0);
  const facts: readonly Word[] = [
    getPhase(job),
    settled?.outcome ?? 0,
    settled === undefined ? 0 : job.terms.seats,
    settled === undefined ? 0 : job.terms.quorum,
    settled?.agreeing ?? 0,
    accepted,
    open(bitmap(committedPlaces(job))),
    open(bitmap(job.declined)),
    open(bitmap(openings.keys())),
    open(bitmap(job.promotions.map(({ spare }) => spare))),
    classes,
    open(job.openedAt),
    open(job.lastCommitAt),
    open(job.lastDeclineAt),
    settled === undefined && job.set !== undefined,
    settled?.callbackPending ?? false,
  ];
  const chain = settled === undefined ? chainCommitments(jobId, job.commitments) : 0n;
  const result: readonly Word[] = isAccepted
    ? [status, settled?.outcome ?? 0, accepted]
    : [settled === undefined ? 0 : status, 0, 0n];
  return [
    { at, name: "jobState", args: [jobId], words: facts },
    { at, name: "statusOf", args: [jobId], job, words: [status, start, end] },
    { at, name: "resultOf", args: [jobId], words: result },
    { at, name: "commitmentChainOf", args: [jobId, termsHash], words: [chain] },
    ...job.history.map(({ spare, seat, promotedAt }) => ({
      at,
      name: "promotionOf",
      args: [jobId, spare],
      words: [seat, promotedAt],
    })),
  ];
}
