import type { Address } from "@quorate/core/internal";
import { formatEther } from "viem";
import type { Metrics } from "./metrics.ts";

/**
 * Gauges for a service's remaining funds. Each only appears once it's known, so that alerts don't mistake unknown for
 * zero.
 */
export type FundGauges = {
  /** Sets the key's gas balance, and what the next job or answer needs, in wei. */
  gas(balance: bigint, needed: bigint): void;
  /** Sets the balance available for bonds, in base units. */
  bonds(token: Address, available: bigint): void;
  /** Sets when the authorization expires, in Unix seconds. */
  authorization(token: Address, validUntil: number): void;
};

/**
 * Registers the same gauges for providers and data providers, so that one alert covers both.
 *
 * @param account The key that signs and pays for gas.
 */
export function createFundGauges(metrics: Pick<Metrics, "gauge">, account: Address): FundGauges {
  const has = metrics.gauge("gas_balance_coins", "Gas balance in the native currency", ["account"]);
  const needs = metrics.gauge("gas_needed_coins", "Gas balance below which no new work is accepted", ["account"]);
  const bonds = metrics.gauge("bond_available_base_units", "Balance that can be locked in bonds", ["token"]);
  const end = metrics.gauge("authorization_end_timestamp_seconds", "Until when the agent may sign", ["token"]);
  return {
    gas(balance, needed) {
      has.set({ account }, Number(formatEther(balance)));
      needs.set({ account }, Number(formatEther(needed)));
    },
    bonds: (token, available) => bonds.set({ token }, Math.max(0, Number(available))),
    authorization: (token, validUntil) => end.set({ token }, validUntil),
  };
}
