// A visitor with a small phone.
import { expect, type Locator, type Page } from "@playwright/test";
import type { Visit } from "./fixtures.ts";
import { assertFits, savePicture } from "./looks.ts";
import type { VisitorOptions } from "./visitor.ts";

export const SCREEN = { width: 390, height: 664 };

export type Phone = Awaited<ReturnType<typeof openPhone>>;

export async function openPhone(visit: Visit, options: VisitorOptions = {}) {
  const visitor = await visit({ hasTouch: true, ...options });
  const { page } = visitor;
  await page.setViewportSize(SCREEN);

  const button = (name: string | RegExp): Locator => page.getByRole("button", { name, exact: true });
  const press = (name: string | RegExp): Promise<void> => button(name).click();
  return {
    ...visitor,
    button,
    press,
    verdict: page.getByRole("region", { name: "Verdict" }),
    drop: (text: string | Buffer, name = "election.csv") =>
      page
        .locator("input[type=file]")
        .first()
        .setInputFiles({ name, mimeType: "text/csv", buffer: Buffer.from(text) }),
    async copy(name: string): Promise<string> {
      await press(name);
      await expect(button(/^Copied/)).toBeVisible();
      return await page.evaluate(() => navigator.clipboard.readText());
    },
  };
}

/** The whole verdict has to be on the screen. */
export async function expectVerdict({ verdict }: Phone, tone: string, text: string | RegExp): Promise<void> {
  await expect(verdict).toContainText(text);
  await expect(verdict).toHaveAttribute("data-tone", tone);
  await expect(verdict).toBeInViewport({ ratio: 1 });
}

export async function look(page: Page, name: string): Promise<void> {
  await assertFits(page, name);
  await savePicture(page, name);
}
