import { decodeMarketLog } from "@quorate/chain/internal";
import { getJob } from "@quorate/sdk/actions";
import { decodeOrderLog, getOrderState } from "@quorate/sdk/internal/orders";
import { type Hex, isAddressEqual, type TransactionReceipt, TransactionReceiptNotFoundError } from "viem";
import type { Session } from "../../connection/index.ts";
import { jobStore } from "../../data/stores.ts";

/** What a 32-byte ID leads to. */
export type Found = {
  readonly jobIds: readonly Hex[];
  readonly orderIds: readonly Hex[];
  readonly isTransaction: boolean;
};

/** Looks up an ID as a job, an order and a transaction. */
export async function findId(session: Session, id: Hex): Promise<Found> {
  const { jobs, network, publicClient } = session;
  const { jobOrders } = network;

  const [record, job, order, receipt] = await Promise.all([
    jobStore.get(id),
    getJob(jobs, { jobId: id }),
    jobOrders && getOrderState(jobs, { jobOrders, orderId: id }),
    publicClient.getTransactionReceipt({ hash: id }).catch((error: unknown) => {
      if (error instanceof TransactionReceiptNotFoundError) return undefined;
      throw error;
    }),
  ]);
  if (receipt !== undefined) return { ...listSubjects(session, receipt.logs), isTransaction: true };

  const isJob = record !== undefined || job.phase !== "none";
  const isOrder = order !== undefined && order.status !== "none";
  return { jobIds: isJob ? [id] : [], orderIds: isOrder ? [id] : [], isTransaction: false };
}

function listSubjects({ network }: Session, logs: TransactionReceipt["logs"]): Pick<Found, "jobIds" | "orderIds"> {
  const jobIds = new Set<Hex>();
  const orderIds = new Set<Hex>();

  for (const log of logs) {
    const ofMarket = isAddressEqual(log.address, network.market)
      ? decodeMarketLog({ ...log, blockNumber: Number(log.blockNumber) })?.args
      : undefined;
    if (ofMarket !== undefined && "jobId" in ofMarket) jobIds.add(ofMarket.jobId);

    const isOfOrders = network.jobOrders !== undefined && isAddressEqual(log.address, network.jobOrders);
    const ofOrders = isOfOrders ? decodeOrderLog(log)?.args : undefined;
    if (ofOrders !== undefined && "orderId" in ofOrders) orderIds.add(ofOrders.orderId);
  }

  return { jobIds: [...jobIds], orderIds: [...orderIds] };
}
