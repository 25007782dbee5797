import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type Address, isAddressEqual, parseAbi } from "viem";
import { useSession } from "../../connection/index.ts";
import { useEachBlock, useMarket } from "../../market/index.ts";
import type { LedgerRow } from "./ledger-rows.ts";

const balanceAbi = parseAbi(["function balanceOf(address token, address account) view returns (uint96)"]);

/** What an account has in the order contract, and how it got there. */
export type OrderFunds = {
  readonly balance: bigint | undefined;
  readonly rows: readonly LedgerRow[];
  readonly isLoading: boolean;
  readonly error: unknown;
};

/** An account's funds for orders. The app's index has none of their events, so they're read on demand. */
export function useOrderFunds(account: Address, token: Address): OrderFunds {
  const { jobs, network, networkKey, publicClient } = useSession();
  const { model, since, isCurrent } = useMarket("model", "since", "isCurrent");
  const jobOrders = network.jobOrders as Address;
  const hasOrders = network.jobOrders !== undefined;

  const { data: balance, error } = useEachBlock({
    queryKey: ["order balance", networkKey, account, token],
    enabled: hasOrders,
    queryFn: () =>
      publicClient.readContract({
        address: jobOrders,
        abi: balanceAbi,
        functionName: "balanceOf",
        args: [token, account],
      }),
  });

  // The order contract keeps its funds in the market, so the index shows whether anybody moved some.
  const hasMoved = hasOrders && model.movements.some((movement) => isAddressEqual(movement.account, jobOrders));
  const rows = useQuery({
    queryKey: ["order rows", networkKey, account, token, since, String(balance)],
    enabled: isCurrent && balance !== undefined && (balance > 0n || hasMoved),
    placeholderData: keepPreviousData,
    async queryFn({ signal }) {
      const { readOrderRows } = await import("./order-rows.ts");
      return await readOrderRows(jobs, { jobOrders, account, token, fromBlock: since ?? network.fromBlock, signal });
    },
  });

  return {
    balance,
    rows: rows.data ?? [],
    isLoading: (hasOrders && balance === undefined) || rows.isFetching,
    error: error ?? rows.error,
  };
}
