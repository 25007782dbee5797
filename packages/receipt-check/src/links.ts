// A site links people to a hosted web app, which sends them back to the site. The data travels in the URL fragment,
// which no server sees.
import { checkOptions, FatalError, fromLinkPart, type Hex, isQuorateError, toLinkPart } from "@quorate/core/internal";
import * as z from "zod/mini";
import { checkChallengeDestination } from "./challenge.ts";
import type { ExpectedStatement } from "./internal/accepts.ts";
import { parseWith } from "./internal/json.ts";
import { checkReturnAddress, MAX_ADDRESS_LENGTH } from "./return-address.ts";
import { parseStatement } from "./statement.ts";

export { checkReturnAddress } from "./return-address.ts";

const RECEIPT = "#quorate-receipt=";

/** Where a link leads, and where it leads back to. */
export type LinkParameters = {
  /** The web app's URL, such as `https://app.example/`. */
  readonly app: string;
  /** The URL of your page to return to: HTTPS, or HTTP on localhost, without a fragment. */
  readonly back?: string | undefined;
};

/**
 * Builds a link to a page of the web app, with a return address.
 *
 * @param page The route with its payload, such as `consent/…`.
 * @param askerName The asker's self-declared name, if any.
 * @throws FatalError `RETURN_ADDRESS_INVALID`.
 */
export function linkTo(page: string, { app, back }: LinkParameters, askerName?: string | undefined): string {
  const query = back === undefined ? "" : `?${new URLSearchParams({ back: checkReturnAddress(back, askerName) })}`;
  const fragment = `#/${page}${query}`;
  const link = URL.canParse(fragment, app) ? new URL(fragment, app) : undefined;
  if (link !== undefined && /^https?:$/.test(link.protocol)) return link.href;
  throw new FatalError(
    "RETURN_ADDRESS_INVALID",
    "`app` isn't the web app's address. That starts with https:// or http://.",
  );
}

/** A site's request that a person get a receipt about themselves. */
export type ReceiptRequest = {
  /** The required statement, for any date. */
  readonly statement: ExpectedStatement;
  /**
   * From `drawChallenge` with your domain and the same `back`: the person's wallet signs it, so that nobody can show
   * someone else's receipt.
   */
  readonly challenge?: string | undefined;
};

const receiptRequestSchema = z.strictObject({
  statement: z.looseObject({ kind: z.string() }),
  challenge: z.optional(z.string().check(z.minLength(1), z.maxLength(400 + MAX_ADDRESS_LENGTH))),
});

/**
 * Builds the link that lets a person get a receipt about themselves and bring it to your page, where
 * {@link returnedReceipt} reads it.
 *
 * @throws FatalError `RETURN_ADDRESS_INVALID`, `WISH_INVALID`.
 */
export function receiptLink(request: ReceiptRequest, parameters: LinkParameters & { readonly back: string }): string {
  checkOptions("receiptLink", parameters, { app: true, back: true });
  const { app, back } = parameters;
  const { statement, challenge } = parseReceiptRequest(request, checkReturnAddress(back));
  return linkTo(`prove/${toLinkPart({ statement, ...(challenge === undefined ? {} : { challenge }) })}`, {
    app,
    back,
  });
}

/**
 * Parses a site's receipt request from untrusted JSON.
 *
 * @param back The return address. The challenge must name it, or another site could forward the signature.
 * @throws FatalError `WISH_INVALID` naming the field.
 */
export function parseReceiptRequest(json: unknown, back: string): ReceiptRequest {
  const what = "The link doesn't say which receipt is wanted";
  const { statement, challenge } = parseWith(receiptRequestSchema, json, "WISH_INVALID", what);
  if (challenge !== undefined) checkChallengeDestination(challenge, back);
  try {
    const { asOf: _, ...expected } = parseStatement({ ...statement, asOf: 0 });
    return { statement: expected as ExpectedStatement, challenge };
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw new FatalError("WISH_INVALID", `${what}: statement: ${cause.message}`, { cause });
  }
}

/** A receipt that a person came back with; plain JSON, ready to be posted to your server. */
export type ReturnedReceipt = {
  /** Unverified. Pass it to `checkReceipt`. */
  readonly receipt: unknown;
  /** The signature of the challenge, if there was one. */
  readonly signature?: Hex | undefined;
};

const returnedReceiptSchema = z.strictObject({
  receipt: z.looseObject({}),
  signature: z.optional(z.string().check(z.regex(/^0x(?:[0-9a-f]{2})+$/i))),
});

/**
 * Reads the receipt that a person came back with. Undefined if there is none.
 *
 * @param address Your page's URL with its fragment: `location.href`.
 * @throws FatalError `RETURNED_RECEIPT_INVALID`.
 */
export function returnedReceipt(address: string): ReturnedReceipt | undefined {
  const json = returned(address, RECEIPT);
  if (json === undefined) return undefined;
  const parsed = returnedReceiptSchema.safeParse(json.value);
  if (parsed.success) return parsed.data as ReturnedReceipt;
  throw new FatalError("RETURNED_RECEIPT_INVALID", "The address doesn't contain a readable receipt. Ask for it again.");
}

/**
 * Builds the return URL that {@link returnedReceipt} reads.
 *
 * @param back From {@link checkReturnAddress}.
 */
export function returnWithReceipt(back: string, { receipt, signature }: ReturnedReceipt): string {
  return `${back}${RECEIPT}${toLinkPart({ receipt, ...(signature === undefined ? {} : { signature }) })}`;
}

/**
 * Reads a payload from a URL's fragment.
 *
 * @param mark The fragment's expected prefix.
 * @returns Undefined without the prefix. `value` is undefined if the payload is unreadable.
 */
export function returned(address: string, mark: string): { readonly value: unknown } | undefined {
  // On a server, this may be any client input.
  if (typeof address !== "string") return undefined;
  const at = address.indexOf("#");
  if (at === -1 || !address.startsWith(mark, at)) return undefined;
  try {
    return { value: fromLinkPart(address.slice(at + mark.length)) };
  } catch {
    return { value: undefined };
  }
}
