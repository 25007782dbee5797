import { jobOrdersAbi } from "@quorate/abi";
import { decodeErrorResult, type Hex } from "viem";
import type { ContractErrorRow } from "../chain/errors/contract-errors.ts";
import { ContractRefused, decodeContractError, getRevertData } from "../chain/errors/errors.ts";

const docsPath = "protocol/orders.md#actions";

const tooEarly: ContractErrorRow = {
  code: "ORDER_TOO_EARLY",
  reason: "It's too early for this step of the order",
  advice: "Nothing changed. Try again at that time.",
  retry: true,
  docsPath,
};

const movedOn: ContractErrorRow = {
  code: "ORDER_MOVED_ON",
  reason: "The order isn't waiting for this step",
  advice: "Someone else may have been faster. Read its state again.",
  retry: true,
  docsPath,
};

/** The errors of `JobOrders` that honest callers meet, by name. The others are `ORDER_REFUSED`. */
export const orderContractErrors: Readonly<Record<string, ContractErrorRow>> = {
  InsufficientBalance: {
    code: "ORDER_FUNDS_MISSING",
    reason: "The account's balance for orders is too low",
    advice: "Nothing was paid. Add to it with quorate order deposit.",
    retry: true,
    docsPath,
  },
  WrongOrderStatus: movedOn,
  NothingToRecover: movedOn,
  NotInTurn: tooEarly,
  TooEarlyToFail: tooEarly,
  NotAgent: {
    code: "ORDER_REFUSED",
    reason: "The caller isn't authorized to use this provider's turn",
    advice: "Nothing was paid. Authorize it for the order's token: quorate provider agent add.",
    retry: false,
    docsPath,
  },
  ConsumerFailed: {
    code: "ORDER_REFUSED",
    reason: "The consumer's callback failed again",
    advice: "Nothing changed. Fix whatever makes it revert, then retry.",
    retry: false,
    docsPath,
  },
};

/** Decodes revert data from `JobOrders`, or from the market or a token that it calls. */
export function decodeOrderError(data: Hex, cause?: unknown): ContractRefused {
  const known = decodeContractError(data, { cause });
  if (known.code !== "CONTRACT_ERROR_UNKNOWN") return known;
  try {
    const { errorName, args = [], abiItem } = decodeErrorResult({ abi: jobOrdersAbi, data });
    const named = Object.fromEntries(abiItem.inputs.map(({ name }, index) => [name, args[index]]));
    const row = orderContractErrors[errorName] ?? {
      code: "ORDER_REFUSED",
      reason: `The order contract refused the call with ${errorName}`,
      advice: "Nothing was paid. The contract's interface explains this error.",
      retry: false,
      docsPath,
    };
    return new ContractRefused(row, errorName, named, { cause });
  } catch {
    return known;
  }
}

/** Explains a call's revert as one of `JobOrders`. Its errors stay out of the main entry, which web pages bundle. */
export async function withOrderErrors<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    const data = error instanceof ContractRefused ? getRevertData(error.cause) : undefined;
    throw data === undefined ? error : decodeOrderError(data, error);
  }
}
