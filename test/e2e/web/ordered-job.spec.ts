import { readFileSync } from "node:fs";
import { depositOrderFunds, getOrderBalance, placeOrder, publishOrderProgram } from "@quorate/sdk/internal/orders";
import { type Address, formatUnits } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { encodeNumber, squares } from "../../../bench/lib/order-samples.ts";
import { DECIMALS, dollars } from "../../../packages/devnet/src/organizations.ts";
import { expect, test } from "./support/fixtures.ts";
import { checkPage } from "./support/looks.ts";
import { marketClient } from "./support/seed.ts";

test("an order is public, can be found by any of its IDs, and is in its consumer's ledger", async ({
  visit,
  market,
}) => {
  const { network, token, providers } = market;
  const privateKey = generatePrivateKey();
  const [consumer, client] = [privateKeyToAddress(privateKey), marketClient(market, network.market, privateKey)];
  const jobOrders = network.jobOrders as Address;
  await market.fund(consumer, 1_000);
  await publishOrderProgram(client, { jobOrders, program: squares });
  await depositOrderFunds(client, { jobOrders, token, amount: dollars(1_000) });
  const terms = {
    ...{ token, providers: providers.slice(0, 2).map(({ provider }) => provider), seats: 2, quorum: 2, spares: 0 },
    ...{ maxPrice: dollars(150), bond: dollars(10), keeperFee: dollars(10), callbackGas: 100_000 },
    ...{ commitWindow: 600, revealWindow: 600, turn: 60, timeout: 86_400 },
  };
  const placing = { jobOrders, programId: squares.id, input: encodeNumber(3), terms };
  const { orderId, blockNumber } = await placeOrder(client, placing);

  const { page, open } = await visit({ wallet: { privateKey, isConnected: true }, dollars: 0 });
  await open("#/jobs");
  const row = page.getByRole("row").filter({ has: page.getByTitle(consumer) });
  await row.first().getByRole("link", { name: "Public order" }).click();
  await expect(page.getByText("This order is public.")).toBeVisible();
  await expect(page.getByRole("region", { name: "Agreement" })).toContainText("2 of 2 providers agreed");
  await expect(page.getByRole("region", { name: "Input" })).toContainText(encodeNumber(3).slice(2));
  await expect(page.getByRole("region", { name: "Result" })).toContainText(encodeNumber(14).slice(2));
  await page.getByRole("button", { name: "Read the program" }).click();
  const program = page.getByRole("group", { name: "Read the program" });
  await expect(program.getByRole("heading")).toHaveText(["main.js", "quorate-abi.js"]);
  await checkPage(page, "order");
  await page.setViewportSize({ width: 1280, height: 800 });

  await page.getByRole("region", { name: "Order", exact: true }).locator("a[href^='#/jobs/']").last().click();
  await expect(page.getByText("A smart contract ordered this job")).toBeVisible();
  await expect(page.getByText("Only whoever requested this job")).toHaveCount(0);
  const jobUrl = page.url();

  const search = async (text: string): Promise<void> => {
    await open("#/help");
    await page.getByRole("searchbox").fill(text);
    await page.getByRole("searchbox").press("Enter");
  };
  const [placed] = await market.client.getLogs({ address: jobOrders, fromBlock: BigInt(blockNumber) });
  for (const text of [orderId, placed?.transactionHash ?? ""]) {
    await search(text);
    await expect(page).toHaveURL(new RegExp(`#/orders/${orderId}$`));
  }
  await search(jobUrl.split("/").at(-1) ?? "");
  await expect(page).toHaveURL(jobUrl);
  await search(`0x${"7".repeat(64)}`);
  await expect(page.getByText("No job, order or transaction on this network has this ID.")).toBeVisible();
  await search(consumer);
  await expect(page.getByRole("region", { name: "Its newest orders" }).getByRole("link")).toHaveCount(1);
  await checkPage(page, "search");

  await open("#/account");
  const rows = page.getByRole("region", { name: "Ledger of orders" }).locator("tbody tr");
  await expect(rows).toHaveText([/^Order0x.*came back/, /^Deposited.*\+1,000\.00/]);
  await checkPage(page, "ledger-orders");
  const saving = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export as CSV" }).click();
  const cost = dollars(1_000) - (await getOrderBalance(client, { jobOrders, token, account: consumer }));
  expect(readFileSync(await (await saving).path(), "utf8")).toContain(
    `,payment,order,${orderId},-${formatUnits(cost, DECIMALS)},`,
  );
});
