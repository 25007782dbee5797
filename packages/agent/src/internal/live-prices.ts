import { isDeepStrictEqual } from "node:util";
import { type Address, type Logger, Pulse, pause } from "@quorate/core";
import { loadPolicyFile } from "@quorate/service";
import { type Policy, policySchema } from "./policy.ts";

const POLL_MS = 2_000;

/** Follows the prices in a policy file. Open jobs rely on the other settings, so those wait for a restart. */
export class LivePrices {
  /** The initial policy, always with the current prices. */
  readonly policy: Policy;
  readonly changed: Pulse = new Pulse();
  readonly #file: string | undefined;
  readonly #logger: Logger;
  #tokens: Policy["tokens"];
  #isBroken = false;

  constructor(initial: Policy, file: string | undefined, logger: Logger) {
    this.#file = file;
    this.#logger = logger;
    this.#tokens = initial.tokens;
    this.policy = Object.defineProperty({ ...initial }, "tokens", { get: () => this.#tokens });
  }

  /** Reads the file. If it's unusable, the last prices stay. */
  async reload(): Promise<void> {
    if (this.#file === undefined) return;
    const written = await loadPolicyFile(this.#file, policySchema).catch((error: unknown) => {
      if (!this.#isBroken) this.#logger.warn("prices_not_reloaded", { error });
      return undefined;
    });
    this.#isBroken = written === undefined;

    for (const [token, terms] of Object.entries(this.#tokens)) {
      const prices = written?.tokens[token as Address]?.prices;
      if (prices === undefined || isDeepStrictEqual(prices, terms.prices)) continue;

      this.#tokens = { ...this.#tokens, [token]: { ...terms, prices } };
      this.#logger.info("prices_changed", { token, prices });
      this.changed.fire();
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    while (this.#file !== undefined && !signal.aborted) {
      await this.reload();
      await pause(POLL_MS, signal).catch(() => {});
    }
  }
}
