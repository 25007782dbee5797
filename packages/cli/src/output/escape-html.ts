import { visibleText } from "@quorate/core/internal";

/** Escapes text for HTML or SVG, including attribute values. */
export function escapeHtml(text: string): string {
  return visibleText(text).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
