import { type CostParts, getPanelCost, type JobOptions, resolveJobOptions } from "@quorate/sdk/jobs";
import { locale } from "../../../lib/locale.ts";
import type { Company } from "./supply.ts";

/** What chosen providers are for, as offers are taken: the cheapest compute, the next ones stand by. */
export type Panel = {
  readonly seats: readonly Company[];
  readonly spares: readonly Company[];
  /** Asked only if one of the others doesn't answer. */
  readonly others: readonly Company[];
  /** Undefined if somebody doesn't say what it asks. */
  readonly cost: CostParts | undefined;
};

/**
 * Tells what chosen providers would do, and for how much.
 *
 * @param chosen - In any order.
 * @param wishes - Terms.
 * @returns Undefined until enough are chosen.
 */
export function panelOf(chosen: readonly Company[], wishes: JobOptions): Panel | undefined {
  const options = resolveJobOptions(wishes);
  const { seats: wanted, spares: standing } = options;
  if (chosen.length < wanted) return undefined;
  const ranked = [...chosen].sort((a, b) => Number((a.price ?? 0n) - (b.price ?? 0n)));
  const [seats, spares] = [ranked.slice(0, wanted), ranked.slice(wanted, wanted + standing)];
  const taken = [...seats, ...spares];
  const prices = taken.flatMap(({ price }) => price ?? []);
  const cost = prices.length === taken.length && options.shadows === 0 ? getPanelCost(prices, options) : undefined;
  return { seats, spares, others: ranked.slice(wanted + standing), cost };
}

/**
 * Says what it means that somebody chose more providers than compute.
 *
 * @param panel - Of those that were chosen.
 * @param wishes - Terms.
 * @returns Sentences; none where nobody is too many.
 */
export function spareWords({ seats, spares, others }: Panel, { standbyBps = 0 }: JobOptions): readonly string[] {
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
