// Passes the request and the consent through relays, so that the link fits in a QR code and the asker sees the consent
// arrive.
import { bigEndian, FatalError, isQuorateError } from "@quorate/core/internal";
import { type ConsentRequest, consentRequestToJson, parseConsentRequest } from "@quorate/proofs/internal";
import { type LinkParameters, linkTo } from "@quorate/receipt-check/internal/links";
import { type CallOptions, handedOver, handOver, handoverSecret, type RelayClient } from "@quorate/wire/internal";
import type { QueryRecord } from "./storage/record.ts";
import { type ConsentFile, parseConsentFile } from "./subject/handover.ts";

/** The web app that a short link opens, and the relays that hold its request. */
export type ShortLinkParameters = LinkParameters &
  CallOptions & {
    /** The web app's relays, from `createRelayClient` in `@quorate/wire`. */
    readonly relays: RelayClient;
  };

type LinkMessage = { readonly request?: unknown; readonly consent?: unknown };

/** Derived one-way from the decryption key, so it's the same after a reload. */
function deriveSecret({ k }: QueryRecord): string {
  return handoverSecret(bigEndian(k, 32));
}

/**
 * Uploads an encrypted consent request to relays, and returns its link of about 60 characters.
 *
 * @throws FatalError `HANDOVER_TOO_LONG`, `RETURN_ADDRESS_INVALID`; `RELAY_PUBLISH_FAILED`.
 */
export async function makeShortLink(
  record: QueryRecord,
  request: ConsentRequest,
  { app, back, relays, signal }: ShortLinkParameters,
): Promise<string> {
  const secret = deriveSecret(record);
  const link = linkTo(`consent/${secret}`, { app, back }, request.askerName);
  const json: LinkMessage = { request: consentRequestToJson(request) };
  await handOver(relays, secret, { json, expiry: request.questionKey.key.expiry }, { signal });
  return link;
}

/**
 * Waits for the consent that is sent through a query's short link.
 *
 * @throws The signal's reason.
 */
export async function receiveConsent(
  record: QueryRecord,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<ConsentFile> {
  const found = await findFirstMessage(relays, deriveSecret(record), { signal }, ({ consent }) =>
    consent === undefined ? undefined : parseConsentFile(consent, record.queryId),
  );
  signal?.throwIfAborted();
  if (found === undefined) throw new FatalError("HANDOVER_NOT_FOUND", "The relays stopped before a consent came.");
  return found;
}

/**
 * Fetches the consent request behind a short link.
 *
 * @param secret The link's last segment.
 * @throws FatalError `HANDOVER_NOT_FOUND` if the signal aborts before it's found.
 */
export async function receiveRequest(
  secret: string,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<ConsentRequest> {
  const found = await findFirstMessage(relays, secret, { signal }, ({ request }) =>
    request === undefined ? undefined : parseConsentRequest(request),
  );
  if (found !== undefined) return found;
  throw new FatalError("HANDOVER_NOT_FOUND", "This link has expired, or it's for another network. Ask for a new one.");
}

/**
 * Sends a consent to the creator of a short link.
 *
 * @param secret The link's last segment.
 * @throws `RELAY_PUBLISH_FAILED`.
 */
export async function sendConsent(
  secret: string,
  consent: ConsentFile,
  { relays, signal }: Pick<ShortLinkParameters, "relays" | "signal">,
): Promise<void> {
  await handOver(relays, secret, { json: { consent } satisfies LinkMessage, expiry: consent.notAfter }, { signal });
}

/** The first message on a link's topic that parses. Anyone who has the link can post junk there. */
async function findFirstMessage<T>(
  relays: RelayClient,
  secret: string,
  options: CallOptions,
  read: (handed: LinkMessage) => T | undefined,
): Promise<T | undefined> {
  for await (const json of handedOver(relays, secret, options)) {
    try {
      const found = read((json ?? {}) as LinkMessage);
      if (found !== undefined) return found;
    } catch (error) {
      if (!isQuorateError(error)) throw error;
    }
  }
  return undefined;
}
