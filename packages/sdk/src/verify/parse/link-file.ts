// A link with its blocks, which outlasts the servers.
import { FatalError, fromBase64Url, MAX_BLOCK_BYTES, readJson, toBase64Url } from "@quorate/core/internal";
import * as z from "zod";
import { MAX_RESULTS } from "../../chain/result-registry.ts";
import { formatLinkPart, type Link, parseLink } from "./link.ts";
import { type LinkBlocks, type LinkSource, listBlocks } from "./link-blocks.ts";

const TYPE = "quorate-link";

const fileSchema = z.strictObject({
  type: z.literal(TYPE),
  version: z.literal(1),
  link: z.string(),
  blocks: z.array(z.base64url().max(2 * MAX_BLOCK_BYTES)).max(MAX_RESULTS + 1),
});

/** Writes a link's file. It has the key, so it shows as much as the link does. */
export function encodeLinkFile(opened: LinkBlocks & { readonly link: Link }): string {
  const file = {
    type: TYPE,
    version: 1,
    link: formatLinkPart(opened.link),
    blocks: listBlocks(opened).map(toBase64Url),
  };
  return `${JSON.stringify(file, null, 2)}\n`;
}

/** Whether a text is meant as a link's file, even if it's damaged. */
export function isLinkFile(text: string): boolean {
  return /^\s*\{\s*"type":\s*"quorate-link"/.test(text);
}

/**
 * Parses an untrusted file. `openLink` only uses the blocks whose hashes the link and the chain name.
 *
 * @throws FatalError `LINK_INVALID`
 */
export function parseLinkFile(text: string): LinkSource {
  try {
    const { link, blocks } = fileSchema.parse(readJson(text.trim()));
    return { ...parseLink(link), blocks: blocks.map(fromBase64Url) };
  } catch (cause) {
    const message =
      "This link's file is damaged, or needs a newer version of Quorate. Update, or ask for another copy.";
    throw new FatalError("LINK_INVALID", message, { cause });
  }
}
