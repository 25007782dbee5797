import type { Address, Hex, PublicClient } from "viem";

/** The code prefix of an EIP-7702 account, whose key can still sign. The delegate's address follows it. */
const DELEGATION = "0xef0100";

/**
 * Whether an account is a contract, which signs via ERC-1271. False for an EIP-7702 account, which signs with its key.
 */
export async function isContractAccount(
  publicClient: Pick<PublicClient, "getCode">,
  address: Address,
): Promise<boolean> {
  const code = await publicClient.getCode({ address });
  return code !== undefined && isContractCode(code);
}

/** Whether an account's code is a contract's, and not an EIP-7702 delegation. */
export function isContractCode(code: Hex): boolean {
  return !code.toLowerCase().startsWith(DELEGATION);
}
