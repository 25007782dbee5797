import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { sizes } from "./stage.ts";

/** Impacts that no page may have. */
const IMPACTS: readonly unknown[] = ["serious", "critical"];

/** Rules whose outcome depends on theme and width; what is left depends on the elements alone. */
const RULES_OF_LOOKS = ["color-contrast", "link-in-text-block", "scrollable-region-focusable"];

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
 * @param rules all of axe's unless told
 */
export async function assertAccessible(page: Page, name: string, rules?: string[]): Promise<void> {
  // The library takes longer to read than a page to be looked at: once is enough.
  if (await page.evaluate(() => window.axe === undefined)) await page.evaluate(axe.source);
  const violations = await page.evaluate(async (only) => {
    if (window.axe === undefined) throw new Error("The rules of accessibility are not in the page.");
    // The slowest rule is of moderate impact, so nobody would read what it finds.
    const chosen = only === undefined ? { rules: { region: { enabled: false } } } : { runOnly: only };
    return (await window.axe.run({ ...chosen, resultTypes: ["violations"], selectors: false })).violations;
  }, rules);
  const bad = violations
    .filter(({ impact }) => IMPACTS.includes(impact))
    .map(({ id, impact, nodes }) => `${impact} ${id}: ${nodes.map(({ html }) => html.slice(0, 160)).join(" | ")}`);
  assert.deepEqual(bad, [], `${name} breaks rules of accessibility`);
}

/**
 * Checks that nobody has to scroll a page sideways.
 *
 * @param page that is open
 * @param name for the message
 */
export async function assertFits(page: Page, name: string): Promise<void> {
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  assert.ok(overflow <= 0, `${name} is ${overflow} px wider than its window`);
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
  assert.deepEqual(text.match(TERMS) ?? [], [], `${name} has words that need an explanation`);
}

/**
 * What a page looks like, in both themes and at both widths: each is held against the rules, measured for overflow, and kept as a
 * picture.
 *
 * @param page that is open
 * @param name of the pictures
 * @param options folder for pictures; whether every rule is tried in every look
 */
export async function lookAtPage(
  page: Page,
  name: string,
  { folder, isThorough }: { readonly folder?: string | undefined; readonly isThorough: boolean },
): Promise<void> {
  let rules: string[] | undefined;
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
      await assertAccessible(page, title, rules);
      if (!isThorough) rules = RULES_OF_LOOKS;
      if (folder !== undefined) {
        const path = join(folder, `${name}-${size}-${colorScheme}.png`);
        mkdirSync(dirname(path), { recursive: true });
        await page.screenshot({ path, fullPage: true });
      }
    }
  }
}
