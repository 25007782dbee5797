import { expect, test } from "./support/fixtures.ts";
import { checkPage } from "./support/looks.ts";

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
      if (![...document.querySelectorAll("button")].some((each) => each.textContent === "Add it up")) return;
      performance.mark("usable");
      observer.disconnect();
    });
    observer.observe(document, { childList: true, subtree: true });
  });
  await page.goto(market.url, { waitUntil: "commit" });
  await expect(page.getByRole("button", { name: "Add it up" })).toBeEnabled();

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

test("the first screen shows jobs and questions, each with its price and an example without a wallet", async ({
  visit,
}) => {
  const { page, open } = await visit();
  await page.setViewportSize({ width: 1280, height: 800 });
  await open("#/");
  const jobs = page.getByRole("region", { name: "Run any program with several providers" });
  const questions = page.getByRole("region", { name: "Ask a private yes/no question" });
  await expect(jobs.getByText(/^About [\d.]+\stUSD a job$/)).toBeInViewport();
  await expect(questions.getByText(/^0\.25\stUSD a question$/)).toBeInViewport();
  await expect(page.getByRole("figure", { name: "How it works" })).toBeInViewport({ ratio: 1 });

  const loading = page.waitForRequest(/check-sample/);
  await questions.getByRole("button", { name: "Check the proof" }).click();
  await loading;
  await expect(questions.getByText("The proof is valid.")).toBeVisible();
  await expect(questions.getByText(/the person is made up, and it uses test keys/)).toBeVisible();
  await questions.getByRole("button", { name: "Flip the answer" }).click();
  await expect(questions.getByText("The proof fails.")).toBeVisible();
  await questions.getByRole("button", { name: "Flip the answer" }).click();
  await expect(questions.getByText("The proof is valid.")).toBeVisible();

  await jobs.getByRole("button", { name: "Add it up" }).press("Enter");
  await expect(jobs.getByText("East wins with 265.")).toBeVisible();
  await expect(jobs.locator(":focus")).toHaveCount(1);
  await checkPage(page, "home-tried");
});

test("the header shows the network, and the balance once a wallet is connected", async ({ visit, market }) => {
  const { page, open, connect } = await visit({ wallet: "funded", dollars: 1_234, size: "phone" });
  await open("#/");
  const header = page.getByRole("banner");
  await expect(header.getByText(market.network.name)).toBeInViewport();
  await connect();
  await expect(header.getByText("1,234.00 tUSD")).toBeInViewport();
  await checkPage(page, "home-connected");
});
