import { getAccount, getToken } from "@quorate/sdk/actions";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Address, erc20Abi, isAddressEqual } from "viem";
import { formatAmount, type Unit } from "../lib/format.ts";
import { useEachBlock, useMarketIs } from "../market/index.ts";
import { useSession } from "./session-provider.tsx";

/** A token's symbol and decimals. They're unverified if they come from its contract, which can claim any name. */
export type TokenUnit = Unit & {
  /** Named by the app's configuration. */
  readonly isConfigured: boolean;
};

const MAX_SYMBOL_LENGTH = 12;
const MAX_DECIMALS = 36;

/** Unit of a token: from the configuration, else from its contract; base units until that answered. */
export function useToken(token: Address): TokenUnit {
  const { network, networkKey, jobs } = useSession();
  const configured = network.tokens.find(({ address }) => isAddressEqual(address, token));
  const { data } = useQuery({
    queryKey: ["token", networkKey, token],
    enabled: configured === undefined,
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async () => {
      const { symbol, decimals } = await getToken(jobs, { token });
      return { symbol: symbol.slice(0, MAX_SYMBOL_LENGTH), decimals: Math.min(decimals, MAX_DECIMALS) };
    },
  });
  if (configured !== undefined) return { ...configured, isConfigured: true };
  return { symbol: "base units", decimals: 0, ...data, isConfigured: false };
}

/** An amount with its unit. */
export function Amount({ value, token }: { readonly value: bigint; readonly token: Address }): ReactNode {
  return <span className="numeric">{formatAmount(value, useToken(token))}</span>;
}

/** What an account has in a token: in its wallet, free and locked in both markets; base units. */
export type Balances = {
  readonly wallet: bigint;
  readonly jobs: { readonly free: bigint; readonly locked: bigint };
  readonly questions: { readonly free: bigint; readonly locked: bigint } | undefined;
};

/**
 * Balances of an account, read anew with each block that this tab hears of.
 *
 * @param account - Nothing is read while it's undefined.
 */
export function useBalances(
  account: Address | undefined,
  token: Address,
): { readonly balances: Balances | undefined; readonly error: unknown; readonly refetch: () => void } {
  const { jobs, questions, networkKey, publicClient } = useSession();
  const hasHead = useMarketIs(({ head }) => head !== undefined);
  const query = useEachBlock({
    queryKey: ["balances", networkKey, account, token],
    enabled: account !== undefined && hasHead,
    queryFn: async (): Promise<Balances> => {
      const owner = account as Address;
      const [wallet, inJobs, inQuestions] = await Promise.all([
        publicClient.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [owner] }),
        getAccount(jobs, { token, account: owner }),
        questions === undefined ? undefined : getAccount(questions, { token, account: owner }),
      ]);
      return { wallet, jobs: inJobs, questions: inQuestions };
    },
  });
  return { balances: query.data, error: query.error, refetch: () => void query.refetch() };
}

/** What the connected account can spend, in base units: its wallet plus its available balance in both markets. */
export function useSpendable(token: Address): bigint | undefined {
  const { balances } = useBalances(useSession().account?.address, token);
  return balances && balances.wallet + balances.jobs.free + (balances.questions?.free ?? 0n);
}
