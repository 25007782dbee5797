import { type Logger, pause } from "@quorate/core/internal";
import type { DomainOfferConfig } from "../config.ts";

const POLL_MS = 2_000;
const IDENTITY = ["dataset", "circuit", "verifier", "token"] as const;

type Offers = readonly DomainOfferConfig[];

/** Follows the prices of a data provider's offers. Open queries rely on their other terms, so those need a restart. */
export class LiveOffers {
  #offers: Offers;
  #isBroken = false;
  readonly #logger: Logger;

  constructor(initial: Offers, logger: Logger) {
    this.#offers = initial;
    this.#logger = logger;
  }

  get current(): Offers {
    return this.#offers;
  }

  /** If `read` throws, the last prices stay. */
  reload(read: () => Offers): void {
    try {
      const written = read();
      this.#offers = this.#offers.map((offer) => this.#reprice(offer, written));
      this.#isBroken = false;
    } catch (error) {
      if (!this.#isBroken) this.#logger.warn("prices_not_reloaded", { error });
      this.#isBroken = true;
    }
  }

  async follow(read: () => Offers, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.reload(read);
      await pause(POLL_MS, signal).catch(() => {});
    }
  }

  #reprice(offer: DomainOfferConfig, written: Offers): DomainOfferConfig {
    const { price } = written.find((each) => IDENTITY.every((key) => each[key] === offer[key])) ?? offer;
    if (price !== offer.price) this.#logger.info("prices_changed", { circuit: offer.circuit, price });
    return { ...offer, price };
  }
}
