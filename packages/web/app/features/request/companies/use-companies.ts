import type { JobWishes } from "@quorate/sdk";
import { type ChosenCompany, useTrust } from "../../../connection/index.ts";
import { type Panel, panelOf } from "./panel.ts";
import { type Company, companiesFor, type Supply } from "./supply.ts";

/**
 * The providers that are online and can run a program, and those among them that somebody chose.
 *
 * @param supply - Who could be asked.
 * @param wishes - Terms.
 * @param chosen - For this job; undefined where the trust list counts.
 */
export function useCompanies(
  supply: Supply,
  wishes: JobWishes,
  chosen: readonly ChosenCompany[] | undefined,
): {
  readonly fitting: readonly Company[];
  /** Also those that aren't online. */
  readonly all: readonly ChosenCompany[];
  /** How many are still to be chosen. */
  readonly missing: number;
  readonly panel: Panel | undefined;
} {
  const trust = useTrust();
  const fitting = companiesFor(supply, wishes);
  const all = chosen ?? trust.policy.allow;
  const able = fitting.filter(
    ({ provider, needs }) =>
      needs === undefined && all.some((entry) => entry.provider.toLowerCase() === provider.toLowerCase()),
  );
  return { fitting, all, missing: (wishes.seats ?? 0) - able.length, panel: panelOf(able, wishes) };
}
