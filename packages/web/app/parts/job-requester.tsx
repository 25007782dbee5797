import type { ReactNode } from "react";
import { AddressName } from "../connection/index.ts";
import type { MarketJob } from "../market/index.ts";
import { routes } from "../routes.ts";
import { useOrderOfJob } from "./order-of-job.ts";

/** Who requested a job. For a job that a smart contract ordered, that's the contract behind the order. */
export function JobRequester({ job }: { readonly job: MarketJob }): ReactNode {
  const { isOrdered, order } = useOrderOfJob(job);
  if (!isOrdered) return <AddressName address={job.facts.request.requester} />;

  return (
    <div className="stack-tight">
      {order && <AddressName address={order.consumer} />}
      <span className="soft small">
        {order ? <a href={routes.order(order.orderId)}>Public order</a> : "Public order"}
      </span>
    </div>
  );
}
