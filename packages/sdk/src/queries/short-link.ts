// Request and consent by way of relays, so that a link fits into a QR code and the asker sees the consent arrive.
import { bigEndian, FatalError, isQuorateError } from "@quorate/core";
import { type ConsentRequest, consentRequestToJson, parseConsentRequest } from "@quorate/proofs";
import { type LinkParameters, linkTo } from "@quorate/receipt-check/links";
import { type CallOptions, handedOver, handOver, handoverSecret, type RelayClient } from "@quorate/wire";
import { type ConsentFile, parseConsentFile } from "./handover.ts";
import type { QueryRecord } from "./record.ts";

/** Where a short link leads, and which relays carry what it stands for. */
export type ShortLinkParameters = LinkParameters &
  CallOptions & {
    /** Those of the web app, from `createRelayClient` of `@quorate/wire`. */
    readonly relays: RelayClient;
  };

type Handed = { readonly request?: unknown; readonly consent?: unknown };

/** The same after a reload: it follows from the answer key, and doesn't tell it. */
function secretOf({ k }: QueryRecord): string {
  return handoverSecret(bigEndian(k, 32));
}

/**
 * Leaves a request on relays, sealed.
 *
 * @param record Of the query.
 * @param request For the subject.
 * @param parameters Web app, relays.
 * @returns The link, of about 60 characters.
 * @throws FatalError `HANDOVER_TOO_LONG`, `RETURN_ADDRESS_INVALID`; `RELAY_PUBLISH_FAILED`.
 */
export async function makeShortLink(
  record: QueryRecord,
  request: ConsentRequest,
  { app, back, relays, signal }: ShortLinkParameters,
): Promise<string> {
  const secret = secretOf(record);
  const link = linkTo(`consent/${secret}`, { app, back }, request.askerName);
  const json: Handed = { request: consentRequestToJson(request) };
  await handOver(relays, secret, { json, expiry: request.questionKey.key.expiry }, { signal });
  return link;
}

/**
 * Waits for the consent to a question whose short link was handed out.
 *
 * @param record Of the query.
 * @param parameters Relays, and a signal that ends the waiting.
 * @throws The signal's reason.
 */
export async function receiveConsent(
  record: QueryRecord,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<ConsentFile> {
  const found = await firstOf(relays, secretOf(record), { signal }, ({ consent }) =>
    consent === undefined ? undefined : parseConsentFile(consent, record.queryId),
  );
  signal?.throwIfAborted();
  if (found === undefined) throw new FatalError("HANDOVER_NOT_FOUND", "The relays stopped before a consent came.");
  return found;
}

/**
 * Reads the request that a short link stands for.
 *
 * @param secret Last part of the link.
 * @param parameters Relays, and a signal that ends the waiting.
 * @throws FatalError `HANDOVER_NOT_FOUND` when the signal ended it first.
 */
export async function receiveRequest(
  secret: string,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<ConsentRequest> {
  const found = await firstOf(relays, secret, { signal }, ({ request }) =>
    request === undefined ? undefined : parseConsentRequest(request),
  );
  if (found !== undefined) return found;
  throw new FatalError("HANDOVER_NOT_FOUND", "This link has expired, or it's for another network. Ask for a new one.");
}

/**
 * Sends a consent to whoever made the short link.
 *
 * @param secret Last part of the link.
 * @param consent Sealed to the provider.
 * @param parameters Relays.
 * @throws `RELAY_PUBLISH_FAILED`.
 */
export async function sendConsent(
  secret: string,
  consent: ConsentFile,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<void> {
  await handOver(relays, secret, { json: { consent } satisfies Handed, expiry: consent.notAfter }, { signal });
}

/** The first thing of a link that reads as what is wanted. Whoever has the link may leave nonsense there. */
async function firstOf<T>(
  relays: RelayClient,
  secret: string,
  options: CallOptions,
  read: (handed: Handed) => T | undefined,
): Promise<T | undefined> {
  for await (const json of handedOver(relays, secret, options)) {
    try {
      const found = read((json ?? {}) as Handed);
      if (found !== undefined) return found;
    } catch (error) {
      if (!isQuorateError(error)) throw error;
    }
  }
  return undefined;
}
