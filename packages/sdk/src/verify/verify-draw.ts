import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { AnyPublicClient } from "../chain/clients/viem-clients.ts";
import { compareDraw } from "./compare/draw.ts";
import { type DrawJob, parseDrawClaim } from "./parse/draw-claim.ts";
import { parseNotBefore } from "./parse/not-before.ts";
import { readDrawLock } from "./read/read-draw.ts";
import { unlessUnread } from "./read/unless-unread.ts";
import { describeDraw, type VerifiedDraw } from "./verdict/describe-draw.ts";
import { certificateWording } from "./wording/wording.ts";

export type { VerifiedDraw };

/** Parameters of {@link verifyDraw}. */
export type VerifyDrawParameters = DrawJob & {
  /** Reads that chain. Without it, only what needs no chain is checked. */
  readonly client?: AnyPublicClient | undefined;
  /** When you saw the draw announced, in ISO 8601 or Unix seconds. Without it, a named draw has a caveat. */
  readonly notBefore?: string | number | undefined;
  /** Stops waiting for the chain. The state is then `unknown`. */
  readonly signal?: AbortSignal | undefined;
};

const OPTIONS: OptionNames<VerifyDrawParameters> = {
  program: true,
  args: true,
  listHash: true,
  requester: true,
  chainId: true,
  client: true,
  notBefore: true,
  signal: true,
};

/**
 * Checks whether anyone could have chosen a draw's seed or repeated the draw. Problems with the draw are returned,
 * never thrown.
 *
 * @throws FatalError `ACCEPTS_INVALID` for invalid parameters.
 */
export async function verifyDraw(parameters: VerifyDrawParameters): Promise<VerifiedDraw> {
  checkOptions("verifyDraw", parameters, OPTIONS, "ACCEPTS_INVALID");
  const { client, notBefore, signal } = parameters;
  parseNotBefore(notBefore ?? 0);

  const claim = parseDrawClaim(parameters);
  const reading = client && (await unlessUnread(readDrawLock(client, claim), signal));
  return describeDraw(claim, await compareDraw(claim, reading, notBefore), certificateWording);
}
