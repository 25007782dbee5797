import { checkArguments, type OptionNames } from "@quorate/core/internal";
import { type Abi, type AbiFunction, type AbiParameterToPrimitiveType, type Address, encodeFunctionData } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { type SendOptions, sendCall } from "./send-call.ts";
import type { Encodable, EncodedCall, WriteOptions, WriteResult } from "./types.ts";

/** An action's `encode…` function. It takes the action's parameters plus the market's address. */
export type Encode<Parameters> = (parameters: Encodable<Parameters>) => EncodedCall;

/**
 * An action that sends one call. Its client needs a wallet, and for queries and datasets its `market` must be the
 * query market. The call signature has no doc comment, because editors would show it instead of each action's.
 */
export type Write<Parameters> = (client: MarketClient, parameters: Parameters) => Promise<WriteResult>;

type AbiFunctionByName<Contract extends Abi, Name extends string> = Extract<
  Contract[number],
  { readonly type: "function"; readonly name: Name }
>;

/** Arguments, keyed by their names in the ABI. */
type NamedArguments<Contract extends Abi, Name extends string> = {
  readonly [Input in AbiFunctionByName<Contract, Name>["inputs"][number] as Input["name"] &
    string]: AbiParameterToPrimitiveType<Input, "inputs">;
};

/** Creates the encoder for one of the market's functions. Its parameters are named as in the ABI. */
export function createEncoder<const Contract extends Abi, Name extends AbiFunctionByName<Contract, string>["name"]>(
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

/** What every action that sends a transaction takes. */
export const WRITE_OPTIONS: OptionNames<WriteOptions> = {
  signal: true,
  timeoutMs: true,
  confirmations: true,
  onSigned: true,
  onSent: true,
};

/** What a journal adds to them, for a deposit that survives a restart. */
export const JOURNAL_OPTIONS: OptionNames<Omit<SendOptions, keyof WriteOptions>> = {
  onNonce: true,
  spends: true,
  lock: true,
  launchBatch: true,
};

/** Makes an action refuse unknown parameters, as every public one does. */
export function checkedAction<Parameters extends WriteOptions>(
  name: string,
  names: NoInfer<OptionNames<Omit<Parameters, keyof WriteOptions>>>,
  action: Write<Parameters>,
): Write<Parameters> {
  return async (client, parameters) => {
    checkArguments(name, { options: [parameters, { ...WRITE_OPTIONS, ...names }] });
    return await action(client, parameters);
  };
}

/**
 * Creates the action that sends an encoder's call.
 *
 * @param spends What the call takes from the sender's available balance.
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
