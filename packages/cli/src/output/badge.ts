import type { CheckedCertificate } from "@quorate/sdk";
import type { Settlement } from "@quorate/sdk/internal/certificates";
import { escapeHtml } from "./escape-html.ts";

/** Average character width in SVG units. The text is stretched to fit. */
const CHARACTER_WIDTH = 6;

const [GREEN, AMBER] = ["#1c6b3c", "#8a5a00"];

/**
 * Renders an SVG badge for an accepted certificate. It lists the verdict's caveats, and is green only if there are
 * none.
 */
export function badge(
  { sentence, caveats }: Pick<CheckedCertificate, "sentence" | "caveats">,
  { agreeing, seats }: Pick<Settlement, "agreeing" | "seats">,
): string {
  const left = "quorate";
  const right = [`accepted by ${agreeing} of ${seats}`, ...caveats.map(({ label }) => label)].join(", ");
  const widths = [left, right].map((text) => Math.round(text.length * CHARACTER_WIDTH) + 12) as [number, number];
  const width = widths[0] + widths[1];
  const text = (words: string, x: number, space: number): string =>
    `<text x="${x + 6}" y="14" textLength="${space - 12}">${escapeHtml(words)}</text>`;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="20" role="img" aria-label="${left}: ${escapeHtml(right)}">
<title>${escapeHtml(sentence)}</title>
<rect width="${width}" height="20" rx="4" fill="${caveats.length === 0 ? GREEN : AMBER}"/><path d="M4 0h${widths[0] - 4}v20H4a4 4 0 0 1-4-4V4a4 4 0 0 1 4-4z" fill="#3c4448"/>
<g fill="#fff" font-family="Verdana, DejaVu Sans, sans-serif" font-size="11">${text(left, 0, widths[0])}${text(right, widths[0], widths[1])}</g>
</svg>
`;
}
