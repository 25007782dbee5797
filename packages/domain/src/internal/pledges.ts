import type { Address } from "@quorate/core";
import { isAddressEqual } from "viem";
import type { ChainReader } from "./chain-reader.ts";
import type { DomainConfig, DomainOfferConfig } from "./config.ts";
import type { Questions } from "./questions.ts";
import { refusal } from "./refusal.ts";

/** What the chain says of the money with which the provider keeps its word. */
export type Balances = {
  /** Free balance of the provider in a token, base units. */
  readonly free: bigint;
  /** Native balance of the agent, wei. */
  readonly gasBalance: bigint;
  /** Wei for a unit of gas. */
  readonly gasPrice: bigint;
};

/** Gas that is set aside for an answer: what it costs, and the fifth more with which the outbox signs it. */
const ANSWER_GAS = 360_000n;

/** Ports of {@link createLiabilities}. */
export type LiabilityPorts = {
  readonly policy: Pick<DomainConfig, "gas" | "maxLockedBonds">;
  readonly provider: Address;
  /** Account that pays for the gas. */
  readonly agent: Address;
  readonly reader: Pick<ChainReader, "free" | "reserve" | "gasBalance" | "gasPrice">;
  readonly questions: Pick<Questions, "bondsIn" | "openCount">;
};

/** Bonds and gas of everything that was promised and is not over. */
export type Liabilities = {
  /** Asks the chain what there is. */
  readBalances(token: Address): Promise<Balances>;
  /**
   * Refuses one more quote when bond or gas are not there for all of them together. Nobody else may quote until it is
   * stored.
   *
   * @throws FatalError `BOND_SHORT`, `BOND_LIMIT`, `GAS_SHORT`, `GAS_PRICE_HIGH`.
   */
  assertCovered(balances: Balances, offer: Pick<DomainOfferConfig, "token" | "bond">): void;
};

/**
 * Keeps count of what the provider has promised.
 *
 * @param ports Policy, chain, questions.
 */
export function createLiabilities({ policy, provider, agent, reader, questions }: LiabilityPorts): Liabilities {
  return {
    async readBalances(token) {
      const [free, reserve, gasBalance, gasPrice] = await Promise.all([
        reader.free(token, provider),
        isAddressEqual(agent, provider) ? 0n : reader.reserve(provider, agent, token),
        reader.gasBalance(agent),
        reader.gasPrice(),
      ]);
      // What lies in the reserve is as good as not there: the market refuses quotes that would touch it.
      return { free: free > reserve ? free - reserve : 0n, gasBalance, gasPrice };
    },
    assertCovered({ free, gasBalance, gasPrice }, { token, bond }) {
      const { promised, locked } = questions.sumBonds(token);
      if (bond > 0n && free < promised + bond)
        throw refusal("BOND_SHORT", "The provider's available balance doesn't cover the bond for another quote.");
      const most = policy.maxLockedBonds[token];
      if (most !== undefined && promised + locked + bond > most)
        throw refusal("BOND_LIMIT", "One more quote would tie up more than the policy allows in this token.");
      const { maxFeePerGasWei } = policy.gas;
      if (gasPrice > maxFeePerGasWei)
        throw refusal("GAS_PRICE_HIGH", "Gas costs more than the policy allows, so the provider can't answer now.");
      if (gasBalance < getRequiredGasBalance(questions.openCount() + 1, gasPrice, maxFeePerGasWei))
        throw refusal(
          "GAS_SHORT",
          "The agent's account cannot pay for the answers to all open questions and one more.",
        );
    },
  };
}

/**
 * Wei that answers need. Transactions are signed with room for twice the price, and nodes want to see that much.
 *
 * @param answers Number of answers.
 * @param gasPrice Wei.
 * @param cap Highest price that is signed, wei.
 */
export function getRequiredGasBalance(answers: number, gasPrice: bigint, cap: bigint): bigint {
  const price = 2n * gasPrice < cap ? 2n * gasPrice : cap;
  return BigInt(answers) * ANSWER_GAS * price;
}
