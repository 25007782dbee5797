import { type Address, type Hex, hexToBytes, keccak256, numberToHex } from "viem";

/** Identifies a compiled contract. */
export type Build = {
  /** Without the constructor's arguments. */
  readonly creationHash: Hex;
  /** With zeros for the immutables. */
  readonly runtimeHash: Hex;
  readonly immutableOffsets: readonly number[];
};

/** Whether deployed code matches a build, apart from its immutables. */
export function matchesBuild(code: Hex, { runtimeHash, immutableOffsets }: Build): boolean {
  const bytes = hexToBytes(code);
  for (const offset of immutableOffsets) bytes.fill(0, offset, offset + 32);

  return keccak256(bytes) === runtimeHash;
}

/** Whether a transaction's input deploys a build with these arguments. */
export function deploysBuild(input: Hex, { creationHash }: Build, args: readonly (Address | number)[]): boolean {
  const encoded = args.map((value) => numberToHex(BigInt(value), { size: 32 }).slice(2)).join("");
  return input.endsWith(encoded) && keccak256(input.slice(0, input.length - encoded.length) as Hex) === creationHash;
}
