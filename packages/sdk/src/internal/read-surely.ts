import { askNodes, type SureReading } from "@quorate/chain";
import type { MarketClient } from "../client.ts";

/**
 * Reads something that money or a secret hangs on: from nodes that say the same, where the client has enough of them.
 *
 * @param client Market client.
 * @param reading Gets a client whose reads are agreed on, or else the given one.
 * @throws RetryableError `NODES_DISAGREE` when nodes contradict each other; what the reading throws
 */
export function readSurely<T>(
  client: MarketClient,
  reading: (client: MarketClient) => Promise<T>,
): Promise<SureReading<T>> {
  const { agreement } = client;
  return askNodes(
    client.public,
    (reader) => reading({ ...client, public: reader }),
    agreement === undefined ? {} : { agreement },
  );
}
