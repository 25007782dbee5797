import type { DatabaseSync } from "node:sqlite";
import { type Address, type Clock, type Logger, pause } from "@quorate/core";
import { readOutbox } from "@quorate/service";
import { formatEther } from "viem";
import type { Policy } from "../config/policy.ts";
import type { ChainReader } from "./chain-reader.ts";

/** Interval between checks of the gas balance. */
const POLL_MS = 3_600_000;

/**
 * Estimates a day's gas cost in wei at the current price: the previous day's usage, but at least one job.
 *
 * @param gasOfDay Gas used in the last day.
 * @param gasPrice In wei.
 */
export function estimateDailyGasCost({ gas }: Pick<Policy, "gas">, gasOfDay: bigint, gasPrice: bigint): bigint {
  const perJob = BigInt(gas.perJob);
  return (gasOfDay > perJob ? gasOfDay : perJob) * gasPrice;
}

/** Warns before the gas account runs out of funds. Runs until aborted. */
export async function watchGas(
  ports: {
    readonly reader: Pick<ChainReader, "gasBalance" | "gasPrice">;
    readonly db: DatabaseSync;
    readonly account: Address;
    readonly policy: Pick<Policy, "gas">;
    readonly clock: Clock;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): Promise<void> {
  const { reader, db, account, policy, clock, logger } = ports;
  while (!signal.aborted) {
    try {
      const [balance, price] = await Promise.all([reader.gasBalance(account), reader.gasPrice()]);
      const needed = estimateDailyGasCost(policy, readOutbox(db, clock.now()).gasOfDay, price);
      if (balance < policy.gas.reserveWei + needed)
        logger.warn("gas_runs_low", { account, balance: formatEther(balance), neededForADay: formatEther(needed) });
    } catch (error) {
      logger.debug("gas_not_read", { error });
    }
    await pause(POLL_MS, signal).catch(() => {});
  }
}
