import { expect, test } from "./support/fixtures.ts";

const MAX_FILES = 12;
const MAX_BYTES = 400 * 1024;

test("the first screen needs only a few small files, and waits for no font, chain or relay", async ({
  visit,
  market,
}) => {
  const { page } = await visit();
  const { origin } = new URL(market.url);
  // These requests are never answered.
  await page.route(
    (url) => url.origin !== origin || url.pathname.endsWith(".woff2"),
    () => {},
  );
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      if (![...document.querySelectorAll("button")].some((each) => each.textContent === "Draw the winners")) return;
      performance.mark("usable");
      observer.disconnect();
    });
    observer.observe(document, { childList: true, subtree: true });
  });
  await page.goto(market.url, { waitUntil: "commit" });
  await expect(page.getByRole("button", { name: "Draw the winners" })).toBeEnabled();

  const sizes = await page.evaluate(() => {
    const [usable] = performance.getEntriesByName("usable") as [PerformanceEntry];
    const files = ["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type));
    return (files as PerformanceResourceTiming[])
      .filter(({ responseEnd }) => responseEnd <= usable.startTime)
      .map(({ transferSize }) => transferSize);
  });
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  expect(sizes.length).toBeLessThanOrEqual(MAX_FILES);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThanOrEqual(MAX_BYTES);
});
