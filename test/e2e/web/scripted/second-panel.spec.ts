import { parseAbiItem } from "viem";
import { assertPlain, savePicture } from "../support/looks.ts";
import { fillInRequest, selectProviders } from "../support/request-form.ts";
import { connectWallet } from "../support/visitor.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

test.use({ liarCount: 2 });

const deposited = parseAbiItem(
  "event Deposited(address indexed token, address indexed account, address payer, uint96 amount)",
);

test("a colluding majority is caught, and a second panel gives the right result", async ({ visit, market }) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "0.15");
  await selectProviders(page);
  await expect(page.getByRole("region", { name: "At most" })).toContainText(
    /Larger second round, only if needed0\.7565/,
  );
  await expect(page.getByRole("checkbox", { name: /^Allow a second round.* 0\.7565\stUSD more/ })).toBeChecked();
  await savePicture(page, "second-round-price");
  await page.getByRole("button", { name: /^Pay 0\.3065\stUSD and start$/ }).click();

  // The wrong result is neither shown nor certified, and the wallet stays quiet until a press.
  const result = page.getByRole("region", { name: "Result: stocks" });
  const dissenters = page.getByRole("list", { name: "Providers with a different answer" }).getByRole("listitem");
  await expect(page.getByText("Too few of the providers you chose can take part.")).toBeVisible();
  await expect(dissenters).toHaveText([/Dune Data/, /Ember Grid/]);
  await expect(result).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Share" })).toHaveCount(0);
  const firstRound = [
    /Dune Data.*Differs from your own run/,
    /Ember Grid.*Differs from your own run/,
    /Aurora.*Outvoted/,
  ];
  await expect(page.getByRole("list", { name: "Providers", exact: true }).getByRole("listitem")).toHaveText(firstRound);
  await assertPlain(page, "a wrong result");
  await page.getByRole("button", { name: "Block Dune Data" }).click();
  await expect(dissenters.first()).toContainText("Blocked");
  const candidates = page.getByRole("list", { name: "Providers for a second round" });
  for (const name of ["Borealis Labs", "Cirrus Cloud"]) {
    await candidates.getByText(name).click();
    await expect(candidates.getByRole("checkbox", { name })).toBeChecked();
  }
  const pay = page.getByRole("button", { name: /^Pay up to .* for a second round$/ });
  await expect(pay).toBeVisible();
  await savePicture(page, "second-round-asked");

  // A reload while the wallet is asked for the second request leads back to the same question.
  await setWalletMode(page, "hold");
  await pay.click();
  await expect(page.getByText("Waiting for your wallet. Look for its window")).toBeVisible();
  await page.reload();
  await expect(pay).toBeVisible();

  // Both tabs are told to pay. The later one waits, and then finds the work done.
  const other = await visitor.tab(new URL(page.url()).hash);
  await connectWallet(other);
  await setWalletMode(other, "hold");
  await other.getByRole("button", { name: /for a second round$/ }).click();
  await expect(other.getByText("Waiting for your wallet. Look for its window")).toBeVisible();
  await page.bringToFront();
  await pay.click();
  await expect(page.getByText("Another tab is working on this job")).toBeVisible();
  await other.bringToFront();
  await other.evaluate(() => window.testWallet.release());
  await expect(other.getByRole("region", { name: "Result: stocks" })).toBeVisible();
  await visitor.closeTab(other);

  await expect(result.getByRole("row").filter({ hasText: "MSFT" })).toContainText("34.396");
  await expect(page.getByText("It matches your own run in this browser.")).toBeVisible();
  await expect(page.getByRole("heading", { name: "Why there's a second round" })).toBeVisible();
  await expect(page.getByRole("list", { name: "Providers of the first round" }).getByRole("listitem")).toHaveText(
    firstRound,
  );
  await expect(page.getByRole("region", { name: "Agreement" })).toContainText("Borealis Labs");
  // 8 + 9 cents for the colluders, 11 + 12 for the second panel, and two settlement fees.
  await expect(page.getByText("You paid 0.413 tUSD")).toBeVisible();
  await savePicture(page, "second-round-result");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByRole("button", { name: "Download the file" })).toBeVisible();
  await page.getByRole("button", { name: "Close" }).click();

  await visitor.open("#/jobs");
  const rows = page.getByRole("region", { name: "Your jobs" }).last().getByRole("row");
  await expect(rows).toHaveText([
    /Job/,
    /Second round. Both cost 0\.413\stUSD/,
    /First of two rounds.*Differs from your run/,
  ]);
  await savePicture(page, "second-round-jobs");
  const args = { account: visitor.account ?? "0x" } as const;
  const deposits = await market.client.getLogs({
    address: market.network.market,
    event: deposited,
    args,
    fromBlock: 0n,
  });
  expect(deposits.length, "one payment for each panel").toBe(2);
});
