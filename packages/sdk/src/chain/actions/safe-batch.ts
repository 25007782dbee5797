import { jobMarketAbi, marketDirectoryAbi, queryMarketAbi } from "@quorate/abi";
import { checkOptions, type OptionNames } from "@quorate/core/internal";
import {
  type Abi,
  type AbiFunction,
  type AbiParameter,
  type Address,
  decodeAbiParameters,
  encodeFunctionData,
  erc20Abi,
  getAddress,
  type Hex,
  keccak256,
  parseAbi,
  stringToBytes,
  toFunctionSelector,
} from "viem";
import type { EncodedCall } from "../sending/types.ts";

type Input = {
  readonly internalType: string;
  readonly name: string;
  readonly type: string;
  /** A tuple's members. */
  readonly components?: readonly Input[];
};

/** One call in a {@link SafeBatch}. It has either `data`, or a method with its arguments, or neither for a transfer. */
export type SafeBatchTransaction = {
  readonly to: Address;
  /** In wei. */
  readonly value: string;
  readonly data: Hex | null;
  readonly contractMethod: {
    readonly name: string;
    readonly inputs: readonly Input[];
    readonly payable: boolean;
  } | null;
  readonly contractInputsValues: Readonly<Record<string, string>> | null;
};

/** The JSON file that Safe's Transaction Builder imports. */
export type SafeBatch = {
  readonly version: "1.0";
  readonly chainId: string;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  readonly meta: {
    readonly name: string;
    readonly description: string;
    readonly createdFromSafeAddress: Address;
    /** The Transaction Builder warns if it doesn't match. It detects edits, but isn't a signature. */
    readonly checksum: Hex;
  };
  readonly transactions: readonly SafeBatchTransaction[];
};

/** Parameters of {@link createSafeBatch}. */
export type CreateSafeBatchParameters = {
  readonly chainId: number;
  /** The Safe that will make the calls. */
  readonly safe: Address;
  readonly name: string;
  readonly description: string;
  /** From the `encode…` functions, and `getDepositCalls`. */
  readonly calls: readonly EncodedCall[];
  /** In Unix milliseconds. Default: now. */
  readonly createdAt?: number;
};

const CREATE_SAFE_BATCH_PARAMETERS: OptionNames<CreateSafeBatchParameters> = {
  chainId: true,
  safe: true,
  name: true,
  description: true,
  calls: true,
  createdAt: true,
};

/**
 * Creates a batch file for Safe's Transaction Builder, which executes all of the calls or none. Calls with simple
 * arguments are decoded, so that the Safe's owners can read what they sign.
 */
export function createSafeBatch(parameters: CreateSafeBatchParameters): SafeBatch {
  checkOptions("createSafeBatch", parameters, CREATE_SAFE_BATCH_PARAMETERS);
  const { chainId, safe, name, description, calls, createdAt = Date.now() } = parameters;
  const meta = { name, description, createdFromSafeAddress: getAddress(safe) };
  const transactions = calls.flatMap(toTransactions);
  const batch = { version: "1.0", chainId: String(chainId), createdAt, meta, transactions } as const;
  // The name is left out, so that a batch can be renamed.
  const checksum = keccak256(stringToBytes(serialize({ ...batch, meta: { ...meta, name: null } })));
  return { ...batch, meta: { ...meta, checksum } };
}

/** The types whose values the Transaction Builder reads exactly as JavaScript prints them. */
const SIMPLE_TYPE = /^(address|uint\d+|bytes20|bytes32|string)$/;

/** It reads a tuple as JSON arrays. Numbers are left out, since they could lose digits there. */
const MEMBER_TYPE = /^(address|bytes20|string|tuple)(\[\])?$/;

/** What a sponsor calls in the batches of examples/rewards. */
const SPONSOR_CALLS = [
  "function agreeOn(bytes32 contentHash)",
  "function takeBack()",
  "function takeBackUpTo(uint256 limit)",
  "function commit(bytes32 nameKey, string name, bytes32 digest, uint32 delay)",
] as const;

function toTransactions({ to, data, value }: EncodedCall): readonly SafeBatchTransaction[] {
  const empty = {
    to: getAddress(to),
    value: String(value),
    data: null,
    contractMethod: null,
    contractInputsValues: null,
  };
  if (data === "0x") return [empty];

  const { method, args = [] } = decode(data.toLowerCase() as Hex) ?? {};
  if (method?.name === "multicall" && value === 0n)
    return (args[0] as readonly Hex[]).flatMap((each) => toTransactions({ to, data: each, value }));
  if (method === undefined || !method.inputs.every(isReadable)) return [{ ...empty, data }];

  const inputs = method.inputs.map(toInput);
  const contractInputsValues = Object.fromEntries(
    inputs.map(({ name }, index) => [name || index, formatValue(args[index])]),
  );
  return [{ ...empty, contractMethod: { name: method.name, inputs, payable: value > 0n }, contractInputsValues }];
}

function isReadable(input: AbiParameter): boolean {
  const isMember = (member: AbiParameter): boolean =>
    MEMBER_TYPE.test(member.type) && (!("components" in member) || member.components.every(isMember));
  return input.type === "tuple" ? isMember(input) : SIMPLE_TYPE.test(input.type);
}

function toInput(input: AbiParameter): Input {
  const { name = "", type } = input;
  return {
    internalType: type,
    name,
    type,
    ...("components" in input && { components: input.components.map(toInput) }),
  };
}

/** viem decodes a tuple to an object, with its members in order. */
function formatValue(value: unknown): string {
  if (typeof value !== "object") return String(value);
  return JSON.stringify(value, (_, each) => (typeof each === "object" ? Object.values(each) : each));
}

/** Undefined unless encoding the arguments again gives the same bytes. */
function decode(data: Hex): { readonly method: AbiFunction; readonly args: readonly unknown[] } | undefined {
  const abi: Abi = [...erc20Abi, ...jobMarketAbi, ...queryMarketAbi, ...marketDirectoryAbi, ...parseAbi(SPONSOR_CALLS)];
  const method = abi.find((each) => each.type === "function" && data.startsWith(toFunctionSelector(each)));
  if (method?.type !== "function") return undefined;
  try {
    const args = decodeAbiParameters(method.inputs, `0x${data.slice(10)}`);
    return encodeFunctionData({ abi: [method], args }) === data ? { method, args } : undefined;
  } catch {
    return undefined;
  }
}

/** The Transaction Builder's canonical form. An object is its sorted keys as JSON, then each value and a comma. */
function serialize(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(serialize).join()}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const keys = Object.keys(value).sort();
  return `{${JSON.stringify(keys)}${keys.map((key) => `${serialize(Reflect.get(value, key))},`).join("")}}`;
}
