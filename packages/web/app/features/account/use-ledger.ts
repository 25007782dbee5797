import { jobMarketAbi } from "@quorate/abi";
import { useMemo } from "react";
import type { Address } from "viem";
import { useSession } from "../../connection/index.ts";
import { useEachBlock, useHub, useMarket, useMarketIs } from "../../market/index.ts";
import { type Entry, getLedger, sumEntries } from "../../market/ledger.ts";
import { useOwnAccounts } from "../../parts/own-accounts.ts";

/** An account's entries, including those of the accounts that pay for its batches. */
export type Ledger = {
  readonly entries: readonly Entry[];
  /** Undefined until the entries have been compared with the chain. */
  readonly check:
    | {
        /** The balance on chain minus the sum of the entries. */
        readonly difference: bigint;
        /** The part of the balance that is in the batches' accounts. */
        readonly inBatches: bigint;
      }
    | undefined;
  readonly error: unknown;
};

/** An account's ledger in one token, checked against the chain after every block. */
export function useLedger(owner: Address, token: Address): Ledger {
  const { network, networkKey, publicClient } = useSession();
  const { model } = useMarket("model");
  const hub = useHub();
  const accounts = useOwnAccounts(owner);
  const entries = useMemo(() => getLedger(model, accounts, token), [model, accounts, token]);
  const isCurrent = useMarketIs((state) => state.isCurrent && state.cursor >= 0);
  const { data, error } = useEachBlock({
    queryKey: ["ledger", networkKey, accounts, token],
    enabled: isCurrent,
    queryFn: async () => {
      // Both sides must be of the same block, and the model trails the chain's head.
      const state = hub.state();
      const call = { abi: jobMarketAbi, functionName: "accountOf", blockNumber: BigInt(state.cursor) } as const;
      const read = async (address: Address | undefined, account: Address): Promise<bigint> =>
        address === undefined ? 0n : (await publicClient.readContract({ ...call, address, args: [token, account] }))[0];
      const [inQuestions, inJobs = 0n, ...batches] = await Promise.all([
        read(network.queryMarket, owner),
        ...accounts.map((account) => read(network.market, account)),
      ]);
      const inBatches = batches.reduce((sum, free) => sum + free, 0n);
      const difference = inQuestions + inJobs + inBatches - sumEntries(getLedger(state.model, accounts, token));
      return { difference, inBatches };
    },
  });
  return { entries, check: data, error };
}
