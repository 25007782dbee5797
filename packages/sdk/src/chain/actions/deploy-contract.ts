import { type Hex, zeroAddress } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { sendCall } from "../sending/send-call.ts";
import type { WriteOptions, WriteResult } from "../sending/types.ts";

/** Parameters of {@link deployContract}. */
export type DeployContractParameters = WriteOptions & {
  /** Creation code with constructor arguments, as returned by viem's `encodeDeployData`. */
  readonly data: Hex;
};

/** Return type of {@link deployContract}. The receipt has the `contractAddress`. */
export type DeployContractReturnType = WriteResult;

/**
 * Deploys a contract the way the SDK sends any transaction: with the chain's fee rules, within the client's fee limit,
 * and at most once.
 *
 * @param client Needs a wallet, but no market yet.
 */
export function deployContract(
  client: Omit<MarketClient, "market">,
  { data, ...options }: DeployContractParameters,
): Promise<DeployContractReturnType> {
  return sendCall({ ...client, market: zeroAddress }, { to: undefined, data, value: 0n }, options);
}
