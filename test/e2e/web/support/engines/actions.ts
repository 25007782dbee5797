// What a visitor does in a tab. Each action finds its element and uses it in one script, so a moving page can't race it.
// A script fails while the tab is between two documents, so its error counts as a result that isn't the awaited one.
// biome-ignore-all lint/performance/useDomNodeTextContent: only text that is shown counts
import { expect } from "@playwright/test";
import { TIMEOUT_MS } from "./driver.ts";
import type { Tab } from "./tab.ts";

const POLLING = { timeout: TIMEOUT_MS, intervals: [250, 500, 1_000] };

/** Waits until the page shows a text. */
export async function see(tab: Tab, text: string | RegExp): Promise<void> {
  await expect.poll(() => tab.call(() => document.body.innerText).catch(String), POLLING).toMatch(text);
}

/** Presses the button, link or choice whose text starts with `name`, once it's enabled. */
export function press(tab: Tab, name: string): Promise<void> {
  return expect.poll(() => tab.call(pressInPage, name).catch(String), POLLING).toBeUndefined();
}

/** Waits for a link that starts with a route or URL, and returns its URL. */
export async function findLink(tab: Tab, route: string): Promise<string> {
  const read = (): Promise<string> =>
    tab.call((start) => document.querySelector<HTMLAnchorElement>(`a[href^="${start}"]`)?.href ?? "", route);

  await expect.poll(read, POLLING).toContain(route);
  return await read();
}

/** Returns what's wrong, if it can't yet. */
function pressInPage(name: string): string | undefined {
  for (const control of document.querySelectorAll<HTMLElement>("a[href], button:enabled, label")) {
    const isUsable = control.checkVisibility() && control.closest("[inert], [aria-disabled=true]") === null;
    if (!isUsable || !control.innerText.trim().startsWith(name)) continue;

    control.scrollIntoView({ block: "center", behavior: "instant" });
    (control.querySelector("input") ?? control).click();
    return undefined;
  }
  return `Can't press "${name}" in:\n${document.body.innerText}`;
}
