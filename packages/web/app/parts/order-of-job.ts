import { useQuery } from "@tanstack/react-query";
import { type Address, getAddress, type Hex, isAddressEqual, numberToHex, toEventSelector } from "viem";
import { useSession } from "../connection/index.ts";
import type { MarketJob } from "../market/index.ts";

const ORDER_OPENED = "OrderOpened(bytes32,bytes32,address,address,uint96)";

/** Whether a job belongs to a smart contract's order, and to which one once that's known. */
export function useOrderOfJob(job: MarketJob | undefined): {
  readonly isOrdered: boolean;
  readonly order: { readonly orderId: Hex; readonly consumer: Address } | undefined;
} {
  const { network, networkKey, publicClient } = useSession();
  const { jobOrders } = network;
  const isOrdered =
    job !== undefined && jobOrders !== undefined && isAddressEqual(job.facts.request.requester, jobOrders);

  const { data: order } = useQuery({
    queryKey: ["order of job", networkKey, job?.facts.jobId],
    enabled: isOrdered,
    // The job's ID commits to its order.
    staleTime: Number.POSITIVE_INFINITY,
    async queryFn() {
      const { facts, openedAtBlock } = job as MarketJob;
      const block = numberToHex(openedAtBlock);
      const topics = [toEventSelector(ORDER_OPENED), null, facts.jobId];
      const filter = { address: facts.request.requester, topics, fromBlock: block, toBlock: block };
      const [log] = await publicClient.request({ method: "eth_getLogs", params: [filter] });

      // A missing event throws, so the query is retried.
      const [, orderId, , consumer] = (log?.topics ?? []) as readonly Hex[];
      return { orderId: orderId as Hex, consumer: getAddress(`0x${consumer?.slice(-40)}`) };
    },
  });

  return { isOrdered, order };
}
