import {
  formatLinkPart,
  isLink,
  isLinkFile,
  type LinkSource,
  parseLink,
  parseLinkFile,
} from "@quorate/sdk/internal/links";
import type { Hex } from "viem";
import { blocksFromFiles } from "../data/links.ts";
import { routes } from "../routes.ts";

/** A link that a reader pasted, or chose as a file. */
export type TakenLink = {
  readonly text: string;
  readonly hash: Hex;
  /** Its page on this site, whichever server it names. */
  readonly route: string;
};

/**
 * Takes a link or its file, whose blocks stay at hand for the link's page. Undefined for any other text.
 *
 * @throws FatalError `LINK_INVALID`
 */
export function takeLink(text: string): TakenLink | undefined {
  if (!isLink(text) && !isLinkFile(text)) return undefined;

  const source: LinkSource = isLinkFile(text) ? parseLinkFile(text) : parseLink(text);
  if (source.blocks !== undefined) blocksFromFiles.set(source.hash, source.blocks);
  return { text, hash: source.hash, route: routes.link(formatLinkPart(source)) };
}
