import assert from "node:assert/strict";
import type { Frame, Page } from "@playwright/test";
import { expect, test } from "./support/fixtures.ts";
import { startSite } from "./support/own-site.ts";
import { AGREED, chooseOffers, fillInRequest, publishRequest } from "./support/request-form.ts";
import { startSafe } from "./support/safe.ts";

async function openFramed(page: Page, parent: string, app: string): Promise<Frame> {
  await page.goto(`${parent}/?${encodeURIComponent(app)}`);
  const frame = page.frame("app");
  assert.ok(frame);
  return frame;
}

test("a job is paid from a Safe in a frame, once its second owner has confirmed", async ({ visit, market }) => {
  await using safe = await startSafe(market);
  await using site = await startSite(market, { frameAncestors: [safe.origin] });
  const { page, leave } = await visit({ expectsConsole: /sandbox attribute/ });
  let app = await openFramed(page, safe.origin, `${site.url}#/request`);

  // Safe lists an app by its manifest, and the app connects by itself.
  const manifest = await page.evaluate(async (url) => (await fetch(`${url}manifest.json`)).json(), site.url);
  expect(manifest).toMatchObject({ name: "Quorate", iconPath: "favicon.svg" });
  await expect(app.getByRole("button", { name: new RegExp(`^${safe.address.slice(0, 6)}`, "i") })).toBeVisible();

  await fillInRequest(app, "150");
  const publishing = publishRequest(app);
  await expect.poll(() => safe.proposals.length).toBe(1);
  await expect(app.getByText("keep this page open until they have confirmed")).toBeVisible();
  await safe.execute();
  await publishing;
  await chooseOffers(app);
  await expect(app.getByText("Your wallet will ask once:")).toBeVisible();

  safe.isRejecting = true;
  await app.getByRole("button", { name: "Pay and start" }).click();
  await expect(app.getByText("You declined in the wallet. Nothing was signed or sent.")).toBeVisible();
  safe.isRejecting = false;
  await app.getByRole("button", { name: "Pay and start" }).click();
  await expect.poll(() => safe.proposals.length).toBe(2);
  expect(safe.proposals[1]?.txs, "approval, deposit and opening").toHaveLength(3);

  // The first owner leaves, and comes back before the second one has confirmed.
  await expect(app.getByText("The payment may be waiting in your wallet.")).toBeVisible();
  await expect.poll(() => safe.polled.has(safe.proposals[1]?.safeTxHash)).toBe(true);
  app = await openFramed(page, safe.origin, app.url());
  await app.getByRole("button", { name: "Check again and continue" }).click();
  await expect(app.getByText("The payment may be waiting in your wallet.")).toBeVisible();
  await safe.execute();
  await expect(app.getByText(AGREED)).toBeVisible();
  expect(safe.proposals).toHaveLength(2);

  // The frame has no permission for the clipboard, and can't open the print dialog.
  await app.getByRole("button", { name: "Share" }).click();
  await app.getByRole("button", { name: "Copy the link" }).click();
  await expect(app.getByRole("button", { name: /^Copied/ })).toBeVisible();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toContain("#/certificate/");

  await app.getByRole("link", { name: "Open the certificate" }).click();
  await app.evaluate(() => {
    const openWindow = window.open;
    window.open = () => {
      const copy = openWindow() as Window;
      copy.print = () => Object.assign(copy.document, { title: `printed in ${copy.origin}` });
      return copy;
    };
  });
  const opening = page.context().waitForEvent("page");
  await app.getByRole("button", { name: "Print" }).click();
  const copy = await opening;
  await expect(copy).toHaveTitle(`printed in ${new URL(site.url).origin}`);
  await expect(copy.getByRole("article")).toContainText("Accepted by 3 of 3 providers");
  await expect(copy.getByRole("article")).toHaveCSS("border-top-width", "1px");
  await leave();
});

test("a frame of another origin is refused, also on a host that sends no headers", async ({ visit, market }) => {
  await using stranger = await startSafe(market);
  await using site = await startSite(market, { frameAncestors: ["http://safe.localhost"] });
  const { page, context, leave } = await visit({ expectsConsole: /frame-ancestors|sandbox attribute/ });
  const refusal = page.waitForEvent("console", (message) => message.text().includes("frame-ancestors"));
  const blocked = await openFramed(page, stranger.origin, site.url);
  await refusal;
  await expect(blocked.locator("#app")).toHaveCount(0);

  await context.route(site.url, async (route) =>
    route.fulfill({ contentType: "text/html", body: await (await route.fetch()).text() }),
  );
  const app = await openFramed(page, stranger.origin, site.url);
  await expect(app.getByText("This app doesn't run inside another site's page")).toBeVisible();
  await expect(app.getByRole("button", { name: "Connect a wallet" })).toHaveCount(0);
  await leave();
});
