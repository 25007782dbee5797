import { formatGasMoney, withTimeout } from "@quorate/chain";
import type { Address, Clock } from "@quorate/core";
import { getAccount, type MarketClient } from "@quorate/sdk";
import { erc20Abi, formatUnits, isAddressEqual } from "viem";
import { readIncomeSince } from "../offline.ts";
import type { ReadConfig } from "../read-config.ts";
import type { StatusView, TokenView } from "./render.ts";

/** The status page's figures from the chain and the journal. */
export type Figures = Pick<StatusView, "gas" | "tokens">;

const DAY_S = 86_400;
const CHART_DAYS = 14;
const TIMEOUT_MS = 5_000;
/** Reloading the page must not use up an RPC plan. */
const CACHE_MS = 10_000;
const MAX_SYMBOL_LENGTH = 16;

/** Creates a cached reader of the figures, which takes the chain time in Unix seconds. It works during an outage too. */
export function createFigureReader(
  { dataDir, policy, provider }: Pick<ReadConfig, "dataDir" | "policy" | "provider">,
  { client, agent, clock }: { readonly client: MarketClient; readonly agent: Address; readonly clock: Clock },
  signal: AbortSignal,
): (now: number) => Promise<Figures> {
  const formats = new Map<Address, TokenView["format"]>();
  let cached: { readonly at: number; readonly figures: Promise<Figures> } | undefined;

  const tryRead = <T>(read: () => Promise<T>): Promise<T | undefined> =>
    withTimeout(TIMEOUT_MS, signal, read).catch(() => undefined);

  async function loadFormat(address: Address): Promise<void> {
    if (formats.has(address)) return;
    const [symbol, decimals] = await Promise.all([
      client.public.readContract({ address, abi: erc20Abi, functionName: "symbol" }),
      client.public.readContract({ address, abi: erc20Abi, functionName: "decimals" }),
    ]);
    formats.set(address, (amount) => `${formatUnits(amount, decimals)} ${symbol.slice(0, MAX_SYMBOL_LENGTH)}`);
  }

  async function readFigures(now: number): Promise<Figures> {
    const since = (Math.floor(now / DAY_S) - CHART_DAYS + 1) * DAY_S;
    const starts = Array.from({ length: CHART_DAYS }, (_, index) => since + index * DAY_S);
    const income = readIncomeSince(dataDir, { provider, agent }, since);

    const reading = Object.entries(policy.tokens).map(async ([key, { prices }]): Promise<TokenView> => {
      const token = key as Address;
      const [funds] = await Promise.all([
        tryRead(() => getAccount(client, { token, account: provider })),
        tryRead(() => loadFormat(token)),
      ]);

      const days = starts.map((start) => ({
        day: new Date(start * 1_000).toISOString().slice(0, 10),
        earned: income
          .filter((job) => start <= job.at && job.at < start + DAY_S && isAddressEqual(job.token, token))
          .reduce((sum, job) => sum + job.paid + job.settlementFees, 0n),
      }));
      const format = formats.get(token) ?? ((amount: bigint) => `${amount} base units of ${token}`);
      return { format, price: prices.base, funds, days };
    });

    const [tokens, wei] = await Promise.all([
      Promise.all(reading),
      tryRead(() => client.public.getBalance({ address: agent })),
    ]);
    return { tokens, gas: wei === undefined ? undefined : formatGasMoney(client.chainId, wei) };
  }

  return (now) => {
    if (cached === undefined || Math.abs(clock.now() - cached.at) >= CACHE_MS)
      cached = { at: clock.now(), figures: readFigures(now) };
    return cached.figures;
  };
}
