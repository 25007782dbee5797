// Step 2: what the chain says about a job. Nothing here judges it.
import { rpcTransport } from "@quorate/chain";
import { createPublicClient, type PublicClient } from "viem";
import type { AnyPublicClient } from "../../chain/clients/viem-clients.ts";
import type { Origin } from "../../chain/origins/recipe.ts";
import { limitSignal } from "../../common/limit-signal.ts";
import { type Failure, isFailure } from "../findings.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import { type DrawReading, readDrawLock } from "./read-draw.ts";
import type { OriginReading } from "./read-origins.ts";
import { readSettlement, type SettlementReading } from "./read-settlement.ts";
import { unlessUnread } from "./unless-unread.ts";

/** How a check reaches the chain. */
export type ChainOptions = {
  /**
   * JSON-RPC endpoints for its chain, in order of preference. If there are several, two must agree. Without any, the
   * chain isn't checked.
   */
  readonly rpc?: readonly string[] | undefined;
  /** Use instead of `rpc` to read the chain. */
  readonly client?: AnyPublicClient | undefined;
  /**
   * More endpoints for fetching the data again, asked before `rpc` or `client`: archive endpoints, or those of another
   * chain. A function returns the ones for a chain ID.
   */
  readonly originRpc?: readonly string[] | ((chainId: number) => readonly string[]) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** The chain's answers. Those after the settlement are only read for a job that has the certificate's result. */
export type ChainReading = {
  readonly settlement: SettlementReading | Failure;
  readonly draw?: DrawReading | Failure | undefined;
  /** One for each origin. */
  readonly origins?: readonly OriginReading[] | undefined;
};

/** Covers all chain reads of one check, except those of origins. */
export const READ_TIMEOUT_MS = 45_000;

/**
 * Reads a job's settlement, its draw's lock, and its data's origins.
 *
 * @returns Undefined if the reader asks no chain.
 * @throws Only the signal's reason.
 */
export async function readChain(
  job: ParsedJob,
  origins: readonly Origin[],
  options: ChainOptions,
): Promise<ChainReading | undefined> {
  const signal = limitSignal(options.signal, READ_TIMEOUT_MS);
  const client = getClient(options, signal);
  if (client === undefined) return undefined;

  const settlement = await unlessUnread(readSettlement(client, job), signal);
  options.signal?.throwIfAborted();
  if (isFailure(settlement) || settlement.state !== "settled") return { settlement };

  const draw = job.draw && (await unlessUnread(readDrawLock(client, job.draw), signal));
  options.signal?.throwIfAborted();
  if (origins.length === 0 || isFailure(draw)) return { settlement, draw };

  // Most jobs have no origin, so pages load this on demand.
  const { readOrigins } = await import("./read-origins.ts");
  const connect = (limit: AbortSignal): PublicClient => getClient(options, limit) as PublicClient;
  return { settlement, draw, origins: await readOrigins(job, origins, connect, options) };
}

/** The reader's client, or one for their endpoints. Undefined if they name neither. */
export function getClient({ client, rpc = [] }: ChainOptions, signal: AbortSignal): PublicClient | undefined {
  if (client !== undefined || rpc.length === 0) return client;
  return createPublicClient({ transport: rpcTransport(rpc, { getSignal: () => signal }) }) as PublicClient;
}
