import type { Address } from "viem";
import { hasAddress } from "../jobs/gather-offers.ts";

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
    if (!this.hasFallback(minSeats)) this.reset();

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

  /** Opening with this panel reverted without naming anyone, so its members are left out in turn. */
  noteRevert(panel: readonly Address[]): void {
    const others = panel.filter((provider) => !hasAddress([this.#self], provider));
    const [suspect] = others.sort((a, b) => this.#suspects.lastIndexOf(a) - this.#suspects.lastIndexOf(b));
    if (suspect === undefined) return;

    this.#suspects.push(suspect);
    this.#candidates = this.#providers.filter((provider) => !hasAddress([suspect], provider));
  }

  /** The next request is for everyone again. */
  reset(): void {
    this.#candidates = this.#providers;
  }
}
