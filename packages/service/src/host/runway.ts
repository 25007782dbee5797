import { type Address, type Logger, pauseUnlessAborted } from "@quorate/core/internal";
import { formatEther } from "viem";

/** What decides how long a server can go on without its operator. Amounts are in wei, and times in Unix seconds. */
export type Runway = {
  readonly balance: bigint;
  /** The part of the balance that it never spends. */
  readonly reserve: bigint;
  readonly dailyCost: bigint;
  /** One per token. None if it signs with the provider's own key. */
  readonly authorizations: readonly { readonly validUntil: number }[];
  readonly now: number;
};

/** How many days before its gas or its authorization runs out a server warns. */
export const RUNWAY_WARNING_DAYS = 28;

const POLL_MS = 3_600_000;

/** Logs `gas_runs_low` and `authorization_ends` every hour while they apply. Runs until aborted, and never throws. */
export async function watchRunway(
  ports: {
    readonly account: Address;
    /** The command group whose `setup` helps. */
    readonly role: "provider" | "data-provider";
    readonly read: () => Promise<Runway>;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): Promise<void> {
  const { account, role, read, logger } = ports;
  while (!signal.aborted) {
    try {
      warnOfRunway(await read(), account, `quorate ${role} setup`, logger);
    } catch (error) {
      logger.debug("gas_not_read", { error });
    }
    await pauseUnlessAborted(POLL_MS, signal);
  }
}

function warnOfRunway(runway: Runway, account: Address, setup: string, logger: Logger): void {
  const { balance, reserve, dailyCost, authorizations, now } = runway;

  const needed = BigInt(RUNWAY_WARNING_DAYS) * dailyCost;
  if (balance < reserve + needed) {
    const fix = `${setup} --gas ${formatEther(reserve + 3n * needed)}`;
    logger.warn("gas_runs_low", { account, balance: formatEther(balance), neededForADay: formatEther(dailyCost), fix });
  }

  // One that has ended may have been revoked on purpose. The readiness checks report those.
  const ends = authorizations.map(({ validUntil }) => validUntil).filter((end) => end > now);
  const days = Math.floor((Math.min(...ends) - now) / 86_400);
  if (days < RUNWAY_WARNING_DAYS) logger.warn("authorization_ends", { account, days, fix: setup });
}
