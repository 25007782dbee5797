import { isQuorateError, type QuorateError } from "@quorate/core";
import { BaseError, type Chain, type Client, createPublicClient, type PublicClient, type Transport } from "viem";
import { quorumTransport, type RpcQuorumOptions } from "./quorum-transport.ts";

/** A value read from the chain. `sure` is false if it rests on a single RPC endpoint. */
export type QuorumReadResult<T> = {
  readonly value: T;
  readonly sure: boolean;
};

/**
 * Reads chain state that money or a secret depends on. viem's `fallback` transport trusts the first RPC endpoint that
 * responds, whereas this requires a quorum of them. If too few are configured or reachable, it reads from one and sets
 * `sure` to false.
 *
 * @param read Receives a quorum client, or the given client if no quorum is possible.
 * @param options `agreement` defaults to 2. With 1, a single endpoint is trusted.
 * @throws `NODES_DISAGREE`, possibly wrapped in a viem error, if endpoints contradict each other; whatever `read`
 *   throws.
 */
export function quorumRead<T>(
  client: PublicClient,
  read: (client: PublicClient) => Promise<T>,
  options?: RpcQuorumOptions,
): Promise<QuorumReadResult<T>> {
  return quorumReadWith(client, createPublicClient as (parameters: ReaderParameters) => PublicClient, read, options);
}

/** The parameters for creating a quorum client. */
export type ReaderParameters = {
  readonly chain?: Chain | undefined;
  readonly transport: Transport;
  readonly ccipRead?: Client["ccipRead"];
};

/**
 * Like {@link quorumRead}, but with a custom client factory, so that a web page can bundle only the actions it needs.
 *
 * @throws The same errors as `quorumRead`.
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

/** Finds the Quorate error among an error's causes. viem wraps the errors that our transports throw. */
export function findQuorateError(error: unknown): QuorateError | undefined {
  const found = error instanceof BaseError ? error.walk((cause) => isQuorateError(cause)) : error;
  return isQuorateError(found) ? found : undefined;
}

const readers = new WeakMap<Client, Map<number, Client>>();

/** Creates a quorum client from the endpoints of a `fallback` transport. Undefined if there are too few. */
function createQuorumClient<C extends Client>(
  client: C,
  createClient: (parameters: ReaderParameters) => C,
  agreement: number,
): C | undefined {
  const known = readers.get(client)?.get(agreement);
  if (known !== undefined) return known as C;
  type Node = ReturnType<Transport>;
  const { transports = [] } = (client.transport ?? {}) as { readonly transports?: readonly Node[] };
  // A repeated URL counts once.
  const nodes = new Map(transports.map((node) => [(node.value?.url as string | undefined) ?? node, node]));
  if (nodes.size < agreement) return undefined;
  const transport = quorumTransport(
    [...nodes.values()].map((node) => () => node),
    { agreement },
  );
  const reader = createClient({ chain: client.chain, transport, ccipRead: client.ccipRead });
  readers.set(client, (readers.get(client) ?? new Map()).set(agreement, reader));
  return reader;
}
