import assert from "node:assert/strict";
import { createRelayClient, signProfile } from "@quorate/wire";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import type { Stage } from "../support/stage.ts";
import { SITE } from "./proveToASite.ts";
import { fillInRequest } from "./requestAndWatch.ts";

/**
 * Figures and charts of the market, jobs by filter, a provider with its history and the reasons of what it was paid; money into the
 * market and out of it, in two tabs that agree; a provider put on the trust list. Played after a story that settles a job.
 *
 * @param stage - Where it is played.
 */
export async function seeTheMarket(stage: Stage): Promise<void> {
  const { context, page, open, connect, tab, prompts } = await stage.visitor({ wallet: "funded", dollars: 300 });
  const { network } = stage.market;
  const tokens = [...network.tokens, { address: `0x${"11".repeat(20)}`, symbol: "WETH", decimals: 18 }];
  await context.route("**/config.json", (route) =>
    route.fulfill({ json: { version: 1, networks: [{ ...network, tokens }] } }),
  );
  const harbor = await publishProfile(stage);
  await open("#/");
  await page.getByRole("img", { name: /^Jobs opened by / }).waitFor();
  await page.getByRole("img", { name: /^Paid by .* for jobs/ }).waitFor();
  await page.getByRole("list", { name: "Companies online" }).getByRole("listitem").first().waitFor();

  // Totals and prices never mix tokens.
  await page.getByRole("radiogroup", { name: "Show amounts in" }).getByText("WETH").click();
  await page.getByText("Nobody has paid in WETH yet.").waitFor();
  await open("#/request");
  await fillInRequest(page, "150");
  await page.getByRole("radiogroup", { name: "Pay with" }).getByText("WETH").click();
  await page.getByText("Enter an amount in WETH.").waitFor();
  await page.getByLabel("Maximum price per company").fill("0.05");
  await page.getByText("No company online can run this for WETH.").waitFor();

  // Filters live in the address: what is linked is what is seen.
  await open("#/jobs?status=accepted");
  const rows = page.getByRole("region", { name: "Jobs", exact: true }).getByRole("row");
  await rows.nth(1).waitFor();
  assert.equal(await rows.getByText(/^(No agreement|Program failed|Not computed)$/).count(), 0);
  await page.getByRole("textbox", { name: "ID contains" }).fill("0xzz");
  await page.getByText("No job matches these filters.").waitFor();
  await page.waitForFunction(() => location.hash === "#/jobs?status=accepted&id=0xzz");
  assert.equal(await page.evaluate(() => location.search), "", "no host sees what is looked for");
  await page.getByRole("button", { name: "Show all jobs" }).click();
  await rows.nth(1).waitFor();

  // A provider: who it says it is, how it stands, what it was paid and why.
  await open("#/providers");
  // Who answers questions too: by the name that its account signed.
  const payroll = page.getByRole("region", { name: "Tidewater Payroll" });
  await payroll.getByRole("link", { name: "Tidewater Payroll" }).waitFor();
  await payroll.getByRole("img", { name: "signed profile" }).waitFor();
  await page.getByRole("link", { name: "Track record" }).first().click();
  await page.getByRole("heading", { name: "Track record" }).waitFor();
  const history = page.getByRole("region", { name: "Jobs they computed" });
  await history
    .getByText(/gets its whole price|gets the standby fee|isn't paid/)
    .first()
    .waitFor();
  await page.getByRole("img", { name: /^Income by / }).waitFor();
  await page.getByRole("button", { name: /^Trust / }).click();
  await page.getByText("Trusted by you").waitFor();
  await page.evaluate(() => {
    location.hash = "#/trust";
  });
  await page.getByText("Only the 1 company on your list may run your jobs.").waitFor();
  await page.getByRole("button", { name: "Add a company" }).click();
  await page.getByText(/The trust policy cannot be used/).waitFor();
  assert.equal(await page.getByRole("button", { name: "Save" }).isDisabled(), true);
  await page.getByRole("button", { name: "Undo changes" }).click();

  // The contact is the word of a company's own website.
  await context.route(`${SITE}.well-known/quorate.json`, (route) =>
    route.fulfill({
      headers: { "access-control-allow-origin": "*" },
      json: { version: 1, providers: [{ address: harbor }], contact: "ops@harbor.example" },
    }),
  );
  await open(`#/providers/${harbor}`);
  await page.getByRole("link", { name: SITE }).waitFor();
  await page.getByRole("button", { name: "Ask the site" }).click();
  await page.getByText("Contact: ops@harbor.example").waitFor();

  // Money in and out; the other tab hears of it.
  await open("#/account");
  await connect();
  const second = await tab("#/account");
  await second.getByRole("button", { name: "Connect a wallet" }).first().click();
  await second.getByRole("button", { name: "Connect Test Wallet" }).click();
  await second.getByText("300 tUSD", { exact: true }).first().waitFor();
  await page.getByRole("textbox", { name: "Amount to deposit" }).fill("120.5");
  // While a slow node keeps the receipt back, nobody is sent to their wallet.
  const told = Promise.withResolvers<void>();
  await page.route(network.rpc[0] as string, async (route) => {
    if (route.request().postData()?.includes("eth_getTransactionReceipt")) await told.promise;
    await route.continue();
  });
  await page.getByRole("button", { name: "Deposit into the job market", disabled: false }).click();
  await page.getByText("Waiting for the chain").waitFor().finally(told.resolve);
  await page.getByText("120.5 tUSD went into the job market.").waitFor();
  assert.deepEqual((await prompts()).slice(-2), ["eth_signTypedData_v4", "eth_sendTransaction"]);
  for (const place of [page, second]) {
    await place.getByText("179.5 tUSD", { exact: true }).first().waitFor();
    await place.getByRole("region", { name: "Money in and out" }).getByText("Deposited").first().waitFor();
  }
  await second.close();
  await page.getByRole("radio", { name: /^Withdraw/ }).check({ force: true });
  await page.getByRole("button", { name: "Use the maximum", disabled: false }).click();
  await page.getByRole("button", { name: "Withdraw from the job market", disabled: false }).click();
  await page.getByText("120.5 tUSD went to your wallet.").waitFor();
  await page.getByText("300 tUSD", { exact: true }).first().waitFor();
}

/** A company that names a website, and never works. Returns its account. */
async function publishProfile({ market: { network } }: Stage): Promise<string> {
  const company = privateKeyToAccount(generatePrivateKey());
  const domain = { chainId: network.chainId, market: network.market };
  const createdAt = Math.floor(Date.now() / 1_000);
  const body = { name: "Harbor Compute", url: SITE, agents: [], engines: [], endpoints: [] };
  const profile = await signProfile({ body, createdAt, expiry: createdAt + 3_600 }, company, domain);
  await createRelayClient({ urls: network.relays, domain }).putProfile(profile);
  return company.address;
}
