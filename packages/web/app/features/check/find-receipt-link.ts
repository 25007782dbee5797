import { fromLinkPart, listPastedParts } from "@quorate/core/internal";
import { isHandoverSecret } from "@quorate/wire/internal";
import { routes } from "../../routes.ts";

/** The last segment of the receipt's link in a pasted text. Undefined unless it has exactly one whole link. */
export function findReceiptLink(text: string): string | undefined {
  if (text.trimStart().startsWith("{")) return undefined;

  const whole = listPastedParts(text, routes.receipt("")).map((parts) => parts.find(isWhole));
  return new Set(whole).size === 1 ? whole[0] : undefined;
}

function isWhole(part: string): boolean {
  try {
    return isHandoverSecret(part) || fromLinkPart(part) !== undefined;
  } catch {
    return false;
  }
}
