// The conformance packages in compiled form, because an installation has no WebAssembly compiler.
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import type { Package } from "@quorate/core";
import { decodeInput, encodeInput, frameLength } from "../internal/frames.ts";

/** The file next to `answers.json` that has its packages, in the same order. */
export const STORED_PACKAGES = "answers-packages.br";

/** Encodes the content of {@link STORED_PACKAGES}. */
export function compressPackages(packages: readonly Package[]): Uint8Array {
  const frames = Buffer.concat(packages.flatMap((pkg) => encodeInput(pkg)));
  return brotliCompressSync(frames, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } });
}

/** Decodes the content of {@link STORED_PACKAGES}. */
export function decompressPackages(bytes: Uint8Array): readonly Package[] {
  const packages: Package[] = [];
  for (let rest: Uint8Array = brotliDecompressSync(bytes); rest.length > 0; ) {
    const end = frameLength(rest);
    const { manifest, files } = decodeInput(rest.subarray(0, end));
    packages.push({ manifest, files });
    rest = rest.subarray(end);
  }
  return packages;
}
