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

/** What {@link readContract} calls. */
export type ReadContractParameters<
  abi extends Abi,
  name extends ContractFunctionName<abi, "view">,
  args extends ContractFunctionArgs<abi, "view", name>,
> = { readonly address: Address; readonly abi: abi; readonly functionName: name; readonly args: args };

/**
 * Asks a contract. viem's function of that name brings name services, batches and overrides along, a sixth of a page's
 * bundle.
 *
 * @param client Reads the chain.
 * @param parameters As viem's.
 * @throws Errors of the client, and of viem when the answer is none.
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

/**
 * What a contract answers to a call now.
 *
 * @param client Reads the chain.
 * @param to The contract.
 * @param data Of the call.
 */
export async function callContract(client: Client, to: Address, data: Hex): Promise<Hex> {
  return (await client.request({ method: "eth_call", params: [{ to, data }, "latest"] } as never)) as Hex;
}
