// Hashes by which the SDK recognizes deployed contracts. Their bytecode is large, and partly under the GPL.
import { type Hex, keccak256 } from "viem";
import { malleableVerifiers } from "../../packages/receipt-check/src/malleable-verifiers.ts";

type Code = { readonly bytecode: string; readonly deployedBytecode: string };

/** `PUSH32 0`, which the constructor fills in. */
const IMMUTABLE = /7f0{64}/g;

/** The source of a build for each contract, by its constant's name, and of the test verifiers' hashes. */
export function formatBuilds(contracts: Readonly<Record<string, Code>>, verifiers: readonly Code[]): string {
  const builds = Object.entries(contracts).map(([name, { bytecode, deployedBytecode }]) => {
    const offsets = [...deployedBytecode.matchAll(IMMUTABLE)].map(({ index }) => index / 2).filter(Number.isInteger);
    return `
/** This version's \`${name}\`. */
export const ${name}Build: Build = {
  creationHash: "${keccak256(bytecode as Hex)}",
  runtimeHash: "${keccak256(deployedBytecode as Hex)}",
  immutableOffsets: [${offsets.join(", ")}],
};
`;
  });
  const hashes = [
    ...verifiers.map(({ deployedBytecode }) => keccak256(deployedBytecode as Hex)),
    ...Object.values(malleableVerifiers).map(({ codeHash }) => codeHash),
  ];

  return `import type { Build } from "../build.ts";
${builds.join("")}
/** Code hashes of the verifiers whose proofs anyone can forge. */
export const testVerifierHashes: readonly string[] = [
${hashes.map((hash) => `  "${hash}",\n`).join("")}];
`;
}
