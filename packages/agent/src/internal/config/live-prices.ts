import { isDeepStrictEqual } from "node:util";
import { type Address, type Logger, Pulse, pause } from "@quorate/core/internal";
import { loadPolicyFile } from "@quorate/service/internal";
import { type ChainReader, readFullGasPrice } from "../runtime/chain-reader.ts";
import { chargesForGas } from "./gas-pricing.ts";
import { type Policy, policySchema } from "./policy.ts";

const POLL_MS = 2_000;
/** Each request updates the gas price too. */
const GAS_POLL_MS = 180_000;
const GAS_RETRY_MS = 15_000;

/** Follows gas, and a policy file's prices. Open jobs rely on the other settings, so those wait for a restart. */
export class LivePrices {
  /** The initial policy, always with the current prices. */
  readonly policy: Policy;
  readonly changed: Pulse = new Pulse();
  readonly #file: string | undefined;
  readonly #logger: Logger;
  #tokens: Policy["tokens"];
  #isBroken = false;
  #gasPrice: bigint | undefined;

  constructor(initial: Policy, file: string | undefined, logger: Logger) {
    this.#file = file;
    this.#logger = logger;
    this.#tokens = initial.tokens;
    this.policy = Object.defineProperty({ ...initial }, "tokens", { get: () => this.#tokens });
  }

  /** In wei, with a rollup's data fee. Undefined until a price depends on it and it has been read. */
  get gasPrice(): bigint | undefined {
    return this.#gasPrice;
  }

  /** Ignores moves of up to a tenth, which requesters' margins cover. */
  noteGasPrice(wei: bigint): void {
    const last = this.#gasPrice;
    const isClose = last !== undefined && 9n * last <= 10n * wei && 10n * wei <= 11n * last;
    if (isClose || !chargesForGas(this.policy)) return;

    this.#gasPrice = wei;
    this.changed.fire();
  }

  /** Polls the gas price while a price depends on it. */
  async followGas(reader: Pick<ChainReader, "gasPrice" | "dataFeePerGas">, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let waitMs = POLL_MS;
      try {
        if (chargesForGas(this.policy)) {
          this.noteGasPrice(await readFullGasPrice(reader));
          waitMs = GAS_POLL_MS;
        }
      } catch (error) {
        this.#logger.warn("gas_not_read", { error });
        waitMs = GAS_RETRY_MS;
      }
      await pause(waitMs, signal).catch(() => {});
    }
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
      const { prices, coinRate } = written?.tokens[token as Address] ?? terms;
      if (isDeepStrictEqual(prices, terms.prices) && coinRate === terms.coinRate) continue;

      const rate = coinRate === undefined ? {} : { coinRate };
      this.#tokens = { ...this.#tokens, [token]: { prices, bond: terms.bond, ...rate } };
      this.#logger.info("prices_changed", { token, prices, coinRate });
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
