import type { PackageMaker, PreparedPackage } from "@quorate/sdk/internal/steps";
import { askWorker } from "./ask-worker.ts";

/** What is packed; the manifest may name a script as the program. */
export type PackParameters = Parameters<PackageMaker>[0];

/**
 * Encodes and encrypts program and data off the page's thread. Nothing leaves the browser.
 *
 * @throws FatalError `MANIFEST_MALFORMED`, `PACKAGE_MALFORMED`, `PACKAGE_TOO_LARGE`, `RUNTIME_DAMAGED`, `WORKER_FAILED`.
 */
export async function pack(
  parameters: PackParameters,
  options: { readonly signal?: AbortSignal } = {},
): Promise<PreparedPackage> {
  const worker = new Worker(new URL("./pack.worker.ts", import.meta.url), { type: "module", name: "pack" });
  return await askWorker<PackParameters, PreparedPackage>(worker, parameters, options);
}
