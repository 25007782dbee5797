import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { FatalError, type Hex } from "@quorate/core";
import type { KnownVerifiers } from "@quorate/proofs";
import { fileQueryStore } from "@quorate/sdk/node";
import type { FetchedDataset, QueryClient } from "@quorate/sdk/queries";
import { createDomainClient } from "@quorate/wire";
import { keccak256 } from "viem";
import { findDirectory } from "../directory/store.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { matchId } from "../input/ids.ts";
import { isLocal, type Network } from "../state/config.ts";

/**
 * Loads the zero-knowledge query packages, which are GPL-licensed and installed separately.
 *
 * @throws FatalError `QUERIES_NOT_INSTALLED`
 */
export async function loadQueries(): Promise<{
  readonly proofs: typeof import("@quorate/proofs");
  readonly sdk: typeof import("@quorate/sdk/queries");
}> {
  try {
    const [proofs, sdk] = await Promise.all([import("@quorate/proofs"), import("@quorate/sdk/queries")]);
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
    `Zero-knowledge queries need the package ${name}, which is under the GPL and installed separately: ` +
      `npm install ${name}.`,
    { cause: error },
  );
}

/** Code hashes of the accepted verifiers: the network's, plus the development ones on a local chain. */
export async function getAcceptedVerifiers(network: Pick<Network, "chainId" | "verifiers">): Promise<KnownVerifiers> {
  const given = network.verifiers ?? {};
  const development: Record<string, readonly Hex[]> = {};
  if (isLocal(network)) {
    const artifacts = await import("@quorate/abi/artifacts");
    development["sealed-answer"] = [keccak256(artifacts.sealedAnswerVerifierArtifact.deployedBytecode)];
    development.scorecard = [keccak256(artifacts.scorecardVerifierArtifact.deployedBytecode)];
  }
  const of = (circuit: string): readonly Hex[] => [...(development[circuit] ?? []), ...(given[circuit] ?? [])];
  return { "sealed-answer": of("sealed-answer"), scorecard: of("scorecard") };
}

/** The folder of the selected key's queries. Its files are encrypted for that key. */
export function queryFolder(context: Context): string {
  return join(context.home, "queries", context.address().toLowerCase());
}

/**
 * The secrets that encrypt the selected key's files. They're derived from the key, so that attackers get no second
 * passphrase to guess. The passphrase opens files from earlier versions.
 */
export async function getFileSecrets(
  context: Context,
): Promise<{ readonly key: Uint8Array; readonly passphrase: string }> {
  const account = await context.storageKey();
  return { key: account.deriveSecret("query-files"), passphrase: await context.passphrase() };
}

/** In a joined market, new queries take only the current verifiers. Receipts are checked against all of them. */
export function getAskingNetwork(context: Pick<Context, "home" | "network">): Network {
  const { network } = context.network();
  if (findDirectory(context) === undefined) return network;

  const current = Object.entries(network.verifiers ?? {}).map(([circuit, hashes]) => [circuit, hashes.slice(-1)]);
  return { ...network, verifiers: Object.fromEntries(current) };
}

/** Creates the query client for the selected key. */
export async function getQueryClient(context: Context, options: { readonly signs: boolean }): Promise<QueryClient> {
  return {
    client: options.signs ? await context.querySigner() : await context.queryReader(),
    network: getAskingNetwork(context),
    queryStore: fileQueryStore({ directory: queryFolder(context), ...(await getFileSecrets(context)) }),
    sending: context.sending,
    logger: context.logger,
  };
}

/**
 * Resolves a full query ID or a prefix among the selected key's queries.
 *
 * @throws FatalError `USAGE_QUERY`, `QUERY_UNKNOWN`, `QUERY_AMBIGUOUS`
 */
export function findQueryId(context: Context, text: string): Hex {
  const match = matchId(listQueryIds(queryFolder(context)), text);
  switch (match.kind) {
    case "found":
      return match.id;
    case "malformed":
      throw new FatalError(
        "USAGE_QUERY",
        `"${text}" isn't a query ID. Write 0x and 64 hex digits, or at least the first 4 digits of one.`,
      );
    case "unknown":
      throw new FatalError(
        "QUERY_UNKNOWN",
        `None of this key's queries begins with ${match.prefix}. See your queries with quorate query status.`,
      );
    case "ambiguous":
      throw new FatalError(
        "QUERY_AMBIGUOUS",
        `${match.ids.length} queries begin with ${match.prefix}: ${match.ids.join(", ")}. Type more digits.`,
      );
    default:
      return match satisfies never;
  }
}

function listQueryIds(folder: string): Hex[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder).flatMap((name) => (/^0x[0-9a-f]{64}\.json$/.test(name) ? [name.slice(0, 66) as Hex] : []));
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
