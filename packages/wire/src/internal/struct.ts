import type { StructOf } from "@quorate/core/internal";
import * as z from "zod";
import { address, bytes32, uint, uint96, uint256 } from "./primitives.ts";

type Member = { readonly name: string; readonly type: string };

/** How each Solidity type of a signed message is written in JSON. */
const schemas: Readonly<Record<string, z.ZodType>> = {
  address,
  bytes32,
  uint8: uint(8),
  uint16: uint(16),
  uint32: uint(32),
  uint40: uint(40),
  uint96,
  uint256,
};

/**
 * Builds the JSON schema of a Solidity struct from its EIP-712 members, with integers above 48 bits as decimal strings.
 * Unknown keys are ignored unless you call `.strict()`.
 */
export function struct<const Members extends readonly Member[]>(
  members: Members,
): z.ZodObject<{ readonly [M in Members[number] as M["name"]]: z.ZodType<StructOf<Members>[M["name"]], unknown> }> {
  const shape = Object.fromEntries(members.map(({ name, type }) => [name, schemas[type]]));
  return z.object(shape) as unknown as ReturnType<typeof struct<Members>>;
}
