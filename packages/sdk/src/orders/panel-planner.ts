import { type Address, isAddressEqual } from "viem";

/** Whom a request is for. */
export type PanelPlan = { readonly seats: number; readonly candidates: readonly Address[] };

/**
 * Learns from a keeper's failed requests which providers to do without. Nobody is left out for good, because an honest
 * provider can be slow or short of bond money too.
 */
export class PanelPlanner {
  readonly #providers: readonly Address[];
  readonly #seats: number;
  readonly #self: Address;
  #candidates: readonly Address[];
  /** Those who were left out on suspicion, the latest last. */
  readonly #suspects: Address[] = [];

  /** @param self The keeper's own provider, which it doesn't suspect. */
  constructor(providers: readonly Address[], seats: number, self: Address) {
    this.#providers = providers;
    this.#seats = seats;
    this.#self = self;
    this.#candidates = providers;
  }

  /** @param minSeats The fewest seats that the contract accepts. */
  plan(minSeats: number): PanelPlan {
    if (!this.hasFallback(minSeats)) this.#candidates = this.#providers;

    const available = Math.min(this.#seats, this.#candidates.length);
    return { seats: Math.max(available, minSeats), candidates: this.#candidates };
  }

  /** Whether enough providers remain for another request. */
  hasFallback(minSeats: number): boolean {
    return this.#candidates.length >= minSeats;
  }

  /** Only these made usable offers. The others stay out, or one could skip a full panel to get a veto in a small one. */
  noteShortage(offered: readonly Address[]): void {
    this.#candidates = offered;
  }

  /**
   * Opening with this panel reverted without naming anyone, so its members are left out in turn.
   *
   * @param failed Those who failed the order's earlier jobs. The last of them is left out first.
   */
  noteRevert(panel: readonly Address[], failed: readonly Address[]): void {
    const [suspect] = panel
      .filter((provider) => !isAddressEqual(provider, this.#self))
      .sort((a, b) => findLast(failed, b) - findLast(failed, a))
      .sort((a, b) => findLast(this.#suspects, a) - findLast(this.#suspects, b));
    if (suspect === undefined) return;

    this.#suspects.push(suspect);
    this.#candidates = this.#providers.filter((provider) => !isAddressEqual(provider, suspect));
  }

  /** Starts over, once the order has had another job. */
  reset(): void {
    this.#suspects.length = 0;
    this.#candidates = this.#providers;
  }
}

function findLast(list: readonly Address[], provider: Address): number {
  return list.findLastIndex((each) => isAddressEqual(each, provider));
}
