import { visibleText } from "@quorate/core";

/** Text as it can stand in HTML or SVG, also inside an attribute. */
export function escapeHtml(text: string): string {
  return visibleText(text).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
