// Only the account that created a job market can sign its deployments, and their sequence orders them.

import { isDeepStrictEqual } from "node:util";
import type { Address } from "@quorate/core/internal";
import { getContractAddress, isAddressEqual, type LocalAccount, verifyTypedData } from "viem";
import { parseNetworkFile } from "../../chain/clients/network.ts";
import { type Deployment, getNextSequence, toTypedData } from "./directory.ts";

/** Signs a deployment that replaces `previous`. An unchanged one stays, and so does its link. */
export async function signDeployment(
  body: Omit<Deployment, "sequence" | "signature">,
  getSigner: () => Promise<LocalAccount>,
  previous: Deployment | undefined,
): Promise<Deployment> {
  if (previous !== undefined && isDeepStrictEqual({ ...previous, ...body }, previous)) return previous;

  const unsigned = { ...body, sequence: getNextSequence(previous) };
  const signer = await getSigner();
  return { ...unsigned, signature: await signer.signTypedData(toTypedData(body, unsigned)) };
}

/** Whether an account's transaction with this nonce creates the contract. The address proves it, so no endpoint has to. */
export function isCreator(account: Address, nonce: number, contract: Address): boolean {
  return isAddressEqual(getContractAddress({ from: account, nonce: BigInt(nonce) }), contract);
}

/** Whether a deployment's launcher created its job market, and signed it. */
export async function isAuthentic(deployment: Deployment): Promise<boolean> {
  const { launcher: address, nonce, network, signature } = deployment;
  try {
    if (signature === undefined || !isCreator(address, nonce, parseNetworkFile(network).market)) return false;
    return await verifyTypedData({ ...toTypedData(deployment, deployment), address, signature });
  } catch {
    return false;
  }
}
