import { join } from "node:path";
import { FatalError } from "@quorate/core";
import type { FetchedDataset } from "@quorate/sdk/internal/queries";
import { createDomainClient } from "@quorate/wire/internal";
import { type Context, requireQueryMarket } from "../framework/context.ts";

/**
 * Loads the zero-knowledge query packages, which are GPL-licensed and installed separately.
 *
 * @throws FatalError `QUERIES_NOT_INSTALLED`
 */
export async function loadQueries(): Promise<{
  readonly proofs: typeof import("@quorate/proofs/internal");
  readonly sdk: typeof import("@quorate/sdk/internal/queries");
}> {
  try {
    const [proofs, sdk] = await Promise.all([
      import("@quorate/proofs/internal"),
      import("@quorate/sdk/internal/queries"),
    ]);
    return { proofs, sdk };
  } catch (error) {
    throw explainMissingPackage(error, "@quorate/proofs");
  }
}

/** Turns a failed import of an optional package into a clear error. Other errors pass through. */
export function explainMissingPackage(error: unknown, name: string): unknown {
  if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") return error;
  return new FatalError(
    "QUERIES_NOT_INSTALLED",
    `Zero-knowledge queries need the package ${name}, which is under the GPL and isn't in this installation. ` +
      "Install the release's full tarball.",
    { cause: error },
  );
}

/** The folder of the selected key's queries. Its files are encrypted for that key. */
export function queryFolder(context: Context): string {
  return join(context.home, "queries", context.address().toLowerCase());
}

/**
 * The secrets that encrypt the selected key's files. They're derived from the key, so that attackers get no second
 * passphrase to guess. The passphrase opens files that are encrypted with it.
 */
export async function getFileSecrets(
  context: Context,
): Promise<{ readonly key: Uint8Array; readonly passphrase: string }> {
  const account = await context.storageKey();
  return { key: account.deriveSecret("query-files"), passphrase: await context.passphrase() };
}

/**
 * Fetches a data provider's dataset, whose definition must hash to its ID.
 *
 * @param dataset - The ID. Optional if the provider has only one dataset.
 * @throws What `fetchDataset` throws.
 */
export async function loadDataset(context: Context, url: string, dataset: string | undefined): Promise<FetchedDataset> {
  const { sdk } = await loadQueries();
  const { network } = context.network();
  const domain = { chainId: network.chainId, market: requireQueryMarket(context) };
  return sdk.fetchDataset(createDomainClient({ url, signal: context.signal }), { domain, dataset });
}
