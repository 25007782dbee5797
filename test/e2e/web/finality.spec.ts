import { jobMarketAbi } from "@quorate/abi";
import { expect, test } from "./support/fixtures.ts";
import { savePicture } from "./support/looks.ts";
import { CHOSEN, chooseOffers, fillInRequest, publishRequest } from "./support/request-form.ts";

test("a settled job shows the preview's result at once, and without one waits for finality", async ({
  visit,
  market,
  chain,
}) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "150");
  const jobId = await publishRequest(page);
  await chooseOffers(page);
  await expect(page.getByText(CHOSEN)).toBeVisible();

  await chain.pause();
  await page.getByRole("button", { name: "Pay and start" }).click();
  const mineAndCheck = async (): Promise<boolean> => {
    await chain.mine(1);
    const events = await market.client.getContractEvents({ abi: jobMarketAbi, eventName: "JobSettled" });
    return events.some(({ topics }) => topics[1] === jobId);
  };
  await expect.poll(mineAndCheck, { intervals: [1_000] }).toBe(true);

  const result = page.getByText("computed it, and its hash matches");
  await expect(result).toBeVisible();

  await page.reload();
  await expect(page.getByText(/once their payment is final, in about \d+/)).toBeVisible();
  await savePicture(page, "waiting-for-finality");

  await chain.resume();
  await expect(result).toBeVisible();
});
