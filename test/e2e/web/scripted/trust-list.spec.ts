import { checkPage } from "../support/looks.ts";
import { AGREED, getCheckout, getPayButton, selectProviders, takeExample } from "../support/request-form.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

test("a job that is run again follows today's trust list and price limit", async ({ visit }) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  const press = (name: string | RegExp) => page.getByRole("button", { name }).click();
  const goTo = (fragment: string) => page.evaluate((hash) => void location.assign(hash), fragment);
  const checkout = getCheckout(page);

  await open("#/request");
  await connect();
  await takeExample(page, "Risk and return of five stocks");
  await press("Trust the founding providers");
  await selectProviders(page, ["Ember Grid", "Aurora Compute", "Borealis Labs", "Cirrus Cloud"]);

  // The request is signed, and the payment declined.
  await setWalletMode(page, "hold");
  await getPayButton(page).click();
  await page.waitForFunction(() => window.testWallet.prompts().includes("eth_signTypedData_v4"));
  await page.evaluate(async () => {
    window.testWallet.release();
    await Promise.resolve();
    window.testWallet.mode = "reject";
  });
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
  await expect(page.getByText("4 providers will see your data")).toBeVisible();
  await setWalletMode(page, "accept");
  await press("Pay and start");
  await expect(page.getByText(AGREED)).toBeVisible();
  const jobPage = new URL(page.url()).hash;

  await goTo("#/trust");
  await press(/^Remove Ember Grid/);
  await page.goBack();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await expect(page.getByText("Not saved yet.")).toBeVisible();
  await goTo(jobPage);
  await checkPage(page, "trust-unsaved");
  await press("Save and leave");

  await press("Run it again with other data");
  await expect(checkout).toContainText("No longer on your trust list, and left out: Ember Grid.");
  await expect(getPayButton(page)).toHaveText(/^Pay 0\.3675\stUSD/);

  await goTo("#/trust");
  await press("Advanced");
  await page.getByLabel("Maximum price in tUSD").fill("0.11");
  await page.getByRole("link", { name: "New job" }).first().click();
  await press("Save and leave");
  await expect(checkout).toContainText("That's enough for 2 of your providers, and the job needs 3.");
  await expect(getPayButton(page)).toHaveCount(0);
  await checkPage(page, "checkout-over-limit");
});

test("the checkout and the network form say what is really missing", async ({ visit, market }) => {
  const { page, open, context } = await visit({ expectsConsole: /status of 503/ });
  for (const relay of market.network.relays)
    await context.route(`${new URL(relay).origin}/**`, (route) =>
      route.fulfill({ status: 503, headers: { "access-control-allow-origin": "*" } }),
    );

  await open("#/request?program=totals&example=yes");
  await expect(getCheckout(page)).toContainText("The providers can't be reached right now.");

  await open("#/settings");
  await page.getByRole("button", { name: "Add a network" }).click();
  await page.getByRole("button", { name: "Save and use" }).click();
  await expect(page.getByRole("textbox", { name: "Chain ID" })).toHaveAccessibleDescription(
    "Enter a whole number above 0.",
  );
  await checkPage(page, "network-problems");
});
