import { type Hex, zeroAddress } from "viem";
import type { MarketClient } from "../client.ts";
import { sendCall } from "../internal/send-call.ts";
import type { WriteError } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link deployContract}. */
export type DeployContractParameters = WriteOptions & {
  /** Creation code with its arguments, as viem's `encodeDeployData` gives it. */
  readonly data: Hex;
};

/** What {@link deployContract} returns; the receipt has the `contractAddress`. */
export type DeployContractReturnType = WriteResult;

/** What {@link deployContract} throws. */
export type DeployContractErrorType = WriteError;

/**
 * Deploys a contract as every other transaction is sent: by the chain's rules for fees, within the client's limit, and at most once.
 *
 * @param client Client with a wallet; it needs no market yet.
 * @param parameters The code, and how long to wait.
 * @throws A {@link DeployContractErrorType}.
 */
export function deployContract(
  client: Omit<MarketClient, "market">,
  { data, ...options }: DeployContractParameters,
): Promise<DeployContractReturnType> {
  return sendCall({ ...client, market: zeroAddress }, { to: undefined, data, value: 0n }, options);
}
