// The blocks behind a short link. Their first line is plain, so that a relay can tell how long to keep them.
import { concatBytes, fromUtf8, type Hex, type Request, readJson, utf8 } from "@quorate/core/internal";
import * as z from "zod";
import { requestSchema } from "./bodies.ts";

/** What a relay can read of a link's block. The rest is encrypted with the key in the link. */
export type LinkHeader =
  | { readonly kind: "announcement" }
  | {
      readonly kind: "result";
      /** SHA-256 of the announcement's block. */
      readonly announcement: Hex;
      /** The job's request, which is public on chain. */
      readonly request: Request;
      /** Where its requester records this block's SHA-256 in the result registry. */
      readonly recordKey: Hex;
    };

/** Has the format's version. */
const PREFIX = "quorate-link/1 ";
const NEWLINE = 10;

/** The most that a link's block has before its encrypted content. */
export const MAX_LINK_HEADER_BYTES = 2_048;

const hash = z.string().regex(/^0x[0-9a-f]{64}$/);
const headerSchema = z.union([
  z.strictObject({ kind: z.literal("announcement") }),
  z.strictObject({ kind: z.literal("result"), announcement: hash, request: requestSchema, recordKey: hash }),
]) as z.ZodType<LinkHeader, unknown>;

/** Puts a header before a link's encrypted content. */
export function encodeLinkBlock(header: LinkHeader, sealed: Uint8Array): Uint8Array {
  return concatBytes(utf8(`${PREFIX}${JSON.stringify(z.encode(headerSchema, header))}\n`), sealed);
}

/** Splits an untrusted block. Undefined if it doesn't belong to a link. */
export function parseLinkBlock(block: Uint8Array): (LinkHeader & { readonly sealed: Uint8Array }) | undefined {
  const end = block.subarray(0, MAX_LINK_HEADER_BYTES).indexOf(NEWLINE);
  try {
    const line = fromUtf8(block.subarray(0, Math.max(end, 0)));
    if (!line.startsWith(PREFIX)) return undefined;
    return { ...headerSchema.parse(readJson(line.slice(PREFIX.length))), sealed: block.subarray(end + 1) };
  } catch {
    return undefined;
  }
}
