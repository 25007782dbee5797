import { useMemo } from "react";
import { type Address, isAddressEqual } from "viem";
import { useSession } from "../connection/index.ts";
import { getPayer, useTaskRuns } from "../data/task-runs.ts";
import { findBatchAccounts } from "../market/batch-accounts.ts";
import { useMarket } from "../market/index.ts";

/** A wallet's address, and then those that pay for its batches, in this browser or another. All are lowercase. */
export function useOwnAccounts(owner: Address | undefined): readonly Address[] {
  const { value: runs } = useTaskRuns(useSession().networkKey);
  const { model } = useMarket("model");

  return useMemo(() => {
    if (owner === undefined) return [];

    const stored = (runs ?? []).filter((run) => isAddressEqual(run.owner, owner)).map(getPayer);
    const all = [owner, ...stored, ...findBatchAccounts(model, owner)];
    return [...new Set(all.map((address) => address.toLowerCase() as Address))];
  }, [runs, model, owner]);
}
