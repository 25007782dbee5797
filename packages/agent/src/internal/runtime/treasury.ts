import { type ChainProfile, isLocalChain } from "@quorate/chain/internal";
import { type Address, getBackoffMs, type Logger, type MarketDomain, pause } from "@quorate/core/internal";
import { encodeClaimQuarantine, encodeWithdraw } from "@quorate/sdk/internal/actions";
import type { Outbox } from "@quorate/service/internal";
import type { Policy } from "../config/policy.ts";
import type { AgentState } from "../journal/state.ts";
import { liveOffers } from "../offers/request-facts.ts";
import type { ChainReader } from "./chain-reader.ts";

/** Nothing here is urgent. */
const POLL_MS = 20_000;
/** On a local chain, someone may be watching for a bond to come back. */
const PROBATION_POLL_MS = 2_000;
/** Used where RPC calls cost money. */
const SLOW_POLL_MS = 900_000;
/** Maximum delay between two attempts at a claim. */
const MAX_BACKOFF_MS = 86_400_000;

/** Claims bonds after probation, and withdraws any balance above the policy's threshold. */
export type Treasury = {
  /** Queues whatever is due. */
  poll(): Promise<void>;
  /** Polls until aborted. */
  run(signal: AbortSignal): Promise<void>;
};

/**
 * Creates a {@link Treasury}. Sweeping needs the provider's own key as `signer`, which `checkKey` verifies at startup.
 */
export function createTreasury(input: {
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Pick<Policy, "tokens" | "treasury">;
  readonly signer: { readonly address: Address };
  readonly reader: ChainReader;
  readonly outbox: Pick<Outbox, "pending" | "status" | "submit">;
  readonly logger: Logger;
  readonly state: () => AgentState;
  /** The chain's timing, unless it's a local chain. */
  readonly chain?: ChainProfile | undefined;
}): Treasury {
  const { provider, domain, policy, reader, outbox, logger } = input;
  const { market } = domain;
  let pollMs = input.chain === undefined ? POLL_MS : SLOW_POLL_MS;

  /** Polls to skip before a failed claim is retried, by its first key. */
  const pauses = new Map<string, number>();

  /** The key of the next attempt, or undefined while one is pending, has succeeded or recently failed. */
  const nextKey = (first: string): string | undefined => {
    let reason: string | undefined;
    for (let attempt = 1; ; attempt++) {
      const key = attempt === 1 ? first : `${first}/${attempt}`;
      const item = outbox.status(key);
      if (item === undefined) {
        const left = pauses.get(first) ?? 0;
        const backoffPolls = Math.floor(getBackoffMs(attempt + 1, pollMs, MAX_BACKOFF_MS) / pollMs);
        pauses.set(first, left === 0 ? backoffPolls : left - 1);
        if (left > 0) return undefined;

        if (attempt > 1) logger.error("quarantine_claim_failed", { key: first, attempt: attempt - 1, reason });
        return key;
      }

      if (item.status !== "abandoned" && item.status !== "reverted") return undefined;
      reason = item.reason?.message;
    }
  };

  const claim = async (): Promise<void> => {
    const latest = await reader.probation(provider);
    if (latest > 0 && isLocalChain(domain.chainId)) pollMs = PROBATION_POLL_MS;

    for (let probation = 1; probation <= latest; probation++) {
      for (const token of Object.keys(policy.tokens) as Address[]) {
        const first = `treasury/claim/${token}/${probation}`;
        if (outbox.status(first)?.status === "mined") continue;
        const isReturnable = await reader.isReturnable(provider, token, probation);
        if (!isReturnable) continue;

        const key = nextKey(first);
        if (key === undefined) continue;
        await outbox.submit({
          key,
          ...encodeClaimQuarantine({ market, provider, token, number: probation }),
          simulate: true,
        });
        logger.info("quarantine_claimed", { token, probation });
      }
    }
  };

  const sweep = async (): Promise<void> => {
    const isUnderWay = outbox.pending().some(({ key }) => key.startsWith("treasury/sweep/"));
    if (isUnderWay || input.signer.address.toLowerCase() !== provider.toLowerCase()) return;

    for (const { token, above, to } of policy.treasury.sweep) {
      const { promised } = liveOffers(input.state(), token);
      const free = await reader.free(token, provider);
      const amount = free - promised - above;
      if (amount <= 0n) continue;

      const block = input.state().horizons?.head.number ?? 0;
      await outbox.submit({
        key: `treasury/sweep/${token}/${block}`,
        ...encodeWithdraw({ market, token, to, amount }),
        simulate: true,
      });
      logger.info("balance_swept", { token, amount, to });
    }
  };

  const poll = async (): Promise<void> => {
    if (policy.treasury.claimQuarantine) await claim();
    await sweep();
  };

  return {
    poll,
    async run(signal) {
      while (!signal.aborted) {
        if (input.state().horizons !== undefined)
          await poll().catch((error: unknown) => logger.warn("treasury_failed", { error }));
        await pause(pollMs, signal).catch(() => {});
      }
    },
  };
}
