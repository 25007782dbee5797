import type { Page } from "@playwright/test";
import { unzipSync } from "fflate";
import { chooseFile } from "../support/files.ts";
import { savePicture } from "../support/looks.ts";
import { getCheckout, getPayButton, jobOfPage, selectProviders } from "../support/request-form.ts";
import { restrictBrowser } from "../support/restricted.ts";
import { expect, test } from "./fixtures.ts";

const EXAMPLE = "#/request?program=totals&example=yes";
const ANSWER = "East has the most, with 265.";

test("a phone names what Pay agrees to, and offers a file that a restricted browser can check", async ({ visit }) => {
  const { page, context, open } = await visit({ size: "phone", wallet: { isConnected: true } });
  await context.addInitScript(() => {
    StorageManager.prototype.persisted = async () => false;
    StorageManager.prototype.persist = async () => {
      sessionStorage.setItem("persistence", "refused");
      return false;
    };
  });
  await open(EXAMPLE);
  await selectProviders(page);
  await page.evaluate(() => scrollTo(0, 0));
  for (const term of [/^Likely [\d.]+, at most [\d.]+\stUSD, plus gas$/, /can read your program and data/])
    await expect(getCheckout(page).getByText(term).last()).toBeInViewport({ ratio: 1 });
  await savePicture(page, "phone-checkout");

  await getPayButton(page).click();
  await expect(page.getByText("Keep a copy.")).toBeVisible();
  expect(await page.evaluate(() => sessionStorage.getItem("persistence"))).toBe("refused");
  await savePicture(page, "key-notice");

  const downloading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save the certificate" }).click();
  const file = test.info().outputPath("certificate.json");
  await (await downloading).saveAs(file);

  const reader = await visit({ size: "phone" });
  await restrictBrowser(reader.context);
  await reader.open("#/check");
  await chooseFile(reader.page, file);
  await expect(reader.page.getByText(ANSWER)).toBeVisible();
  await reader.page.getByRole("button", { name: "Run it again here" }).click();
  await expect(reader.page.getByText("Same result here.")).toBeVisible();
  await expect(reader.page.getByText("This browser doesn't let the app store anything.")).toBeVisible();
  await savePicture(reader.page, "storage-denied");

  await reader.open("#/request");
  await expect(reader.page.getByText("This browser couldn't save your keys")).toBeVisible();
});

/** Takes a lock and never answers, like a sleeping tab. A really paused one could be inside a database transaction. */
async function holdLock(sleeper: Page, name: string): Promise<void> {
  await sleeper.evaluate(
    (name) =>
      new Promise<void>(
        (onHeld) => void navigator.locks.request(name, () => new Promise(() => onHeld())).catch(() => {}),
      ),
    `quorate/${name}`,
  );
}

test("a sleeping tab holds up neither the chain nor a result", async ({ visit, market }) => {
  const { page, context, open } = await visit({ wallet: { isConnected: true } });
  const { chainId, market: address, queryMarket } = market.network;
  const sleeper = await context.newPage();
  await sleeper.route("**/asleep", (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await sleeper.goto(new URL("asleep", market.url).href);
  await holdLock(sleeper, `follow/${[chainId, address, queryMarket].join("-").toLowerCase()}`);

  await page.bringToFront();
  await open(EXAMPLE);
  await selectProviders(page);
  await getPayButton(page).click();
  const jobId = await jobOfPage(page);
  await expect(page.getByText("It matches your own run")).toBeVisible();

  await holdLock(sleeper, `spend/${jobId}`);
  await page.reload();
  await expect(page.getByText(ANSWER)).toBeVisible();
});

test("a browser that can't run the app is told what it needs", async ({ visit, market }) => {
  const { page } = await visit({ expectsConsole: /too old|SyntaxError|Unexpected/ });
  await page.addInitScript(() => Reflect.deleteProperty(String.prototype, "isWellFormed"));
  await page.goto(market.url);
  await expect(page.getByRole("alert")).toContainText("It needs at least iOS or Safari 16.4");

  await page.route(/shared-.*\.js$/, (route) =>
    route.fulfill({ contentType: "text/javascript", body: "newer syntax" }),
  );
  await page.reload();
  await expect(page.getByRole("alert")).toContainText("Quorate couldn't start.");
});

test("a laptop shows a wide editor together with its logs", async ({ visit }) => {
  const { page, open } = await visit();
  await page.setViewportSize({ width: 1280, height: 800 });
  await open("#/request");
  await page.getByRole("button", { name: "Write a program" }).click();
  const logs = page.getByRole("region", { name: "Logs" });
  await expect(logs).toBeInViewport();
  await savePicture(page, "editor");

  const editor = page.getByRole("textbox", { name: "Source of program.js" });
  await editor.fill(`console.error("checked");${"\n".repeat(40)}print(42);`);
  await expect(logs).toHaveText("checked");
  await page.evaluate(() => scrollTo(0, 0));
  await expect(logs).toBeInViewport({ ratio: 1 });
  expect((await editor.boundingBox())?.width).toBeGreaterThan(700);
});

test("the footer links to the app's source", async ({ visit, market }) => {
  const { page, open } = await visit();
  await open("#/");
  const link = await page.getByRole("link", { name: "Source code" }).getAttribute("href");
  const response = await fetch(new URL(link ?? "", market.url));

  const names = Object.keys(unzipSync(await response.bytes()));
  for (const path of [
    "packages/web/LICENSE",
    "packages/web/app/main.tsx",
    "circuits/src/query.circom",
    "packages/programs/programs/draw-1.0.js",
    "packages/programs/programs/parts/table.js",
    "packages/runtimes/runtimes/python/build/main.c",
    "scripts/web.ts",
  ])
    expect(names).toContain(`quorate/${path}`);
});
