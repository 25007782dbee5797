import {
  type Abi,
  type Address,
  type Client,
  type ContractFunctionArgs,
  type ContractFunctionName,
  type ContractFunctionReturnType,
  decodeFunctionResult,
  type EncodeFunctionDataParameters,
  encodeFunctionData,
  type Hex,
} from "viem";

/** Parameters of {@link readContract}. */
export type ReadContractParameters<
  abi extends Abi,
  name extends ContractFunctionName<abi, "view">,
  args extends ContractFunctionArgs<abi, "view", name>,
> = { readonly address: Address; readonly abi: abi; readonly functionName: name; readonly args: args };

/**
 * A minimal version of viem's `readContract`, whose name service, batching and overrides would be a sixth of a page's
 * bundle.
 *
 * @throws The client's errors, and viem's if the result can't be decoded.
 */
export async function readContract<
  const abi extends Abi,
  name extends ContractFunctionName<abi, "view">,
  const args extends ContractFunctionArgs<abi, "view", name>,
>(
  client: Client,
  { address, ...called }: ReadContractParameters<abi, name, args>,
): Promise<ContractFunctionReturnType<abi, "view", name, args>> {
  const data = await callContract(
    client,
    address,
    encodeFunctionData(called as unknown as EncodeFunctionDataParameters),
  );
  return decodeFunctionResult({ ...called, data } as never) as ContractFunctionReturnType<abi, "view", name, args>;
}

/** Runs `eth_call` against the latest block. */
export async function callContract(client: Client, to: Address, data: Hex): Promise<Hex> {
  return (await client.request({ method: "eth_call", params: [{ to, data }, "latest"] } as never)) as Hex;
}
