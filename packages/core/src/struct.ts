import type { AbiParameter, AbiParameterToPrimitiveType } from "viem";

/**
 * The value of a Solidity struct whose members a table lists, as EIP-712 and the ABI do. Numbers of up to 48 bits are
 * `number`, larger ones `bigint`.
 */
export type StructOf<Members extends readonly AbiParameter[]> = {
  readonly [Member in Members[number] as Member["name"] & string]: AbiParameterToPrimitiveType<Member>;
};
