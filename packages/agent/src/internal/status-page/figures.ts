import { formatGasMoney, withTimeout } from "@quorate/chain/internal";
import type { Address, Clock } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { getAccount } from "@quorate/sdk/actions";
import { convertGasCost } from "@quorate/service/internal";
import { isAddressEqual } from "viem";
import type { ReadConfig } from "../config/read-config.ts";
import type { TokenFormats } from "../monitoring/token-formats.ts";
import { readAgentGasCosts, readIncomeSince } from "../runtime/offline.ts";
import type { StatusView, TokenView } from "./render.ts";

/** The status page's figures from the chain and the journal. */
export type Figures = Pick<StatusView, "gas" | "tokens">;

const DAY_S = 86_400;
const CHART_DAYS = 14;
const TIMEOUT_MS = 5_000;
/** Reloading the page must not use up an RPC plan. */
const CACHE_MS = 10_000;
const GAS_DIGITS = 4;

/** Creates a cached reader of the figures, which takes the chain time in Unix seconds. It works during an outage too. */
export function createFigureReader(
  { dataDir, policy, provider }: Pick<ReadConfig, "dataDir" | "policy" | "provider">,
  {
    client,
    agent,
    clock,
    formats,
  }: { readonly formats: TokenFormats; readonly client: MarketClient; readonly agent: Address; readonly clock: Clock },
  signal: AbortSignal,
): (now: number) => Promise<Figures> {
  let cached: { readonly at: number; readonly figures: Promise<Figures> } | undefined;

  const tryRead = <T>(read: () => Promise<T>): Promise<T | undefined> =>
    withTimeout(TIMEOUT_MS, signal, read).catch(() => undefined);

  async function readFigures(now: number): Promise<Figures> {
    const since = (Math.floor(now / DAY_S) - CHART_DAYS + 1) * DAY_S;
    const starts = Array.from({ length: CHART_DAYS }, (_, index) => since + index * DAY_S);
    const income = readIncomeSince(dataDir, { provider, agent }, since);
    const costs = readAgentGasCosts(dataDir);
    // Gas is counted once, against the first token with a coin rate.
    const [gasToken] = Object.entries(policy.tokens).find(([, { coinRate }]) => coinRate) ?? [];

    const reading = Object.entries(policy.tokens).map(async ([key, { prices, coinRate = 0n }]): Promise<TokenView> => {
      const token = key as Address;
      const [funds] = await Promise.all([
        tryRead(() => getAccount(client, { token, account: provider })),
        tryRead(() => formats.load(token)),
      ]);

      const isNet = token === gasToken;
      const days = starts.map((start) => {
        const isThatDay = (at: number): boolean => start <= at && at < start + DAY_S;
        const jobs = income.filter((job) => isThatDay(job.at) && isAddressEqual(job.token, token));
        const gross = jobs.reduce((sum, job) => sum + job.paid + job.settlementFees - job.lost, 0n);
        const wei = costs.filter(({ at }) => isThatDay(at / 1_000)).reduce((sum, cost) => sum + cost.wei, 0n);

        const earned = isNet ? gross - convertGasCost(wei, coinRate) : gross;
        return { day: new Date(start * 1_000).toISOString().slice(0, 10), earned };
      });
      return { format: formats.get(token), price: prices.base, funds, days, isNet };
    });

    const [tokens, wei] = await Promise.all([
      Promise.all(reading),
      tryRead(() => client.public.getBalance({ address: agent })),
    ]);
    return { tokens, gas: wei === undefined ? undefined : formatGasMoney(client.chainId, roundDown(wei)) };
  }

  return (now) => {
    if (cached === undefined || Math.abs(clock.now() - cached.at) >= CACHE_MS)
      cached = { at: clock.now(), figures: readFigures(now) };
    return cached.figures;
  };
}

function roundDown(wei: bigint): bigint {
  const step = 10n ** BigInt(Math.max(0, wei.toString().length - GAS_DIGITS));
  return wei - (wei % step);
}
