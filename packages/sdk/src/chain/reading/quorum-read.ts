import { quorumRead as askEndpoints, type QuorumReadResult } from "@quorate/chain/internal";
import type { MarketClient } from "../clients/market-client.ts";

/**
 * Runs a read that money or a secret depends on. If the client has enough RPC endpoints, they must agree.
 *
 * @param reading Receives a client that requires agreement, or else the plain one.
 * @throws RetryableError `NODES_DISAGREE`; the errors of `reading`.
 */
export function quorumRead<T>(
  client: MarketClient,
  reading: (client: MarketClient) => Promise<T>,
): Promise<QuorumReadResult<T>> {
  const { agreement } = client;
  return askEndpoints(
    client.public,
    (reader) => reading({ ...client, public: reader }),
    agreement === undefined ? {} : { agreement },
  );
}
