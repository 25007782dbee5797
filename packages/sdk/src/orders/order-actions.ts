import { jobOrdersAbi } from "@quorate/abi";
import {
  checkArguments,
  checkOptions,
  FatalError,
  isQuorateError,
  type OptionNames,
  pause,
} from "@quorate/core/internal";
import {
  type Address,
  type EncodeFunctionDataParameters,
  encodeFunctionData,
  type Hex,
  isAddressEqual,
  sha256,
} from "viem";
import { requireTokens } from "../chain/actions/deposit.ts";
import { getApprovalCalls } from "../chain/actions/paying/pay-and-send.ts";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { requireAccount, sendCall } from "../chain/sending/send-call.ts";
import type { EncodedCall, WriteOptions, WriteResult } from "../chain/sending/types.ts";
import { WRITE_OPTIONS } from "../chain/sending/write-action.ts";
import { getOrderId, type Order, type OrderTerms, type PlacedOrder } from "./order.ts";
import { withOrderErrors } from "./order-errors.ts";
import { toPlacedOrder } from "./read-orders.ts";

/** Options of every action on `JobOrders`. */
export type OrderWriteOptions = WriteOptions & {
  /** Address of the `JobOrders` contract. */
  readonly jobOrders: Address;
};

/** A function of `JobOrders` with its arguments. */
export type OrderCall =
  EncodeFunctionDataParameters<typeof jobOrdersAbi> extends infer Call
    ? Call extends unknown
      ? Omit<Call, "abi">
      : never
    : never;

/** Encodes a call to `JobOrders`. */
export function encodeOrderCall(jobOrders: Address, call: OrderCall): EncodedCall {
  const data = encodeFunctionData({ abi: jobOrdersAbi, ...call } as EncodeFunctionDataParameters);
  return { to: jobOrders, data, value: 0n };
}

function send(
  client: MarketClient,
  { jobOrders, ...options }: OrderWriteOptions,
  call: OrderCall,
): Promise<WriteResult> {
  return withOrderErrors(sendCall(client, encodeOrderCall(jobOrders, call), options));
}

/** Parameters of {@link depositOrderFunds}. `onSigned` and `onSent` aren't called for the approval. */
export type DepositOrderFundsParameters = OrderWriteOptions & {
  readonly token: Address;
  /** The consumer or keeper to credit. Only it can withdraw. Default: the payer. */
  readonly account?: Address | undefined;
  /** In base units. */
  readonly amount: bigint;
};

/** How often to poll for a mined approval. Behind a load balancer, the next RPC server may be a few blocks behind. */
const MAX_POLLS = 10;

const DEPOSIT_ORDER_FUNDS_PARAMETERS: OptionNames<DepositOrderFundsParameters> = {
  ...WRITE_OPTIONS,
  jobOrders: true,
  token: true,
  account: true,
  amount: true,
};

/**
 * Approves and deposits tokens, to pay for a consumer's orders or to cover a keeper's stakes.
 *
 * @throws RetryableError `TOKEN_BALANCE_TOO_LOW` before anything is signed; the errors of a write action.
 */
export async function depositOrderFunds(
  client: MarketClient,
  parameters: DepositOrderFundsParameters,
): Promise<WriteResult> {
  checkOptions("depositOrderFunds", parameters, DEPOSIT_ORDER_FUNDS_PARAMETERS);
  const { token, amount, account, ...options } = parameters;
  const { jobOrders, onSigned: _onSigned, onSent: _onSent, ...waiting } = options;
  const payer = requireAccount(client).address;
  await requireTokens(client, { token, payer, amount });
  for (const approve of await getApprovalCalls({ ...client, market: jobOrders }, token, amount))
    await sendCall(client, approve, waiting);
  for (let poll = 1; ; poll++) {
    try {
      return await send(client, options, { functionName: "deposit", args: [token, account ?? payer, amount] });
    } catch (error) {
      const isEarly = isQuorateError(error, "TOKEN_ALLOWANCE_TOO_LOW") && error.details?.hash === undefined;
      if (!isEarly || poll === MAX_POLLS) throw error;
      await pause(client.public.pollingInterval, options.signal);
    }
  }
}

/** Parameters of {@link withdrawOrderFunds}. */
export type WithdrawOrderFundsParameters = OrderWriteOptions & {
  readonly token: Address;
  /** The recipient. */
  readonly to: Address;
  /** In base units. */
  readonly amount: bigint;
};

const WITHDRAW_ORDER_FUNDS_PARAMETERS: OptionNames<WithdrawOrderFundsParameters> = {
  ...WRITE_OPTIONS,
  jobOrders: true,
  token: true,
  to: true,
  amount: true,
};

/**
 * Withdraws from the wallet's balance in `JobOrders`.
 *
 * @throws `ORDER_FUNDS_MISSING`; the errors of a write action.
 */
export async function withdrawOrderFunds(
  client: MarketClient,
  parameters: WithdrawOrderFundsParameters,
): Promise<WriteResult> {
  checkOptions("withdrawOrderFunds", parameters, WITHDRAW_ORDER_FUNDS_PARAMETERS);
  const { token, to, amount, ...options } = parameters;
  return send(client, options, { functionName: "withdraw", args: [token, to, amount] });
}

/** Parameters of {@link placeOrder}. */
export type PlaceOrderParameters = OrderWriteOptions & {
  /** A published program. */
  readonly programId: Hex;
  /** Its standard input. */
  readonly input: Hex;
  readonly terms: OrderTerms;
};

const ORDER_PARAMETERS: OptionNames<PlaceOrderParameters> = {
  programId: true,
  input: true,
  terms: true,
  jobOrders: true,
  signal: true,
  timeoutMs: true,
  confirmations: true,
  onSigned: true,
  onSent: true,
};

const TERMS: OptionNames<OrderTerms> = {
  token: true,
  providers: true,
  seats: true,
  quorum: true,
  spares: true,
  maxPrice: true,
  bond: true,
  keeperFee: true,
  commitWindow: true,
  revealWindow: true,
  turn: true,
  timeout: true,
  callbackGas: true,
};

/**
 * Places an order with the wallet as its consumer, and locks the budget from its balance. Use it to try out terms: the
 * result is in the order's events. If one transaction has identical orders from the wallet, it returns the first.
 *
 * @throws `ORDER_FUNDS_MISSING`, `ORDER_REFUSED`; the errors of a write action.
 */
export async function placeOrder(
  client: MarketClient,
  parameters: PlaceOrderParameters,
): Promise<WriteResult & PlacedOrder> {
  checkArguments("placeOrder", { parameters: [parameters, ORDER_PARAMETERS], terms: [parameters.terms, TERMS] });
  const { programId, input, terms, ...options } = parameters;

  const sent = await send(client, options, { functionName: "placeOrder", args: [programId, input, terms] });
  const blockNumber = Number(sent.receipt.blockNumber);

  // A bundled transaction (ERC-4337) has the logs of other calls too, and succeeds even if this one fails.
  const own = { consumer: requireAccount(client).address, programId, inputHash: sha256(input), terms };
  const placed = sent.receipt.logs
    .filter(({ address }) => isAddressEqual(address, options.jobOrders))
    .flatMap((log) => toPlacedOrder({ ...log, blockNumber }) ?? [])
    .find(({ orderId, order }) => orderId === getOrderId({ ...own, nonce: order.nonce }));
  if (placed !== undefined) return { ...sent, ...placed };

  throw new FatalError(
    "TRANSACTION_REVERTED",
    `Transaction ${sent.hash} was mined, but didn't place this order. Check the wallet and the account's orders ` +
      "before you try again.",
    { details: { hash: sent.hash } },
  );
}

/** Parameters of {@link retryOrderCallback}. */
export type RetryOrderCallbackParameters = OrderWriteOptions & {
  readonly order: Order;
  /** From the `OrderDelivered` event. Omit it if the order failed. */
  readonly result?: Hex | undefined;
};

/**
 * Calls an ended order's consumer again, after its callback failed. Anyone can do this.
 *
 * @throws `ORDER_REFUSED` if there's nothing to retry, or it fails again; the errors of a write action.
 */
export function retryOrderCallback(
  client: MarketClient,
  { order, result = "0x", ...options }: RetryOrderCallbackParameters,
): Promise<WriteResult> {
  return send(client, options, { functionName: "retryCallback", args: [order, result] });
}
