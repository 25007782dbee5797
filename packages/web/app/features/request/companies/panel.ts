import type { JobWishes } from "@quorate/sdk";
import { locale } from "../../../lib/locale.ts";
import { escrowFor } from "../terms.ts";
import type { Company } from "./supply.ts";

/** What chosen companies are for, as offers are taken: the cheapest compute, the next ones stand by. */
export type Panel = {
  readonly seats: readonly Company[];
  readonly spares: readonly Company[];
  /** Asked only if one of the others doesn't answer. */
  readonly others: readonly Company[];
  /** Base units; undefined where somebody doesn't say what it asks. */
  readonly cost:
    | {
        /** For each that computes. */
        readonly prices: readonly bigint[];
        readonly standby: bigint;
        readonly carrierFee: bigint;
        /** All of these. */
        readonly sum: bigint;
        /** What the contract holds meanwhile: any spare may end up in any seat. */
        readonly most: bigint;
      }
    | undefined;
};

/**
 * Tells what chosen companies would do, and for how much.
 *
 * @param chosen - In any order.
 * @param wishes - Terms.
 * @returns Undefined until enough are chosen.
 */
export function panelOf(chosen: readonly Company[], wishes: JobWishes): Panel | undefined {
  const { seats: wanted = 0, spares: standing = 0, shadows = 0, standbyBps = 0, carrierFee = 0n } = wishes;
  if (chosen.length < wanted) return undefined;
  const ranked = [...chosen].sort((a, b) => Number((a.price ?? 0n) - (b.price ?? 0n)));
  const [seats, spares] = [ranked.slice(0, wanted), ranked.slice(wanted, wanted + standing)];
  const prices = [...seats, ...spares].flatMap(({ price }) => (price === undefined ? [] : [price]));
  const isKnown = prices.length === seats.length + spares.length && shadows === 0;
  const own = prices.slice(0, wanted);
  const standby = prices.slice(wanted).reduce((sum, price) => sum + (price * BigInt(standbyBps)) / 10_000n, 0n);
  return {
    seats,
    spares,
    others: ranked.slice(wanted + standing),
    cost: isKnown
      ? {
          prices: own,
          standby,
          carrierFee,
          sum: own.reduce((sum, price) => sum + price, standby + carrierFee),
          most: escrowFor(wishes, prices),
        }
      : undefined,
  };
}

/**
 * Says what it means that somebody chose more companies than compute.
 *
 * @param panel - Of those that were chosen.
 * @param wishes - Terms.
 * @returns Sentences; none where nobody is too many.
 */
export function spareWords({ seats, spares, others }: Panel, { standbyBps = 0 }: JobWishes): readonly string[] {
  const names = (companies: readonly Company[]): string =>
    new Intl.ListFormat(locale).format(companies.map(({ name }) => name));
  const isOne = spares.length === 1;
  return [
    ...(spares.length + others.length === 0 ? [] : [`The ${seats.length} cheapest check it.`]),
    ...(spares.length === 0
      ? []
      : [
          `${names(spares)} ${isOne ? "stands" : "stand"} by, in case one is late. ${isOne ? "It" : "They"} can read your data too, and ${isOne ? "gets" : "get"} ${standbyBps / 100}% of ${isOne ? "its" : "their"} price for waiting.`,
        ]),
    ...(others.length === 0
      ? []
      : [`${names(others)} only ${others.length === 1 ? "comes" : "come"} in if another doesn't answer.`]),
  ];
}
