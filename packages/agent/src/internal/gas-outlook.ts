import type { DatabaseSync } from "node:sqlite";
import { type Address, type Clock, type Logger, pause } from "@quorate/core";
import { readOutbox } from "@quorate/service";
import { formatEther } from "viem";
import type { ChainReader } from "./chain-reader.ts";
import type { Policy } from "./policy.ts";

/** Time between two looks at what is left for gas, milliseconds. */
const POLL_MS = 3_600_000;

/**
 * What an agent needs for a day: what the last one took, and a job at least, at today's price of gas.
 *
 * @param policy Gas of a job.
 * @param gasOfDay Gas that the last day took.
 * @param gasPrice Wei.
 * @returns Wei.
 */
export function estimateDailyGasCost({ gas }: Pick<Policy, "gas">, gasOfDay: bigint, gasPrice: bigint): bigint {
  const perJob = BigInt(gas.perJob);
  return (gasOfDay > perJob ? gasOfDay : perJob) * gasPrice;
}

/**
 * Warns before the account that pays for gas runs dry, until aborted.
 *
 * @param ports Chain, the outbox's database, the account, policy, clock, logger.
 * @param signal Ends it.
 */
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
