// Quotas that hold exactly across processes, without a row or lock that every write needs.
//
// A writer reads the counters, decides, and notes how far each may grow before its decision would change. Its
// transaction checks those ceilings again. The counters of a topic or sender can't move meanwhile, because the
// transaction locks both. Relay-wide counters can: they're split into lanes, and a transaction only locks its own. It
// therefore leaves a margin for what the other lanes may be writing, or locks all lanes if there's no room for that.
import { randomInt } from "node:crypto";
import { hasShare } from "@quorate/service/internal";
import { type Compilable, sql } from "kysely";
import type { Database } from "./database.ts";

/** The number of transactions that can add to the counters at once. */
const LANES = 8;

/** Lanes are used in turn, so that a process's concurrent transactions don't meet in one. */
let lastLane = randomInt(LANES);

export type Usage = { readonly items: number; readonly bytes: number };
export type Unit = keyof Usage;

/** How much others may add to a counter without invalidating a decision. */
export type Slack = { readonly key: string; readonly unit: Unit; readonly amount: number };

/** The lock that guards a lane's counters. It sorts before all other locks. */
export const getLaneLock = (lane: number): string => `#${lane}`;

/** Selects counters. Those at zero are missing. */
export function selectUsage({ query }: Database, keys: Iterable<string>): Compilable<Usage & { key: string }> {
  return query
    .selectFrom("usage")
    .select(({ fn }) => ["key", fn.sum<number>("items").as("items"), fn.sum<number>("bytes").as("bytes")])
    .where("key", "in", [...new Set(keys)])
    .groupBy("key");
}

/**
 * Applies `hasShare`, and finds an amount by which both `taken` and `own` could grow with the same result.
 *
 * @returns Undefined if the source has no share left.
 */
export function findShareSlack(...[quota, taken, own, size]: Parameters<typeof hasShare>): number | undefined {
  for (let slack = Math.floor(quota.most); ; slack = Math.floor(slack / 2)) {
    if (hasShare(quota, taken + 2 * slack, own + slack, size)) return slack;
    if (slack === 0) return undefined;
  }
}

/**
 * Divides among counters what their sum has left until a maximum.
 *
 * @returns Undefined if it's above that.
 */
export function shareSlack(ledger: Ledger, keys: readonly string[], unit: Unit, max: number): Slack[] | undefined {
  const left = max - ledger.sum(keys)[unit];
  return left < 0 ? undefined : keys.map((key) => ({ key, unit, amount: Math.floor(left / keys.length) }));
}

const NOTHING: Usage = { items: 0, bytes: 0 };

/** The counters as they were read, plus what one transaction is about to add. */
export class Ledger {
  readonly #read: ReadonlyMap<string, Usage>;
  readonly #added = new Map<string, Usage>();
  readonly #slack = new Map<string, Record<Unit, number>>();

  constructor(rows: readonly (Usage & { readonly key: string })[]) {
    this.#read = new Map(rows.map((row) => [row.key, row]));
  }

  get(key: string): Usage {
    const { items, bytes } = this.#added.get(key) ?? this.#read.get(key) ?? NOTHING;
    return { items, bytes };
  }

  sum(keys: readonly string[]): Usage {
    const total = (unit: Unit): number => keys.reduce((sum, key) => sum + this.get(key)[unit], 0);
    return { items: total("items"), bytes: total("bytes") };
  }

  /** Counts an accepted item, and remembers what its acceptance depends on. */
  add(keys: readonly string[], size: number, conditions: readonly Slack[]): void {
    for (const key of keys) {
      const { items, bytes } = this.get(key);
      this.#added.set(key, { items: items + 1, bytes: bytes + size });
    }
    for (const { key, unit, amount } of conditions) {
      const slack = this.#slack.get(key) ?? { items: Infinity, bytes: Infinity };
      this.#slack.set(key, { ...slack, [unit]: Math.min(slack[unit], amount) });
    }
  }

  /**
   * Returns the lane for the new rows, and the locks and check that their transaction needs.
   *
   * @param isLocked Whether the transaction takes another lock that guards this counter.
   * @param largest The most that any transaction adds.
   */
  guard(
    { query }: Database,
    isLocked: (key: string) => boolean,
    largest: Usage,
  ): { readonly lane: number; readonly locks: readonly string[]; readonly check: Compilable } {
    const slacks = [...this.#slack];
    const margin = { items: (LANES - 1) * largest.items, bytes: (LANES - 1) * largest.bytes };
    const isTight = slacks.some(
      ([key, { items, bytes }]) => !isLocked(key) && (items < 2 * margin.items || bytes < 2 * margin.bytes),
    );
    const ceilings = slacks.map(([key, slack]) => {
      const [read, kept] = [this.#read.get(key) ?? NOTHING, isTight || isLocked(key) ? NOTHING : margin];
      const toCeiling = (unit: Unit) =>
        sql.lit(Math.min(Math.floor(read[unit] + slack[unit] - kept[unit]), Number.MAX_SAFE_INTEGER));
      return sql`(${key}, ${toCeiling("items")}, ${toCeiling("bytes")})`;
    });
    lastLane = (lastLane + 1) % LANES;
    const lane = lastLane;
    const check = query
      .selectFrom(sql`(VALUES ${sql.join(ceilings)})`.as("ceilings"))
      .select(sql`1`.as("exceeded"))
      .where(
        sql<boolean>`(SELECT sum(items) > column2 OR sum(bytes) > column3 FROM usage WHERE key = ceilings.column1)`,
      );
    const lanes = isTight ? Array.from({ length: LANES }, (_, index) => index) : [lane];
    return { lane, locks: lanes.map(getLaneLock), check };
  }
}
