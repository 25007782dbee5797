import { checkOptions } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { sendCall as send } from "../sending/send-call.ts";
import type { EncodedCall, WriteOptions, WriteResult } from "../sending/types.ts";
import { WRITE_OPTIONS } from "../sending/write-action.ts";

/** Parameters of {@link sendCall}. */
export type SendCallParameters = EncodedCall & WriteOptions;

/**
 * Sends a call to your own contract the way the SDK sends any transaction: simulated first, within the client's fee
 * limit, and at most once.
 *
 * @throws The errors of any write action.
 */
export async function sendCall(client: MarketClient, parameters: SendCallParameters): Promise<WriteResult> {
  checkOptions("sendCall", parameters, { ...WRITE_OPTIONS, to: true, data: true, value: true });
  const { to, data, value, ...options } = parameters;
  return send(client, { to, data, value }, options);
}
