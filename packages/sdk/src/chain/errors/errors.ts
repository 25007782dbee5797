import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { findEndpointAnswers, findQuorateError, redactOwnUrl, revertDataIn } from "@quorate/chain/internal";
import { FatalError, OfferFault, QuorateError, RetryableError, visibleText } from "@quorate/core/internal";
import { type Abi, type AbiParameter, BaseError, decodeErrorResult, type Hex, parseAbi } from "viem";
import { type ContractErrorRow, contractErrors, tokenErrors } from "./contract-errors.ts";
import { queryContractErrors } from "./query-contract-errors.ts";

const errorAbi: Abi = [
  ...jobMarketAbi,
  ...queryMarketAbi,
  ...parseAbi([
    "error ERC20InsufficientAllowance(address spender, uint256 allowance, uint256 needed)",
    "error ERC20InsufficientBalance(address sender, uint256 balance, uint256 needed)",
    "error ERC20InvalidReceiver(address receiver)",
  ]),
];

/** The arguments of a contract error, by name. */
export type ContractErrorArguments = Readonly<Record<string, unknown>>;

/** An offer that `open` rejects. */
export type RefusedOffer = {
  /** The offer's index in the panel. */
  readonly place: number;
  /** The name of its `OfferFault`. */
  readonly fault: keyof typeof OfferFault;
};

/** The contract reverted, so the call had no effect. */
export class ContractRefused extends QuorateError {
  /** Name of the contract's custom error. */
  readonly errorName: string;
  /** Its arguments by name. */
  readonly errorArguments: ContractErrorArguments;
  /** Whether the same call might succeed later, for example after a window ends. */
  readonly retry: boolean;

  constructor(
    row: ContractErrorRow,
    errorName: string,
    errorArguments: ContractErrorArguments,
    options: { readonly cause?: unknown; readonly hash?: Hex | undefined } = {},
  ) {
    const found = describeArguments(errorArguments);
    super(row.code, `${row.reason}${found === "" ? "" : ` (${found})`}. ${row.advice}`, {
      cause: options.cause,
      docsPath: row.docsPath,
      details: { error: errorName, ...flatten(errorArguments), ...(options.hash ? { hash: options.hash } : {}) },
    });
    this.errorName = errorName;
    this.errorArguments = errorArguments;
    this.retry = row.retry;
  }

  /** The rejected offers. Empty unless the error is about offers. */
  get refusedOffers(): readonly RefusedOffer[] {
    return getRefusedOffers(this.errorArguments);
  }
}

/** Returns the name of an `OfferFault` value. */
export function offerFaultName(fault: number): keyof typeof OfferFault {
  const entry = Object.entries(OfferFault).find(([, value]) => value === fault);
  if (entry === undefined) {
    throw new FatalError(
      "OFFER_FAULT_UNKNOWN",
      `The contract named offer fault ${fault}, which this version does not know. Update the package.`,
    );
  }
  return entry[0] as keyof typeof OfferFault;
}

function getRefusedOffers(args: ContractErrorArguments): RefusedOffer[] {
  return Object.values(args).flatMap((value) =>
    Array.isArray(value)
      ? value
          .filter(
            (item): item is { place: number; fault: number } =>
              typeof item === "object" && item !== null && "fault" in item,
          )
          .map(({ place, fault }) => ({ place, fault: offerFaultName(fault) }))
      : [],
  );
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(describe).join(", ")}]`;
  if (typeof value === "object" && value !== null) {
    const fields = value as Record<string, unknown>;
    if (typeof fields.place === "number" && typeof fields.fault === "number") {
      return `place ${fields.place}: ${offerFaultName(fields.fault)}`;
    }
    return `{${Object.entries(fields)
      .map(([name, field]) => `${name}: ${describe(field)}`)
      .join(", ")}}`;
  }
  return String(value);
}

function describeArguments(args: ContractErrorArguments): string {
  return Object.entries(args)
    .map(([name, value]) => `${name}: ${describe(value)}`)
    .join(", ");
}

function flatten(args: ContractErrorArguments): Record<string, string | number | boolean> {
  return Object.fromEntries(
    Object.entries(args).map(([name, value]) => [
      name,
      typeof value === "number" || typeof value === "boolean" ? value : describe(value),
    ]),
  );
}

/**
 * Extracts the revert data from a viem error.
 *
 * @returns Undefined if the error isn't a revert with data.
 */
export function getRevertData(error: unknown): Hex | undefined {
  const data = revertDataIn(error);
  return data !== undefined && data.length >= 10 ? data : undefined;
}

/** Decodes revert data from the market, or from a token that it calls, into an error with a stable code and advice. */
export function decodeContractError(
  data: Hex,
  options: { readonly cause?: unknown; readonly hash?: Hex | undefined } = {},
): ContractRefused {
  let name: string;
  let args: readonly unknown[];
  let inputs: readonly AbiParameter[];
  try {
    const decoded = decodeErrorResult({ abi: errorAbi, data });
    name = decoded.errorName;
    args = decoded.args ?? [];
    inputs = "inputs" in decoded.abiItem ? decoded.abiItem.inputs : [];
  } catch {
    return new ContractRefused(
      {
        code: "CONTRACT_ERROR_UNKNOWN",
        reason: `The contract refused the call with an error that this version does not know, ${data.slice(0, 10)}`,
        advice: "Check that the market's address and this package's version match.",
        retry: false,
      },
      data.slice(0, 10),
      {},
      options,
    );
  }

  const row = contractErrors[name] ??
    queryContractErrors[name] ??
    tokenErrors[name === "Error" ? findTokenError(String(args[0])) : name] ?? {
      code: "CONTRACT_ERROR_UNKNOWN",
      reason: `The contract refused the call with ${name}`,
      advice: "Update the package: this version has no advice for it.",
      retry: false,
    };

  const named = Object.fromEntries(args.map((value, index) => [inputs[index]?.name || `argument${index}`, value]));
  return new ContractRefused(row, name, named, options);
}

/** The markets never revert with a string. Tokens that predate ERC-6093 do, such as USDC and DAI. */
function findTokenError(reason: string): string {
  if (/allowance/i.test(reason)) return "ERC20InsufficientAllowance";
  return /balance/i.test(reason) ? "ERC20InsufficientBalance" : "Error";
}

/**
 * Converts a viem error to a Quorate error.
 *
 * @returns A {@link ContractRefused} for a revert, `INSUFFICIENT_GAS_FUNDS`, `NODE_REFUSED` for any other RPC error, or
 *   `NODE_UNREACHABLE` if there was no response.
 */
export function toContractError(error: unknown, options: { readonly hash?: Hex } = {}): QuorateError {
  redactOwnUrl(error);
  const own = findQuorateError(error);
  if (own !== undefined) return own;
  const data = getRevertData(error);
  if (data !== undefined) return decodeContractError(data, { cause: error, ...options });

  const message = describeFailure(error).replace(/\.$/, "");
  const names = listErrorNames(error);
  if (names.has("InsufficientFundsError")) return insufficientGas(error);
  if (names.has("ExecutionRevertedError")) {
    return new FatalError(
      "CONTRACT_ERROR_UNKNOWN",
      `The contract refused the call without saying why: ${message}. Check the market's address.`,
      { cause: error },
    );
  }
  if (names.has("RpcRequestError")) {
    return new RetryableError(
      "NODE_REFUSED",
      `The RPC endpoint refused the request: ${message}. Try another endpoint.${listAnswers(error)}`,
      { cause: error },
    );
  }
  return new RetryableError(
    "NODE_UNREACHABLE",
    `Can't reach the chain: ${message}. Check your connection and try again. ` +
      `Anything you already sent will be found, so you won't pay twice.${listAnswers(error)}`,
    { cause: error },
  );
}

/** What each RPC endpoint answered, to end a message with. For a single endpoint, its HTTP status, if any. */
export function listAnswers(error: unknown): string {
  const answers = findEndpointAnswers(error);
  if (answers !== undefined) return ` ${answers}`;

  const response = error instanceof BaseError ? error.walk((cause) => typeof Object(cause).status === "number") : null;
  return response === null ? "" : ` The endpoint answered with HTTP status ${Object(response).status}.`;
}

const MAX_QUOTED_LENGTH = 300;

/** viem's summary only names the error's code, such as "Missing or invalid parameters", so the endpoint is quoted. */
function describeFailure(error: unknown): string {
  if (!(error instanceof BaseError)) return String(error);

  const hasReply = error.walk((cause) => typeof Object(cause).code === "number") !== null;
  const [words = ""] = hasReply && typeof error.details === "string" ? error.details.split("\n", 1) : [];
  return visibleText(words.slice(0, MAX_QUOTED_LENGTH)) || error.shortMessage || error.details;
}

/** The error for an account that can't pay for gas. */
export function insufficientGas(cause: unknown): RetryableError {
  return new RetryableError(
    "INSUFFICIENT_GAS_FUNDS",
    "This account can't pay for gas. Add some of the chain's own currency and try again.",
    { cause },
  );
}

function listErrorNames(error: unknown): Set<string> {
  const names = new Set<string>();
  if (error instanceof BaseError) {
    error.walk((cause) => {
      if (cause instanceof Error) names.add(cause.name);
      return false;
    });
  }
  return names;
}
