import { FatalError, fromLinkPart, readJson } from "@quorate/core/internal";
import { saveText } from "./save.ts";

export { toDenseLinkPart, toLinkPart } from "@quorate/core/internal";

/** Longest text that is read from a paste, a file or an address, characters. */
const LONGEST = 1_000_000;

/**
 * Reads what somebody handed over: JSON as text, a link of this app, or the part of such a link that holds the JSON.
 *
 * @param what - Names it in the error, such as `a receipt`.
 * @param longest - Maximum length. Defaults to a million characters.
 * @throws FatalError `SHARED_TEXT_INVALID`.
 */
export function readShared(text: string, what: string, longest: number = LONGEST): unknown {
  const trimmed = text.trim();
  const unreadable = (cause?: unknown): FatalError =>
    new FatalError("SHARED_TEXT_INVALID", `This isn't ${what}. Copy the whole text or link, and paste it again.`, {
      cause,
    });
  if (trimmed === "" || trimmed.length > longest) throw unreadable();
  try {
    if (trimmed.startsWith("{")) return readJson(trimmed);
    // A link may say where it leads back to.
    const [link = ""] = trimmed.split("?back=");
    return fromLinkPart(link.slice(link.lastIndexOf("/") + 1));
  } catch (cause) {
    throw unreadable(cause);
  }
}

/**
 * The absolute URL of one of the app's pages.
 *
 * @param fragment - Such as `#/check/…`.
 */
export function toAppUrl(fragment: string): string {
  return new URL(fragment, document.baseURI).href;
}

/** Downloads JSON as a file. */
export function downloadJson(name: string, json: unknown): void {
  saveText(name, `${JSON.stringify(json, null, 2)}\n`);
}
