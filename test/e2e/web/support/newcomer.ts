import assert from "node:assert/strict";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { assertAccessible, assertFits, assertPlain } from "./looks.ts";
import type { Stage, Visitor, VisitorOptions } from "./stage.ts";

/** A screen and a theme. */
export type Look = Required<Pick<VisitorOptions, "size" | "colorScheme">>;

/** Somebody with an empty browser and no mouse. */
export type Newcomer = Visitor & {
  /** Tabs to a control and presses it. With a mouse, that would be one click. */
  press(role: "button" | "link" | "checkbox", name: string | RegExp): Promise<void>;
  /** How many they've pressed. */
  clicks(): number;
  /** Checks that what they see is plain, accessible and fits, and keeps a picture of it. */
  sees(name: string): Promise<void>;
};

/** Twice around the longest page. */
const MOST_TABS = 150;

/**
 * Brings a newcomer to the first page.
 *
 * @param stage where it is played
 * @param look their screen
 * @param folder for pictures; none are written without it
 */
export async function newcomer(stage: Stage, look: Look, folder: string | undefined): Promise<Newcomer> {
  const visitor = await stage.visitor(look);
  const { page } = visitor;
  let clicks = 0;
  const hasFocus = (control: Locator): Promise<boolean> => control.evaluate((it) => it === document.activeElement);
  await visitor.open("#/");
  return {
    ...visitor,
    clicks: () => clicks,
    async press(role, name) {
      const control = page.getByRole(role, { name, disabled: false }).last();
      await control.waitFor({ state: "attached" });
      for (let tabs = 0; !(await hasFocus(control)); tabs++) {
        assert.ok(tabs < MOST_TABS, `the keyboard doesn't reach ${name}`);
        await page.keyboard.press("Tab");
      }
      await control.press(role === "checkbox" ? "Space" : "Enter");
      clicks += 1;
    },
    async sees(name) {
      const title = `newcomer-${name}-${look.size}-${look.colorScheme}`;
      await page.evaluate(() => scrollTo({ top: 0 }));
      if (folder !== undefined) await page.screenshot({ path: join(folder, `${title}.png`), fullPage: true });
      await assertPlain(page, title);
      await assertFits(page, title);
      await assertAccessible(page, title);
    },
  };
}
