import { readGasPrice } from "@quorate/chain/internal";
import { useQuery } from "@tanstack/react-query";
import type { Address } from "viem";
import { useSession } from "../../../connection/index.ts";
import { GAS_PER_JOB } from "../payment/batch-payment.ts";

/**
 * Returns whether a batch of so many jobs pays from an account of its own. A wallet would prompt twice per job, and
 * relays can't verify a contract account's signatures. But no paymaster pays for that account, so a sponsored wallet
 * that can't give it gas money pays for each job itself.
 */
export function useNeedsPayingAccount(): (jobs: number) => boolean {
  const { account, networkKey, publicClient } = useSession();
  const isSponsored = account?.takesPaymaster === true;
  const { data: affordable = 0n } = useQuery({
    queryKey: ["affordable jobs", networkKey, account?.address],
    enabled: isSponsored,
    queryFn: async () => {
      const [wei, gasPrice] = await Promise.all([
        publicClient.getBalance({ address: account?.address as Address }),
        readGasPrice(publicClient),
      ]);
      return wei / (GAS_PER_JOB * gasPrice + 1n);
    },
  });
  return (jobs) =>
    account !== undefined &&
    !account.isBurner &&
    (jobs > 1 || account.isContract === true) &&
    (!isSponsored || affordable >= jobs);
}
