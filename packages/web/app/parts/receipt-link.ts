// A receipt is too long for a QR code: relays carry it, sealed, and the code has the key to it.
import { FatalError, type Hex, systemClock, unixSeconds, utf8 } from "@quorate/core/internal";
import { type CallOptions, handedOver, handOver, handoverSecret, type RelayClient } from "@quorate/wire/internal";
import { toAppUrl } from "../lib/share.ts";
import { routes } from "../routes.ts";

/** A link's lifetime. It's short, because the link is meant to be scanned on the spot. */
const LIFE_S = 86_400;

type Handed = { readonly receipt?: unknown };

/**
 * Leaves a receipt with the relays for a day.
 *
 * @param key - Secret that only holders of the receipt know; the same one gives the same link.
 * @returns The link.
 * @throws What `handOver` throws.
 */
export async function makeReceiptLink(
  json: unknown,
  key: Hex,
  relays: RelayClient,
  options?: CallOptions,
): Promise<string> {
  const secret = handoverSecret(utf8(`receipt/${key}`));
  const expiry = unixSeconds(systemClock) + LIFE_S;
  await handOver(relays, secret, { json: { receipt: json } satisfies Handed, expiry }, options);
  return toAppUrl(routes.receipt(secret));
}

/**
 * Fetches the receipt of such a link.
 *
 * @throws FatalError `HANDOVER_NOT_FOUND`.
 */
export async function receiveReceipt(secret: string, relays: RelayClient, options: CallOptions): Promise<unknown> {
  for await (const json of handedOver(relays, secret, options)) {
    const { receipt } = (json ?? {}) as Handed;
    if (receipt !== undefined) return receipt;
  }
  throw new FatalError("HANDOVER_NOT_FOUND", "This link has expired, or it's for another network. Ask for a new one.");
}
