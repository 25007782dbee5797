import { checkPage } from "../support/looks.ts";
import { expect, test } from "./fixtures.ts";

test("an error is a German sentence with its raw text folded, and the focus stays in the checkout", async ({
  visit,
  market,
}) => {
  const expectsConsole = /Failed to load resource/;
  const { page, open } = await visit({ language: "de-DE", wallet: { isConnected: true }, expectsConsole });
  await open("#/request?program=totals&example=yes");
  const checkout = page.getByRole("complementary");
  const focused = checkout.locator(":scope:focus-within");

  await checkout.getByRole("button", { name: /vertrauen$/ }).press("Enter");
  const pay = checkout.getByRole("button", { name: /tUSD/ });
  await expect(pay).toBeEnabled();
  await expect(focused).toHaveCount(1);

  await page.route(
    (url) => market.network.relays.some((relay) => url.href.startsWith(relay)),
    (route) => (route.request().method() === "GET" ? route.fallback() : route.abort()),
  );
  await pay.press("Enter");
  const alert = checkout.getByRole("alert");
  await expect(alert.getByText(/^Die Relays/)).toBeVisible();
  await expect(focused).toHaveCount(1);

  const raw = alert.getByText("RELAY_PUBLISH_FAILED");
  await expect(raw).toBeHidden();
  await alert.getByText("Details").click();
  await expect(raw).toBeVisible();
  await checkPage(page, "error-in-german");
});
