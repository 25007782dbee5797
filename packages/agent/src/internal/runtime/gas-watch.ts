import type { DatabaseSync } from "node:sqlite";
import type { Address, Clock, Logger } from "@quorate/core/internal";
import { type Runway, readOutbox, watchRunway } from "@quorate/service/internal";
import { isAddressEqual } from "viem";
import type { Policy } from "../config/policy.ts";
import { type ChainReader, readFullGasPrice } from "./chain-reader.ts";

/**
 * Estimates a day's gas cost in wei at the current price: the previous day's usage, but at least one job.
 *
 * @param gasOfDay Gas used in the last day.
 * @param gasPrice In wei, with a rollup's data fee.
 */
export function estimateDailyGasCost({ gas }: Pick<Policy, "gas">, gasOfDay: bigint, gasPrice: bigint): bigint {
  const perJob = BigInt(gas.perJob);
  return (gasOfDay > perJob ? gasOfDay : perJob) * gasPrice;
}

/** Warns weeks before the agent's gas or authorization runs out. Runs until aborted. */
export async function watchGas(
  ports: {
    readonly reader: Pick<ChainReader, "gasBalance" | "gasPrice" | "dataFeePerGas" | "authorization">;
    readonly db: DatabaseSync;
    readonly account: Address;
    readonly provider: Address;
    readonly policy: Pick<Policy, "gas" | "tokens">;
    readonly clock: Clock;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): Promise<void> {
  const { reader, db, account, provider, policy, clock, logger } = ports;
  const tokens = isAddressEqual(provider, account) ? [] : (Object.keys(policy.tokens) as Address[]);

  const read = async (): Promise<Runway> => {
    const [balance, price, authorizations] = await Promise.all([
      reader.gasBalance(account),
      readFullGasPrice(reader),
      Promise.all(tokens.map((token) => reader.authorization(provider, account, token))),
    ]);
    const dailyCost = estimateDailyGasCost(policy, readOutbox(db, clock.now()).gasOfDay, price);
    return { balance, reserve: policy.gas.reserveWei, dailyCost, authorizations, now: clock.now() / 1_000 };
  };
  await watchRunway({ account, role: "provider", read, logger }, signal);
}
