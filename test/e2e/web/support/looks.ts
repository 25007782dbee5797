import { join } from "node:path";
import { expect, type Page } from "@playwright/test";
import axe from "axe-core";

/** Window sizes. */
export const sizes = {
  phone: { width: 390, height: 844 },
  desktop: { width: 1280, height: 900 },
} as const;

/** Impacts that no page may have. */
const IMPACTS: readonly unknown[] = ["serious", "critical"];

declare global {
  interface Window {
    /** In pages that were held against the rules. */
    readonly axe?: typeof axe;
  }
}

/**
 * Holds a page against the rules of accessibility.
 *
 * @param page that is open
 * @param name for the message
 */
export async function assertAccessible(page: Page, name: string): Promise<void> {
  // The library takes longer to read than a page to be looked at: once is enough.
  if (await page.evaluate(() => window.axe === undefined)) await page.evaluate(axe.source);
  const violations = await page.evaluate(async () => {
    if (window.axe === undefined) throw new Error("The rules of accessibility are not in the page.");
    // The slowest rule is of moderate impact, so nobody would read what it finds.
    const rules = { region: { enabled: false } };
    return (await window.axe.run({ rules, resultTypes: ["violations"], selectors: false })).violations;
  });
  const bad = violations
    .filter(({ impact }) => IMPACTS.includes(impact))
    .map(({ id, impact, nodes }) => `${impact} ${id}: ${nodes.map(({ html }) => html.slice(0, 160)).join(" | ")}`);
  expect(bad, `${name} breaks rules of accessibility`).toStrictEqual([]);
}

/**
 * Checks that nobody has to scroll a page sideways.
 *
 * @param page that is open
 * @param name for the message
 */
export async function assertFits(page: Page, name: string): Promise<void> {
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  expect(overflow, `pixels by which ${name} is wider than its window`).toBeLessThanOrEqual(0);
}

/** Terms of the protocol, which stand in details alone. */
const TERMS = /\b(panel|escrow|quorum|fuel|shadow|quarantine|opening)s?\b/gi;

/**
 * Holds the words of a page against the terms that nobody has to know; what is folded away doesn't count.
 *
 * @param page that is open
 * @param name for the message
 */
export async function assertPlain(page: Page, name: string): Promise<void> {
  // biome-ignore lint/performance/useDomNodeTextContent: what is folded away doesn't count
  const text = await page.locator("body").innerText();
  expect(text.match(TERMS) ?? [], `${name} has words that need an explanation`).toStrictEqual([]);
}

/** Saves a picture of a page, if `QUORATE_SCREENSHOTS` names a folder. */
export async function savePicture(page: Page, name: string): Promise<void> {
  const folder = process.env.QUORATE_SCREENSHOTS;
  if (folder) await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
}

/** Checks a page's words, then its accessibility and width in both themes and at both sizes. */
export async function checkPage(page: Page, name: string): Promise<void> {
  await assertPlain(page, name);
  for (const [size, viewport] of Object.entries(sizes)) {
    await page.setViewportSize(viewport);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      await page.waitForFunction((scheme) => document.documentElement.dataset.theme === scheme, colorScheme);
      // Charts are drawn anew for another width, in the frame after the one that sees it.
      await page.evaluate(
        () => new Promise<void>((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done)))),
      );
      const title = `${name}, ${size}, ${colorScheme}`;
      await assertFits(page, title);
      await assertAccessible(page, title);
      await savePicture(page, `${name}-${size}-${colorScheme}`);
    }
  }
}
