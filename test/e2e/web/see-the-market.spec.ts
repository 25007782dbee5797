import { createRelayClient, signProfile } from "@quorate/wire/internal";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { savePicture } from "./support/looks.ts";
import { holdCalls } from "./support/network.ts";
import { SITE } from "./support/other-site.ts";
import { fillInRequest } from "./support/request-form.ts";
import { seedRequester } from "./support/seed.ts";
import { connectWallet } from "./support/visitor.ts";

test("the market shows its figures, jobs, providers and their pay, and a provider can be trusted", async ({
  visit,
  market,
}) => {
  await (await seedRequester(market)).settleJob();
  const { context, page, open } = await visit();
  const { network } = market;
  const tokens = [...network.tokens, { address: `0x${"11".repeat(20)}`, symbol: "WETH", decimals: 18 }];
  await context.route("**/config.json", (route) =>
    route.fulfill({ json: { version: 1, networks: [{ ...network, tokens }] } }),
  );
  const harbor = await publishProfile(market);
  await open("#/");
  await expect(page.getByRole("img", { name: /^Jobs opened by / })).toBeVisible();
  await expect(page.getByRole("img", { name: /^Paid by .* for jobs/ })).toBeVisible();
  await expect(page.getByRole("list", { name: "Providers online" }).getByRole("listitem").first()).toBeVisible();

  // Totals and prices never mix tokens.
  await page.getByRole("radiogroup", { name: "Show amounts in" }).getByText("WETH").click();
  await expect(page.getByText("Nobody has paid in WETH yet.")).toBeVisible();
  await open("#/request");
  await fillInRequest(page, "150");
  await page.getByRole("radiogroup", { name: "Pay with" }).getByText("WETH").click();
  await expect(page.getByText("Enter an amount in WETH.")).toBeVisible();
  await page.getByLabel("Maximum price per provider").fill("0.05");
  await expect(page.getByText("No provider online can run this for WETH.")).toBeVisible();

  // Filters live in the address: what is linked is what is seen.
  await open("#/jobs?status=accepted");
  const rows = page.getByRole("region", { name: "Jobs", exact: true }).getByRole("row");
  await expect(rows.nth(1)).toBeVisible();
  await expect(rows.getByText(/^(No agreement|Program failed|Not computed)$/)).toHaveCount(0);
  await open("#/jobs?status=accepted&id=0xzz");
  await expect(page.getByText("No job matches these filters.")).toBeVisible();
  await page.getByRole("button", { name: "Show all jobs" }).click();
  await expect(rows.nth(1)).toBeVisible();

  // A provider: who it says it is, how it stands, what it was paid and why.
  await open("#/providers");
  // Who answers questions too: by the name that its account signed.
  const payroll = page.getByRole("region", { name: "Data providers" });
  await expect(payroll.getByRole("link", { name: "Tidewater Payroll" })).toBeVisible();
  await expect(
    payroll.getByTitle(/The account gave itself this name/).filter({ hasText: "Tidewater Payroll" }),
  ).toBeVisible();
  await expect(payroll.getByRole("img", { name: "Trusted by you" })).toHaveCount(0);
  const listed = page.getByRole("region", { name: "Providers", exact: true }).locator("tbody tr");
  await expect(page.getByText(`of ${await listed.count()} online`)).toBeVisible();
  const row = listed.filter({ has: page.locator(`a[href="#/providers/${market.providers[0]?.provider}" i]`) });
  await expect(row.getByText(/JavaScript, Lua, Python, Ruby/)).toBeVisible();
  const record = row.getByRole("link", { name: /^Agreed in/ });
  const [words = ""] = /^Agreed in \d+ of \d+ jobs?/.exec((await record.textContent()) ?? "") ?? [];
  await record.click();
  await expect(page.getByRole("region", { name: "Track record" }).getByText(words, { exact: true })).toBeVisible();
  const history = page.getByRole("region", { name: "Jobs of this provider" });
  await expect(history.getByText(/gets its whole price|gets the standby fee|isn't paid/).first()).toBeVisible();
  await expect(page.getByRole("img", { name: /^Income by / })).toBeVisible();
  await page.getByRole("button", { name: /^Trust / }).click();
  await expect(page.getByText("Trusted by you")).toBeVisible();
  await page.evaluate(() => {
    location.hash = "#/trust";
  });
  await expect(page.getByText("Only the 1 provider on your list may run your jobs.")).toBeVisible();
  await page.getByRole("button", { name: "Add a provider" }).click();
  await expect(page.getByText(/The trust policy cannot be used/)).toBeVisible();
  await expect(page.getByRole("button", { name: "Save" })).toBeDisabled();
  await page.getByRole("button", { name: "Undo changes" }).click();

  // The contact is the word of a provider's own website.
  await context.route(`${SITE}.well-known/quorate.json`, (route) =>
    route.fulfill({
      headers: { "access-control-allow-origin": "*" },
      json: { version: 1, providers: [{ address: harbor }], contact: "ops@harbor.example" },
    }),
  );
  await open(`#/providers/${harbor}`);
  await expect(page.getByRole("link", { name: SITE })).toBeVisible();
  await page.getByRole("button", { name: "Ask the site" }).click();
  await expect(page.getByText("Contact: ops@harbor.example")).toBeVisible();
});

test("money goes into the market and out again, and two tabs agree", async ({ visit }) => {
  const { page, open, connect, tab, closeTab, prompts } = await visit({ wallet: "funded", dollars: 300 });
  await open("#/account");
  await connect();
  const second = await tab("#/account");
  await connectWallet(second);
  await expect(second.getByText("300.00 tUSD", { exact: true }).first()).toBeVisible();
  await page.getByRole("button", { name: "Deposit", exact: true }).click();
  const amount = page.getByRole("textbox", { name: "Amount" });
  for (const [typed, problem] of [
    ["1,205", /^This can mean/],
    ["0", /above 0/],
    ["300.01", /^At most 300\.00/],
  ] as const) {
    await amount.fill(typed);
    await expect(page.getByText(problem).first()).toBeVisible();
    await expect(page.getByRole("button", { name: /^Deposit \d/ })).toBeDisabled();
  }
  await amount.fill("120.5");
  // While a slow node keeps the receipt back, nobody is sent to their wallet.
  const release = await holdCalls(page, "eth_getTransactionReceipt");
  await page.getByRole("button", { name: "Deposit 120.50 tUSD", disabled: false }).click();
  await expect(page.getByText("Waiting for the chain")).toBeVisible();
  release();
  await expect(page.getByText("120.50 tUSD went into your balance.")).toBeVisible();
  await savePicture(page, "deposit");
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  expect((await prompts()).slice(-2)).toStrictEqual(["eth_signTypedData_v4", "eth_sendTransaction"]);
  for (const place of [page, second]) {
    await expect(place.getByText("179.50 tUSD", { exact: true }).first()).toBeVisible();
    await expect(place.getByRole("region", { name: "Ledger" }).getByText("+120.50 tUSD")).toBeVisible();
  }
  await closeTab(second);
  await page.getByRole("button", { name: "Withdraw", exact: true }).click();
  await page.getByRole("button", { name: "Use the maximum", disabled: false }).click();
  await page.getByRole("button", { name: "Withdraw 120.50 tUSD", disabled: false }).click();
  await expect(page.getByText("120.50 tUSD went to your wallet.")).toBeVisible();
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
  await expect(page.getByText("In your wallet").locator("+ *")).toHaveText("300.00 tUSD");
  await expect(
    page
      .getByRole("row", { name: /^Withdrawal/ })
      .getByRole("cell")
      .last(),
  ).toHaveText("0.00 tUSD");
});

/** A provider that names a website, and never works. Returns its account. */
async function publishProfile({ network }: WebMarket): Promise<string> {
  const account = privateKeyToAccount(generatePrivateKey());
  const domain = { chainId: network.chainId, market: network.market };
  const createdAt = Math.floor(Date.now() / 1_000);
  const body = { name: "Harbor Compute", url: SITE, agents: [], engines: [], endpoints: [] };
  const profile = await signProfile({ body, createdAt, expiry: createdAt + 3_600 }, account, domain);
  await createRelayClient({ urls: network.relays, domain }).putProfile(profile);
  return account.address;
}
