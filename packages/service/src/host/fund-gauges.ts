import type { Address } from "@quorate/core";
import { formatEther } from "viem";
import type { Metrics } from "./metrics.ts";

/**
 * Notes what a service that signs has left. A figure appears once it was read, so that no alert takes an unknown one
 * for zero.
 */
export type FundGauges = {
  /** Gas money of its key, and what the next job or answer needs, wei. */
  gas(balance: bigint, needed: bigint): void;
  /** Balance that it may still lock in bonds, base units. */
  bonds(token: Address, available: bigint): void;
  /** Until when it may sign, unix s. */
  authorization(token: Address, validUntil: number): void;
};

/**
 * Registers the same gauges for providers and data providers, so that one alert serves both.
 *
 * @param metrics Registry.
 * @param account Key that signs and pays for gas.
 */
export function createFundGauges(metrics: Pick<Metrics, "gauge">, account: Address): FundGauges {
  const has = metrics.gauge("gas_balance_coins", "Gas money, in the chain's coin", ["account"]);
  const needs = metrics.gauge("gas_needed_coins", "Gas money below which no more work is taken", ["account"]);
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
