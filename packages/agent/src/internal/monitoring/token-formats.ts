import type { Address } from "@quorate/core/internal";
import { erc20Abi, formatUnits, type PublicClient } from "viem";

const MAX_SYMBOL_LENGTH = 16;

type Format = (amount: bigint) => string;

/** Formats amounts for the operator. A token that hasn't been loaded is shown in base units. */
export class TokenFormats {
  readonly #client: Pick<PublicClient, "readContract">;
  readonly #formats = new Map<string, Format>();

  constructor(client: Pick<PublicClient, "readContract">) {
    this.#client = client;
  }

  get(token: Address): Format {
    return this.#formats.get(token.toLowerCase()) ?? ((amount) => `${amount} base units`);
  }

  async load(address: Address): Promise<void> {
    const key = address.toLowerCase();
    if (this.#formats.has(key)) return;

    const [symbol, decimals] = await Promise.all([
      this.#client.readContract({ address, abi: erc20Abi, functionName: "symbol" }),
      this.#client.readContract({ address, abi: erc20Abi, functionName: "decimals" }),
    ]);
    this.#formats.set(key, (amount) => `${formatUnits(amount, decimals)} ${symbol.slice(0, MAX_SYMBOL_LENGTH)}`);
  }
}
