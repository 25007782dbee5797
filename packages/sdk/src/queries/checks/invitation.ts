// The asker's message: a consent request that the person completes with their own key. See "Checks" in
// docs/protocol/queries.md.
import { FatalError, utf8 } from "@quorate/core/internal";
import { type ConsentRequest, parseConsentRequest } from "@quorate/proofs/internal";
import { checkReturnAddress } from "@quorate/receipt-check/internal/links";
import { type CallOptions, handoverSecret, listHandovers, type RelayClient } from "@quorate/wire/internal";
import { type Hex, isHex } from "viem";
import * as z from "zod";
import { countSchema, hexSchema } from "../../common/schemas.ts";
import { hashInvitation } from "./sign-invitation.ts";

/** What a check's link stands for. */
export type Invitation = {
  /** The link's last segment. */
  readonly secret: string;
  /** Its `subjectKey` and `root` are zero. Its `person` is random if there's an `identity`. */
  readonly request: ConsentRequest;
  /** The asker's spelling of the ID details, from `sealIdentity`. */
  readonly papers: string;
  /** The same for the data provider's consent page, from `sealNamedIdentity`. */
  readonly identity?: string | undefined;
  /** The public key that replies are encrypted to. */
  readonly replyKey: Hex;
  readonly deadline: number;
  readonly returnUrl?: string | undefined;
  /** The asker's signature over the rest, not yet verified. */
  readonly signed?: { readonly digest: Hex; readonly signature: Hex } | undefined;
};

/** The link's secret is the invitation's hash, so nobody who has the link can substitute another one. */
export function toLinkSecret(invitation: unknown): string {
  return handoverSecret(utf8(JSON.stringify(invitation)));
}

/**
 * Fetches and validates the invitation behind a link.
 *
 * @throws FatalError `HANDOVER_NOT_FOUND`, `CONSENT_REQUEST_INVALID`, `RETURN_ADDRESS_INVALID`
 */
export async function fetchInvitation(relays: RelayClient, secret: string, options?: CallOptions): Promise<Invitation> {
  for await (const json of listHandovers(relays, secret, options)) {
    if (toLinkSecret(json) === secret) return parseInvitation(json, secret);
  }
  throw linkExpired();
}

/** Relays delete an invitation at its deadline. */
export function linkExpired(): FatalError {
  return new FatalError("HANDOVER_NOT_FOUND", "This link has expired, or it's for another network. Ask for a new one.");
}

function parseInvitation(json: unknown, secret: string): Invitation {
  const schema = z.object({
    version: z.literal(1),
    request: z.unknown(),
    papers: z.string().max(4_096),
    identity: z.string().max(4_096).optional(),
    replyKey: hexSchema(32),
    deadline: countSchema,
    returnUrl: z.string().optional(),
  });
  const { data, error } = schema.safeParse(json);
  if (data === undefined) {
    throw new FatalError("CONSENT_REQUEST_INVALID", "This link's query is malformed. Ask for a new one.", {
      cause: error,
    });
  }

  const request = parseConsentRequest(data.request);
  const returnUrl = data.returnUrl === undefined ? undefined : checkReturnAddress(data.returnUrl, request.askerName);

  const { signature, ...unsigned } = json as Record<string, unknown>;
  const signed = isHex(signature) ? { digest: hashInvitation(request, unsigned), signature } : undefined;
  return { ...data, secret, request, returnUrl, signed };
}
