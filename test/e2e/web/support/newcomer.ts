import assert from "node:assert/strict";
import type { Locator } from "@playwright/test";
import { expect, type Visit } from "./fixtures.ts";
import { assertAccessible, assertFits, assertPlain, savePicture } from "./looks.ts";
import type { Visitor, VisitorOptions } from "./visitor.ts";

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

const LOOKS = (["desktop", "phone"] as const).flatMap((size) =>
  (["light", "dark"] as const).map((colorScheme) => ({ size, colorScheme })),
);

/** The looks to test a newcomer in: all of them under `npm run test:web`, and otherwise the usual one. */
export function looks(usual: Look): readonly Look[] {
  return process.env.QUORATE_WEB_LOOKS === "all" ? LOOKS : [usual];
}

/** Brings a newcomer to the first page. */
export async function arrive(visit: Visit, look: Look): Promise<Newcomer> {
  const visitor = await visit(look);
  const { page } = visitor;
  let clicks = 0;
  const hasFocus = (control: Locator): Promise<boolean> => control.evaluate((it) => it === document.activeElement);
  await visitor.open("#/");
  return {
    ...visitor,
    clicks: () => clicks,
    async press(role, name) {
      const control = page.getByRole(role, { name, disabled: false }).last();
      await expect(control).toBeAttached();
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
      await savePicture(page, title);
      await assertPlain(page, title);
      await assertFits(page, title);
      await assertAccessible(page, title);
    },
  };
}
