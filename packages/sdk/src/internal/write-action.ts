import { type Abi, type AbiFunction, type AbiParameterToPrimitiveType, type Address, encodeFunctionData } from "viem";
import type { Encodable, EncodedCall, WriteErrorCode, WriteOptions, WriteResult } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import type { ContractRefused } from "../errors.ts";
import { type SendOptions, sendCall } from "./send-call.ts";

/** What an action throws that sends one call: the contract's refusal, or an error with one of these codes. */
export type WriteError = ContractRefused | { readonly code: WriteErrorCode };

/** The `encode…` twin of an action: the call for another sender. Takes the action's parameters, with the address of the market. */
export type Encode<Parameters> = (parameters: Encodable<Parameters>) => EncodedCall;

/**
 * An action that sends one call, with a client that has a wallet; `market` of the client is the query market for questions and datasets.
 * Editors show the words at each action: words at this type would hide them.
 */
export type Write<Parameters> = (client: MarketClient, parameters: Parameters) => Promise<WriteResult>;

type FunctionOf<Contract extends Abi, Name extends string> = Extract<
  Contract[number],
  { readonly type: "function"; readonly name: Name }
>;

/** Arguments by the names that they have in the ABI. */
type NamedArguments<Contract extends Abi, Name extends string> = {
  readonly [Input in FunctionOf<Contract, Name>["inputs"][number] as Input["name"] &
    string]: AbiParameterToPrimitiveType<Input, "inputs">;
};

/**
 * Makes the encoder of a function of the market.
 *
 * @param abi Of the market.
 * @param functionName Its parameters have the names of the ABI.
 */
export function encoderOf<const Contract extends Abi, Name extends FunctionOf<Contract, string>["name"]>(
  abi: Contract,
  functionName: Name,
): (parameters: NamedArguments<Contract, Name> & { readonly market: Address }) => EncodedCall {
  const item = abi.find((each) => each.type === "function" && each.name === functionName) as AbiFunction;
  return (parameters) => {
    const named: Readonly<Record<string, unknown>> = parameters;
    const args = item.inputs.map(({ name }) => named[name as string]);
    return { to: parameters.market, data: encodeFunctionData({ abi: [item], args }), value: 0n };
  };
}

/**
 * Makes the action that sends an encoded call.
 *
 * @param encode The action's twin.
 * @param spends What the call takes out of the sender's free balance.
 */
export function writeAction<Parameters extends WriteOptions>(
  encode: Encode<Parameters>,
  spends?: (parameters: Parameters) => SendOptions["spends"],
): Write<Parameters> {
  return (client, parameters) => {
    const call = encode({ ...parameters, market: client.market });
    return sendCall(client, call, { ...parameters, spends: spends?.(parameters) });
  };
}
