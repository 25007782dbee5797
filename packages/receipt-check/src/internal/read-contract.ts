import {
  type Abi,
  type AbiFunction,
  type Address,
  type Client,
  type ContractFunctionArgs,
  type ContractFunctionName,
  type ContractFunctionReturnType,
  concatHex,
  decodeAbiParameters,
  encodeAbiParameters,
  type Hex,
  toFunctionSelector,
} from "viem";

/** Parameters of {@link readContract}. */
export type ReadContractParameters<
  abi extends Abi,
  name extends ContractFunctionName<abi, "view">,
  args extends ContractFunctionArgs<abi, "view", name>,
> = { readonly address: Address; readonly abi: abi; readonly functionName: name; readonly args: args };

/**
 * A minimal version of viem's `readContract`, whose name service, batching, overloads and overrides would be a sixth of a page's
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
  { address, abi, functionName, args }: ReadContractParameters<abi, name, args>,
): Promise<ContractFunctionReturnType<abi, "view", name, args>> {
  const called = abi.find((item) => item.type === "function" && item.name === functionName) as AbiFunction;
  const data = await callContract(client, address, called, args as readonly unknown[]);
  const values = decodeAbiParameters(called.outputs, data);
  return (values.length === 1 ? values[0] : values) as ContractFunctionReturnType<abi, "view", name, args>;
}

/** Runs `eth_call` against the latest block. */
export async function callContract(
  client: Client,
  to: Address,
  called: AbiFunction,
  args: readonly unknown[],
): Promise<Hex> {
  const data = concatHex([toFunctionSelector(called), encodeAbiParameters(called.inputs, args)]);
  return (await client.request({ method: "eth_call", params: [{ to, data }, "latest"] } as never)) as Hex;
}
