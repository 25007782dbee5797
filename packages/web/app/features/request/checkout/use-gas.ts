import { readGasPrice } from "@quorate/chain/internal";
import { useQuery } from "@tanstack/react-query";
import { formatEther } from "viem";
import { useSession } from "../../../connection/index.ts";
import { locale } from "../../../lib/locale.ts";
import { estimateOpeningBytes, estimateOpeningGas } from "../terms/opening-gas.ts";
import type { Quote } from "../terms/quote.ts";

const REFRESH_MS = 60_000;

const coins = new Intl.NumberFormat(locale, { maximumSignificantDigits: 2 });

/** What paying for so many jobs costs in gas at today's price, such as `0.00021 ETH`. Undefined until it's known. */
export function useGasEstimate({ seats, spares, shadows }: Quote["options"], jobs: number): string | undefined {
  const { networkKey, publicClient } = useSession();
  const providers = seats + spares + shadows;

  const { data: wei } = useQuery({
    queryKey: ["gas of a job", networkKey, providers],
    refetchInterval: REFRESH_MS,
    staleTime: REFRESH_MS,
    async queryFn() {
      const gas = estimateOpeningGas(providers);
      const bytes = estimateOpeningBytes(providers);
      return gas * (await readGasPrice(publicClient, { gas, bytes }));
    },
  });
  if (wei === undefined) return undefined;

  const total = Number(formatEther(wei * BigInt(jobs)));
  return `${coins.format(total)}\u00a0${publicClient.chain?.nativeCurrency.symbol ?? "ETH"}`;
}
