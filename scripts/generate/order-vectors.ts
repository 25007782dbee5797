// Program IDs and content hashes of orders as the TypeScript packages compute them, for the Solidity tests.
import { contentHashOf, derivePackageKeys, encodePackage, type Package, utf8 } from "@quorate/core/internal";
import { getAddress, keccak256, slice, toHex } from "viem";
import { deriveJobKeys, publicSecret } from "../../packages/sdk/src/jobs/steps/storage/derive-job-keys.ts";
import { listProgramFiles, toOrderProgram, withOrderInput } from "../../packages/sdk/src/orders/program.ts";
import { banner } from "./abi.ts";

/** The numbers of parts: the fewest that run, and both sides of each size that the list of hashes is padded to. */
const SIZES = [3, 8, 9, 16];

const toLiteral = (bytes: Uint8Array): string => `hex"${toHex(bytes).slice(2)}"`;

/** A package with files before and after `input`. */
function buildPackage(size: number): Package {
  const names = ["main.js", ...Array.from({ length: size - 3 }, (_, index) => `${index % 2 ? "a" : "z"}${index}`)];
  const limits = { fuel: 1, memoryBytes: 1, outputBytes: 1, wallTimeMs: 1 };
  const engine = { name: "quickjs", version: "0.32.0+8" } as const;
  const manifest = { version: 1, engine, program: "main.js", args: [], env: {}, limits } as const;
  return { manifest, files: new Map(names.map((name) => [name, utf8(`// ${name}`)])) };
}

async function renderVector(size: number, index: number): Promise<string> {
  const program = toOrderProgram(buildPackage(size));
  const seed = keccak256(toHex(size));
  const domain = { chainId: 137 * size, market: getAddress(slice(seed, 0, 20)) };
  const input = utf8("input ".repeat(index));
  const { packageKey } = await deriveJobKeys(publicSecret, BigInt(seed), domain);
  const { contentKey } = derivePackageKeys(packageKey);
  const statements = [
    `vector.chainId = ${domain.chainId}`,
    `vector.market = ${domain.market}`,
    `vector.nonce = ${seed}`,
    `vector.input = ${toLiteral(input)}`,
    `vector.programId = ${program.id}`,
    `vector.contentHash = ${contentHashOf(contentKey, encodePackage(withOrderInput(program, input)))}`,
    `vector.files = new ProgramFile[](${size})`,
    ...listProgramFiles(program.package).map(
      ({ name, content }, at) => `vector.files[${at}] = ProgramFile("${name}", ${toLiteral(content)})`,
    ),
  ];
  return `        if (index == ${index}) {\n${statements.map((line) => `            ${line};\n`).join("")}        }\n`;
}

/** Generates the library `OrderVectors`. */
export async function generateOrderVectors(): Promise<string> {
  const vectors = await Promise.all(SIZES.map(renderVector));
  return `${banner("packages/core", "packages/sdk")}// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ProgramFile} from "../../../contracts/types/Order.sol";

/// @notice Programs with their IDs, and the content hashes of their public jobs.
library OrderVectors {
    struct Vector {
        uint256 chainId;
        address market;
        uint256 nonce;
        bytes input;
        bytes32 programId;
        bytes32 contentHash;
        ProgramFile[] files;
    }

    uint256 internal constant COUNT = ${SIZES.length};

    // prettier-ignore
    function get(uint256 index) internal pure returns (Vector memory vector) {
${vectors.join("")}    }
}
`;
}
