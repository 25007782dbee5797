import { jobOrdersAbi } from "@quorate/abi";
import { defaultCarrierFee } from "@quorate/core/internal";
import { type Address, decodeEventLog, encodeAbiParameters, getAbiItem, type Hex, keccak256, slice } from "viem";
import { getMaxJobCost } from "../jobs/pricing/budget.ts";
import type { JobOptions } from "../jobs/steps/request/job-options.ts";

/** Who may compute an order, for how much and by when. Amounts are in base units, and times in seconds. */
export type OrderTerms = {
  readonly token: Address;
  /** Only they can be on the panel, and they take turns as keepers. */
  readonly providers: readonly Address[];
  /** A maximum: a job may have as few as `quorum`. */
  readonly seats: number;
  readonly quorum: number;
  /** A maximum. */
  readonly spares: number;
  /** Per provider. */
  readonly maxPrice: bigint;
  /** Per provider. */
  readonly bond: bigint;
  /** Half for opening the job, half for ending the order. */
  readonly keeperFee: bigint;
  readonly commitWindow: number;
  readonly revealWindow: number;
  /** Time until the next keeper may act. */
  readonly turn: number;
  /** Time until the order's deadline. */
  readonly timeout: number;
  /** Gas limit of the consumer's callback. */
  readonly callbackGas: number;
};

/** An order as `JobOrders` takes it. Its hash is its ID. */
export type Order = {
  /** Pays, and is called back. */
  readonly consumer: Address;
  /** How many orders the consumer had placed in this token. */
  readonly nonce: bigint;
  readonly programId: Hex;
  /** SHA-256 of the input. */
  readonly inputHash: Hex;
  readonly terms: OrderTerms;
};

/** An order with the rest of its `OrderPlaced` event. */
export type PlacedOrder = {
  readonly orderId: Hex;
  readonly order: Order;
  /** The program's standard input. */
  readonly input: Hex;
  /** The block in which it was placed. */
  readonly blockNumber: number;
};

/**
 * Where an order stands: `waiting` for a keeper, `running` as a job, then `job-ok` or `job-failed` until someone ends
 * it. The last four are final.
 */
export type OrderStatus = (typeof ORDER_STATUSES)[number];

/** In the order of the contract's enum. */
export const ORDER_STATUSES = [
  "none",
  "waiting",
  "running",
  "job-ok",
  "job-failed",
  "delivered",
  "expired",
  "program-failed",
  "undelivered",
] as const;

/** Whether an order with this status has ended. */
export function hasOrderEnded(status: OrderStatus): boolean {
  return ORDER_STATUSES.indexOf(status) >= ORDER_STATUSES.indexOf("delivered");
}

/** A decoded event of `JobOrders`. */
export type OrderEvent = ReturnType<typeof decodeEventLog<typeof jobOrdersAbi>>;

/** Decodes a log of `JobOrders`. Undefined if it's malformed or unknown. */
export function decodeOrderLog(log: { readonly topics: readonly Hex[]; readonly data: Hex }): OrderEvent | undefined {
  try {
    return decodeEventLog({ abi: jobOrdersAbi, topics: log.topics as [Hex], data: log.data }) as OrderEvent;
  } catch {
    return undefined;
  }
}

/** Computes an order's ID. */
export function getOrderId(order: Order): Hex {
  return keccak256(encodeAbiParameters(getAbiItem({ abi: jobOrdersAbi, name: "fail" }).inputs, [order]));
}

/** The upper half of the nonces that a keeper may use for an order. */
export function getNoncePrefix(orderId: Hex, keeper: Address): bigint {
  const hash = keccak256(encodeAbiParameters([{ type: "bytes32" }, { type: "address" }], [orderId, keeper]));
  return BigInt(slice(hash, 0, 16));
}

/** The options of an order's job, apart from its callback. The contract accepts no others, except fewer seats. */
export function getOrderJobOptions(terms: OrderTerms): JobOptions {
  const { token, maxPrice, bond, seats, quorum, spares, commitWindow, revealWindow } = terms;
  const fees = { calloutBps: 1_000, standbyBps: 500, carrierFee: defaultCarrierFee(maxPrice) };
  return { token, priceCeiling: maxPrice, bond, seats, quorum, spares, commitWindow, revealWindow, ...fees };
}

/** The balance that a keeper needs to open an order's job, in base units. The order's budget adds the keeper's fee. */
export function getOrderStake(terms: OrderTerms): bigint {
  return getMaxJobCost(getOrderJobOptions(terms));
}
