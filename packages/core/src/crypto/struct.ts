import type { AbiParameter, AbiParameterToPrimitiveType } from "viem";

/**
 * The TypeScript type of a Solidity struct, from its EIP-712 or ABI member list. Integers of up to 48 bits are
 * `number`, and larger ones `bigint`.
 */
export type StructOf<Members extends readonly AbiParameter[]> = {
  readonly [Member in Members[number] as Member["name"] & string]: AbiParameterToPrimitiveType<Member>;
};
