import { jobOrdersAbi } from "@quorate/abi";
import { isQuorateError, RetryableError } from "@quorate/core";
import { type Address, decodeEventLog, encodeEventTopics, type Hex, hexToBytes } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { read } from "../chain/reading/read.ts";
import { findLogFromTime } from "./find-log-from-time.ts";
import { getProgramId, type OrderProgram, type ProgramFile, parseProgramFiles } from "./program.ts";

const EVENT = { abi: jobOrdersAbi, eventName: "ProgramPublished" } as const;

/** Parameters of {@link fetchOrderProgram}. */
export type FetchOrderProgramParameters = {
  /** Address of the `JobOrders` contract. */
  readonly jobOrders: Address;
  /** The ID that orders name. */
  readonly programId: Hex;
  /** Stops the search. */
  readonly signal?: AbortSignal | undefined;
};

/**
 * Reads a published program from the chain, and verifies it against its ID. Its shared files are missing.
 *
 * @throws RetryableError `ORDER_PROGRAM_UNAVAILABLE`, `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError
 *   `ORDER_PROGRAM_INVALID`.
 */
export async function fetchOrderProgram(
  client: MarketClient,
  { jobOrders, programId, signal }: FetchOrderProgramParameters,
): Promise<OrderProgram> {
  const publishedAt = await read(
    client.public.readContract({
      address: jobOrders,
      abi: jobOrdersAbi,
      functionName: "publishedAt",
      args: [programId],
    }),
  );
  if (publishedAt === 0) throw unavailable(`Program ${programId} isn't published on this network.`);

  const day = new Date(publishedAt * 1_000).toISOString().slice(0, 10);
  const missing =
    `Program ${programId} was published on ${day}, but the RPC endpoint has pruned that event, or lacks it. ` +
    "Use an endpoint that keeps all logs, or have it published again.";
  const topics = encodeEventTopics({ ...EVENT, args: { programId } }) as [Hex, Hex];
  const parse = ({ data }: { readonly data: Hex }): OrderProgram | undefined => {
    const files = decodeFiles(topics, data);
    return getProgramId(files) === programId.toLowerCase() ? parseProgramFiles(files) : undefined;
  };

  try {
    const program = await findLogFromTime(client, { contract: jobOrders, topics, time: publishedAt, parse, signal });
    if (program !== undefined) return program;
  } catch (error) {
    throw isQuorateError(error, "SEARCH_INCOMPLETE") ? unavailable(missing, error) : error;
  }
  throw unavailable(missing);
}

/** Returns no files if the endpoint sent something else. */
function decodeFiles(topics: [Hex, Hex], data: Hex): readonly ProgramFile[] {
  try {
    const { files } = decodeEventLog({ ...EVENT, topics, data }).args;
    return files.map(({ name, content }) => ({ name, content: hexToBytes(content) }));
  } catch {
    return [];
  }
}

function unavailable(problem: string, cause?: unknown): RetryableError {
  const remedy = "Anyone who has its source can publish it: quorate order publish PROGRAM";
  return new RetryableError("ORDER_PROGRAM_UNAVAILABLE", `${problem} ${remedy}`, { cause });
}
