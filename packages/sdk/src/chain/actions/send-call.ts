import type { MarketClient } from "../clients/market-client.ts";
import { sendCall as send } from "../sending/send-call.ts";
import type { EncodedCall, WriteOptions, WriteResult } from "../sending/types.ts";

/** Parameters of {@link sendCall}. */
export type SendCallParameters = EncodedCall & WriteOptions;

/**
 * Sends a call to your own contract the way the SDK sends any transaction: simulated first, within the client's fee
 * limit, and at most once.
 *
 * @throws The errors of any write action.
 */
export function sendCall(
  client: MarketClient,
  { to, data, value, ...options }: SendCallParameters,
): Promise<WriteResult> {
  return send(client, { to, data, value }, options);
}
