// Browser windows that visitors take over from one another. Whatever the app stored is wiped in between; its files stay loaded and
// compiled, which is more than half of what a start costs.
import assert from "node:assert/strict";
import type { Browser, BrowserContext, Page } from "playwright-core";

/** A browser profile with one tab. */
export type BrowserWindow = { readonly context: BrowserContext; readonly page: Page };

/** Where visitors get their windows. */
export type Windows = {
  /** One that nobody has used; its owner closes it. */
  unused(locale?: string): Promise<BrowserWindow>;
  /** One that holds nothing of the app but its files. */
  take(): Promise<BrowserWindow>;
  /** Wipes it for the next visitor. Listeners and scripts that were added have to be removed before. */
  giveBack(window: BrowserWindow): Promise<void>;
};

/** For one step of a story: real agents, real proofs and a busy machine lie behind it. */
const STEP_TIMEOUT_MS = 120_000;

/**
 * Windows for the app at an address.
 *
 * @param browser that has them
 * @param url of the app
 */
export function windowsOf(browser: Browser, url: string): Windows {
  const free: BrowserWindow[] = [];
  const unused = async (locale = "en-GB"): Promise<BrowserWindow> => {
    const permissions = ["clipboard-read", "clipboard-write"];
    const context = await browser.newContext({ reducedMotion: "reduce", timezoneId: "UTC", locale, permissions });
    context.setDefaultTimeout(STEP_TIMEOUT_MS);
    return { context, page: await context.newPage() };
  };
  return {
    unused,
    take: async () => free.pop() ?? (await unused()),
    async giveBack({ context, page }) {
      if (page.isClosed()) return await context.close();
      await page.unrouteAll({ behavior: "ignoreErrors" });
      await Promise.all(context.pages().map((other) => other === page || other.close()));
      // Another site would get another process.
      await page.goto(new URL("favicon.svg", url).href);
      await page.evaluate(() => sessionStorage.clear());
      const session = await context.newCDPSession(page);
      await session.send("Storage.clearDataForOrigin", { origin: new URL(url).origin, storageTypes: "all" });
      await session.send("Page.resetNavigationHistory");
      await session.detach();
      const left = await page.evaluate(async () => [
        ...Object.keys(localStorage),
        ...Object.keys(sessionStorage),
        ...(await indexedDB.databases()).map(({ name }) => name),
      ]);
      assert.deepEqual(left, [], "what the next visitor would find");
      free.push({ context, page });
    },
  };
}
