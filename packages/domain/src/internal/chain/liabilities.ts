import type { Address } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import type { DomainConfig, DomainOfferConfig } from "../config.ts";
import { refusal } from "../serving/refusal.ts";
import type { Questions } from "../storage/questions.ts";
import type { ChainReader } from "./chain-reader.ts";

/** The on-chain funds that back the provider's quotes. */
export type Balances = {
  /** The provider's available balance in a token, in base units. */
  readonly free: bigint;
  /** The agent's native balance in wei. */
  readonly gasBalance: bigint;
  /** In wei. */
  readonly gasPrice: bigint;
  /** A rollup's L1 data fee, in wei per unit of gas. */
  readonly dataFee?: bigint | undefined;
};

/** Gas reserved per answer: its cost at Glamsterdam's prices, plus the outbox's margin. */
const ANSWER_GAS = 520_000n;

/** Dependencies of {@link createLiabilities}. */
export type LiabilityPorts = {
  readonly policy: Pick<DomainConfig, "gas" | "maxLockedBonds">;
  readonly provider: Address;
  /** Account that pays for the gas. */
  readonly agent: Address;
  readonly reader: Pick<ChainReader, "free" | "reserve" | "gasBalance" | "gasPrice" | "dataFeePerGas">;
  readonly isLeaving?: (() => boolean) | undefined;
  readonly questions: Pick<Questions, "sumBonds" | "openCount">;
};

/** The bonds and gas needed for all live quotes and open questions. */
export type Liabilities = {
  /** Reads the balances from the chain. */
  readBalances(token: Address): Promise<Balances>;
  /**
   * Throws unless the balances cover one more quote on top of the rest. No other quote may be made until this one is
   * stored.
   *
   * @param isAskerBusy Whether the asker has an open quote. Quotes are free, so the last one is kept for another asker.
   * @throws FatalError `BOND_SHORT`, `BOND_LIMIT`, `GAS_SHORT`, `GAS_PRICE_HIGH`, `PROVIDER_LEAVING`.
   */
  assertCovered(balances: Balances, offer: Pick<DomainOfferConfig, "token" | "bond">, isAskerBusy?: boolean): void;
};

/** Creates a tracker of the provider's {@link Liabilities}. */
export function createLiabilities({
  policy,
  provider,
  agent,
  reader,
  questions,
  isLeaving,
}: LiabilityPorts): Liabilities {
  return {
    async readBalances(token) {
      const [free, reserve, gasBalance, gasPrice, dataFee] = await Promise.all([
        reader.free(token, provider),
        isAddressEqual(agent, provider) ? 0n : reader.reserve(provider, agent, token),
        reader.gasBalance(agent),
        reader.gasPrice(),
        reader.dataFeePerGas?.(),
      ]);
      // The reserve is unavailable, since the market rejects quotes that would use it.
      return { free: free > reserve ? free - reserve : 0n, gasBalance, gasPrice, dataFee };
    },
    assertCovered({ free, gasBalance, gasPrice, dataFee }, { token, bond }, isAskerBusy = false) {
      if (isLeaving?.())
        throw refusal("PROVIDER_LEAVING", "The provider is leaving the market, and locks no more bonds.");

      const quotes = isAskerBusy ? 2 : 1;
      const bonds = BigInt(quotes) * bond;
      const { promised, locked } = questions.sumBonds(token);
      if (bond > 0n && free < promised + bonds)
        throw refusal("BOND_SHORT", "The provider's available balance doesn't cover the bond for another quote.");
      const most = policy.maxLockedBonds[token];
      if (most !== undefined && promised + locked + bonds > most)
        throw refusal("BOND_LIMIT", "One more quote would tie up more than the policy allows in this token.");
      const { maxFeePerGasWei } = policy.gas;
      if (gasPrice > maxFeePerGasWei)
        throw refusal("GAS_PRICE_HIGH", "Gas costs more than the policy allows, so the provider can't answer now.");
      if (gasBalance < getRequiredGasBalance(questions.openCount() + quotes, gasPrice, maxFeePerGasWei, dataFee))
        throw refusal("GAS_SHORT", "The agent's account cannot pay for the answers to all open queries and one more.");
    },
  };
}

/**
 * The wei needed for a number of answers. Transactions allow for twice the gas price, and nodes require that balance.
 *
 * @param cap The maximum fee per gas, in wei.
 * @param dataFee A rollup's L1 data fee per gas, which the cap doesn't limit.
 */
export function getRequiredGasBalance(answers: number, gasPrice: bigint, cap: bigint, dataFee = 0n): bigint {
  const price = 2n * gasPrice < cap ? 2n * gasPrice : cap;
  return BigInt(answers) * ANSWER_GAS * (price + dataFee);
}
