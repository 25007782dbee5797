// A site sends people to a hosted web app by a link, and gets them back at its own address. What they carry stands in
// the fragment, which no server sees.
import { FatalError, fromLinkPart, type Hex, isQuorateError, toLinkPart } from "@quorate/core";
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
  /** Address of the web app, as `https://app.example/`. */
  readonly app: string;
  /** Address of your page that the person returns to: https, or http on this machine, without a fragment. */
  readonly back?: string | undefined;
};

/**
 * The address of a page of the web app, with where it leads back to.
 *
 * @param page With what it is about, as `consent/…`.
 * @param parameters Web app and return address.
 * @param askerName What the asker calls itself, if it does.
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

/** What a site wants to be shown: a receipt that a person gets about themselves. */
export type ReceiptRequest = {
  /** What it has to say, on any day. */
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
 * The link by which a person asks about themselves, and brings the receipt to your page, where {@link returnedReceipt}
 * reads it.
 *
 * @param request What you want to be shown.
 * @param parameters Web app and return address.
 * @throws FatalError `RETURN_ADDRESS_INVALID`, `WISH_INVALID`.
 */
export function receiptLink(
  request: ReceiptRequest,
  { app, back }: LinkParameters & { readonly back: string },
): string {
  const { statement, challenge } = parseReceiptRequest(request, checkReturnAddress(back));
  return linkTo(`prove/${toLinkPart({ statement, ...(challenge === undefined ? {} : { challenge }) })}`, {
    app,
    back,
  });
}

/**
 * Reads what a site wants to be shown.
 *
 * @param json Parsed JSON from anywhere.
 * @param back Where the person returns to. The challenge has to name that address: others could pass the signature on.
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
  /** For `checkReceipt`: nobody has checked it yet. */
  readonly receipt: unknown;
  /** Over the challenge, if there was one. */
  readonly signature?: Hex | undefined;
};

const returnedReceiptSchema = z.strictObject({
  receipt: z.looseObject({}),
  signature: z.optional(z.string().check(z.regex(/^0x(?:[0-9a-f]{2})+$/i))),
});

/**
 * The receipt that a person came back with.
 *
 * @param address Of your page, with its fragment: `location.href`.
 * @returns Undefined when the person brings none.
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
 * Where a person returns to with a receipt: the other end of {@link returnedReceipt}.
 *
 * @param back From {@link checkReturnAddress}.
 * @param returning The receipt as JSON, and the signature over the challenge.
 */
export function returnWithReceipt(back: string, { receipt, signature }: ReturnedReceipt): string {
  return `${back}${RECEIPT}${toLinkPart({ receipt, ...(signature === undefined ? {} : { signature }) })}`;
}

/**
 * What somebody brought back in the fragment of an address.
 *
 * @param address With its fragment.
 * @param mark That it begins with.
 * @returns Undefined when there is no such mark; a value that is undefined when nobody can read it.
 */
export function returned(address: string, mark: string): { readonly value: unknown } | undefined {
  // A server may be sent anything in its place.
  if (typeof address !== "string") return undefined;
  const at = address.indexOf("#");
  if (at === -1 || !address.startsWith(mark, at)) return undefined;
  try {
    return { value: fromLinkPart(address.slice(at + mark.length)) };
  } catch {
    return { value: undefined };
  }
}

/** @deprecated Use {@link ReceiptRequest}. */
export type ReceiptWish = ReceiptRequest;

/** @deprecated Use {@link parseReceiptRequest}. */
export const parseReceiptWish: typeof parseReceiptRequest = parseReceiptRequest;
