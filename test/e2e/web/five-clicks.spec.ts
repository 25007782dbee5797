import type { Locator } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import { getFunds } from "@quorate/sdk/actions";
import { parseUnits } from "viem";
import { DECIMALS, dollars } from "../../../packages/devnet/src/organizations.ts";
import { estimateOpeningGas } from "../../../packages/web/app/features/request/terms/opening-gas.ts";
import { expect, test } from "./support/fixtures.ts";
import { assertAccessible, assertFits, checkPage, savePicture } from "./support/looks.ts";
import { AGREED, getCheckout, getPayButton, jobOfPage, openDetails, selectProviders } from "./support/request-form.ts";

/** Every amount in an element's text, in base units. */
async function readAmounts(element: Locator): Promise<bigint[]> {
  const text = (await element.allInnerTexts()).join("\n");
  return [...text.matchAll(/([\d,.]+)\stUSD/g)].map(([, digits = ""]) =>
    parseUnits(digits.replaceAll(",", ""), DECIMALS),
  );
}

const sum = (amounts: readonly bigint[]): bigint => amounts.reduce((total, amount) => total + amount, 0n);

for (const size of ["desktop", "phone"] as const) {
  test(`five clicks lead from the example to a paid result, at the price shown: ${size}`, async ({ visit, market }) => {
    const { page, context, open } = await visit({ size });
    await context.addInitScript(() => {
      const count = (): void => sessionStorage.setItem("clicks", `${Number(sessionStorage.getItem("clicks")) + 1}`);
      addEventListener("click", ({ isTrusted }) => isTrusted && count(), { capture: true });
    });
    if (size === "desktop") await page.setViewportSize({ width: 1280, height: 800 });
    const pressInView = async (button: Locator): Promise<void> => {
      await expect(button).toBeInViewport({ ratio: 1 });
      expect(await page.evaluate(() => scrollY), "nobody had to scroll").toBe(0);
      await button.click();
    };
    await open("#/");
    await page.getByRole("button", { name: "Add it up" }).click();
    await expect(page.getByRole("main")).toContainText(/0\.282\stUSD/);
    await page.getByRole("link", { name: "Let three providers check it" }).click();

    // 8 + 9 + 10 cents, 5% of 11 for the spare, and 5% of the price limit of 13 for settling: the home page's figure.
    const checkout = getCheckout(page);
    const likely = parseUnits("0.282", DECIMALS);
    await pressInView(checkout.getByRole("button", { name: "Trust the founding providers" }));
    await pressInView(checkout.getByRole("button", { name: "Use a test wallet" }));
    await expect(getPayButton(page)).toBeEnabled();

    const amounts = checkout.getByRole("region", { name: "Amounts" });
    // The most is for both rounds, at the price limit.
    expect(await readAmounts(amounts)).toStrictEqual([likely, parseUnits("1.066", DECIMALS)]);
    const [held = 0n] = await readAmounts(getPayButton(page));
    const returned = held - likely;
    await expect(checkout).toContainText(/Taken now0\.342\stUSDLikely comes back0\.06\stUSD/);
    await expect(checkout.getByText("Taken now")).toBeHidden();
    const gas = Number(/around ([\d.]+)\sETH/.exec((await amounts.getByText(/ETH/).textContent()) ?? "")?.[1]);
    expect(gas).toBeGreaterThan(0);
    await expect(checkout).toContainText(
      "Preview: East has the most, with 265. 6 lines in 3 groups, with a total of 780.",
    );
    if (size === "desktop") await expect(checkout).toBeInViewport({ ratio: 1 });
    else await expect(checkout.getByText(/^Likely 0\.282, at most 1\.066\stUSD/)).toBeInViewport({ ratio: 1 });
    await savePicture(page, `checkout-ready-${size}`);
    await pressInView(getPayButton(page));

    const jobId = await jobOfPage(page);
    await expect(page.getByText(AGREED).first()).toBeVisible();
    await expect(page.getByRole("cell", { name: "265" })).toBeVisible();
    expect(await page.evaluate(() => sessionStorage.getItem("clicks"))).toBe("5");

    const { client, token, network } = market;
    const [opened] = await client.getContractEvents({
      address: network.market,
      abi: jobMarketAbi,
      eventName: "JobOpened",
      args: { jobId },
      fromBlock: 0n,
    });
    const { gasUsed } = await client.getTransactionReceipt({ hash: opened?.transactionHash ?? "0x" });
    // The gas depends on which storage slots are already in use.
    expect(Math.abs(Number(estimateOpeningGas(4)) / Number(gasUsed) - 1), "the gas estimate's error").toBeLessThan(
      0.35,
    );
    const reader = { public: client, chainId: network.chainId, market: network.market };
    const { wallet, free } = await getFunds(reader, { token, account: opened?.args.requester ?? "0x" });
    expect(dollars(5_000) - wallet, "what the contract took").toBe(held);
    expect(free, "what came back").toBe(returned);
    expect(dollars(5_000) - wallet - free, "what the job cost").toBe(likely);

    await expect(page.getByText("6 lines in 3 groups")).toBeInViewport();
    await expect(page.getByRole("button", { name: "Share" })).toBeInViewport();
    await expect(page.getByRole("banner")).toContainText("4,999.718");

    // A stranger's browser passes its certificate without a warning.
    await page.getByRole("button", { name: "Share" }).click();
    const link = await page.getByRole("link", { name: "Open the certificate" }).getAttribute("href");
    const stranger = await visit({ size });
    await stranger.open(link ?? "");
    const certificate = stranger.page.getByRole("article");
    await expect(certificate.getByText("Verified", { exact: true })).toBeVisible();
    await expect(certificate.getByText(/, a founding provider$/)).toHaveCount(4);
    await savePicture(stranger.page, `certificate-example-${size}`);
  });
}

test("the checkout card is accessible, and can't be paid with too few providers", async ({ visit }) => {
  const { page, open, connect } = await visit({ wallet: "funded" });
  await open("#/request?program=draw&example=yes");
  await expect(
    page
      .getByRole("region", { name: /^Result/ })
      .getByText("Fola")
      .first(),
  ).toBeVisible();
  await expect(page.getByText("The random number was typed.")).toBeVisible();
  await expect(page.getByRole("button", { name: "Trust the founding providers" })).toBeVisible();
  await checkPage(page, "checkout");
  await connect();
  await expect(getPayButton(page)).toHaveCount(0);

  const checkout = getCheckout(page);
  await openDetails(page);
  const selected = checkout.getByRole("list", { name: "Selected providers" });
  await expect(selected).toContainText(/Spare: 0\.11\stUSD if it steps in/);
  const providers = await readAmounts(selected.locator("li > .numeric"));
  const amounts = checkout.getByRole("region", { name: "Amounts" });
  const fee = await readAmounts(checkout.getByRole("region", { name: "Likely cost" }).getByRole("definition").first());
  const lines = await readAmounts(checkout.getByRole("region", { name: "At most" }).getByRole("definition"));
  expect(lines).toHaveLength(4);
  expect(await readAmounts(amounts)).toStrictEqual([sum([...providers, ...fee]), sum(lines)]);

  await selectProviders(page, ["Ember Grid", "Cirrus Cloud"]);
  await expect(page.getByRole("button", { name: "Choose 1 more provider" })).toBeVisible();
  await selectProviders(page, ["Ember Grid", "Borealis Labs", "Cirrus Cloud"]);
  // 9 + 11 + 12 cents without a spare, and 5% of the price limit of 15.
  await expect(amounts).toContainText("Likely cost0.3275");
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByText("Allow a second round").click();
  await expect(amounts).toContainText("At most0.465");
  await assertFits(page, "the options");
  await assertAccessible(page, "the options");
  await savePicture(page, "checkout-options");
});
