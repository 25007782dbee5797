import { type Address, getMinQuorum, type PanelRule, Role } from "@quorate/core/internal";
import { searchPanel } from "../../market/trust/search-panel.ts";
import { JOB_DEFAULTS, type JobOptions } from "../steps/request/job-options.ts";

/**
 * Moves the providers that would be selected to the front. The cheapest may decline each other, and a maximum price
 * that only covers those would get no panel.
 *
 * @param ranked Best first.
 */
export function sortByLikelyPanel<T extends { readonly provider: Address; readonly panelRule?: PanelRule | undefined }>(
  ranked: readonly T[],
  options: Pick<JobOptions, "seats" | "quorum" | "spares">,
): readonly T[] {
  const { seats = JOB_DEFAULTS.seats, spares = JOB_DEFAULTS.spares, quorum = getMinQuorum(seats) } = options;
  const candidates = ranked.map((item) => {
    const provider = item.provider.toLowerCase() as Address;
    return { item, provider, group: provider, roles: Role.Seat | Role.Spare, panelRule: item.panelRule };
  });

  const panel = searchPanel(candidates, { seats, quorum, spares }).map(({ item }) => item);
  return [...new Set([...panel, ...ranked])];
}
