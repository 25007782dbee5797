import { isQuorateError, type QuorateError } from "@quorate/core";
import { BaseError, type Chain, type Client, createPublicClient, type PublicClient, type Transport } from "viem";
import { quorumTransport, type RpcQuorumOptions } from "./agreeing.ts";

/** What was read, and whether it is more than the word of one node. */
export type QuorumReadResult<T> = {
  readonly value: T;
  readonly sure: boolean;
};

/**
 * Reads something that money or a secret hangs on. A client whose transport is a `fallback` over several nodes believes
 * the first that answers; here enough of them have to say the same. Where there are too few, or the others are down,
 * the reading is that of one node and says so.
 *
 * @param client - any client of viem that reads
 * @param read - gets a client whose answers are agreed on, or else the given one
 * @param options - nodes that must say the same, 2 unless given; with 1 the node is trusted
 * @throws `NODES_DISAGREE` when nodes contradict each other, alone or inside an error of viem; what the question throws
 */
export function quorumRead<T>(
  client: PublicClient,
  read: (client: PublicClient) => Promise<T>,
  options?: RpcQuorumOptions,
): Promise<QuorumReadResult<T>> {
  return quorumReadWith(client, createPublicClient as (parameters: ReaderParameters) => PublicClient, read, options);
}

/** What a client is made from. */
export type ReaderParameters = { readonly chain?: Chain | undefined; readonly transport: Transport };

/**
 * {@link quorumRead} for another kind of client: a page that needs a few actions bundles `createClient` alone.
 *
 * @param client - any client of viem that reads
 * @param createClient - makes one like it
 * @param read - gets a client whose answers are agreed on, or else the given one
 * @param options - nodes that must say the same, 2 unless given; with 1 the node is trusted
 * @throws as `askNodes`
 */
export async function quorumReadWith<C extends Client, T>(
  client: C,
  createClient: (parameters: ReaderParameters) => C,
  read: (client: C) => Promise<T>,
  { agreement = 2 }: RpcQuorumOptions = {},
): Promise<QuorumReadResult<T>> {
  const agreed = agreement > 1 ? createQuorumClient(client, createClient, agreement) : undefined;
  if (agreed !== undefined) {
    try {
      return { value: await read(agreed), sure: true };
    } catch (error) {
      if (findQuorateError(error)?.code !== "NODES_SILENT") throw error;
    }
  }
  return { value: await read(client), sure: agreement <= 1 };
}

/**
 * The error of this project inside one of viem: a transport of ours says why it gave no answer, and viem wraps it.
 *
 * @param error - whatever was thrown
 */
export function findQuorateError(error: unknown): QuorateError | undefined {
  const found = error instanceof BaseError ? error.walk((cause) => isQuorateError(cause)) : error;
  return isQuorateError(found) ? found : undefined;
}

const readers = new WeakMap<Client, Map<number, Client>>();

/** A client that believes what the nodes behind a `fallback` say alike; undefined when there are too few. */
function createQuorumClient<C extends Client>(
  client: C,
  createClient: (parameters: ReaderParameters) => C,
  agreement: number,
): C | undefined {
  const known = readers.get(client)?.get(agreement);
  if (known !== undefined) return known as C;
  type Node = ReturnType<Transport>;
  const { transports = [] } = (client.transport ?? {}) as { readonly transports?: readonly Node[] };
  // The same URL twice is one voice.
  const nodes = new Map(transports.map((node) => [(node.value?.url as string | undefined) ?? node, node]));
  if (nodes.size < agreement) return undefined;
  const transport = quorumTransport(
    [...nodes.values()].map((node) => () => node),
    { agreement },
  );
  const reader = createClient({ chain: client.chain, transport });
  readers.set(client, (readers.get(client) ?? new Map()).set(agreement, reader));
  return reader;
}

/** @deprecated Use {@link quorumRead}. */
export const askNodes: typeof quorumRead = quorumRead;

/** @deprecated Use {@link quorumReadWith}. */
export const askNodesOf: typeof quorumReadWith = quorumReadWith;

/** @deprecated Use {@link QuorumReadResult}. */
export type SureReading<T> = QuorumReadResult<T>;

/** @deprecated Use {@link findQuorateError}. */
export const quorateErrorIn: typeof findQuorateError = findQuorateError;
