// Recognizes version 1 of `JobOrders`, which networks deployed with release c8374195.
import { type Address, type Hex, hexToBytes, keccak256, pad } from "viem";

/** Without the constructor's argument. */
const CREATION_HASH = "0x888fb9404c6f88a3df67819b178e2837ce92ef9d7b02ce32caa80432536bd9bf";
/** With zeros for the immutables. */
const RUNTIME_HASH = "0x336b3bb74dd2d644d78c0efabf111ad90da8164b30f90add8e5a94bdd9f090e7";
const IMMUTABLE_OFFSETS = [1577, 1610, 2597, 3212, 3549, 3928, 5186, 6522, 8340, 9005, 9717, 11533, 14547];

/** Whether deployed code is version 1, apart from its immutables. */
export function isJobOrdersV1(code: Hex): boolean {
  const bytes = hexToBytes(code);
  for (const offset of IMMUTABLE_OFFSETS) bytes.fill(0, offset, offset + 32);

  return keccak256(bytes) === RUNTIME_HASH;
}

/** Whether a transaction's input deploys version 1 for this market. */
export function deploysJobOrdersV1(input: Hex, market: Address): boolean {
  const argument = pad(market).slice(2).toLowerCase();
  return input.endsWith(argument) && keccak256(input.slice(0, -argument.length) as Hex) === CREATION_HASH;
}
