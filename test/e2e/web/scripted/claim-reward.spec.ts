import { writeFileSync } from "node:fs";
import { rewardOf } from "@quorate/programs";
import { encodeCertificate } from "@quorate/sdk";
import { newAddress, seedDistributor } from "../support/distributor.ts";
import { chooseFile } from "../support/files.ts";
import { expect, test } from "./fixtures.ts";

test("somebody on a corrected list sees what a claim really pays, and claims it", async ({ visit, market }) => {
  const { distributor, sponsor, call, propose, getBalance } = await seedDistributor(market, { objectionTime: 0 });

  // The first list swaps two amounts, and the overpaid account claims before the correction.
  const [overpaid, underpaid] = [newAddress(), newAddress()];
  const swapped = `account,amount\n${overpaid},70\n${underpaid},30\n`;
  await propose(["decimals=6"], { "rewards.csv": swapped });
  await call("conclude");
  const { amount, proof } = await rewardOf(swapped, overpaid, ["decimals=6"]);
  await call("claim", [overpaid, amount, proof]);
  const corrected = `account,amount\n${overpaid},30\n${underpaid},70\n`;
  const settings = ["decimals=6", "previous=previous.csv", "lower=allow"];
  const certificate = await propose(settings, { "previous.csv": swapped, "rewards.csv": corrected });
  await call("conclude");
  const file = test.info().outputPath("certificate.json");
  writeFileSync(file, encodeCertificate(certificate));

  const claimant = await visit({ wallet: "funded" });
  const { page } = claimant;
  await claimant.open("#/check");
  await claimant.connect();
  await chooseFile(page, file);
  await page.getByLabel("Your address").fill(underpaid);
  await page.getByRole("button", { name: "Look in the list" }).click();
  const claim = page.getByRole("button", { name: "Claim", exact: true });
  await page.getByLabel("Contract that pays").fill(sponsor);
  await expect(page.getByText(/^There is no reward distributor at/)).toBeVisible();
  await expect(claim).toBeDisabled();

  await page.getByLabel("Contract that pays").fill(distributor);
  await expect(page.getByText(/^A claim pays 30\.00\s\S+ now\.$/)).toBeVisible();
  await expect(page.getByText(/^This list can't pay the remaining 40\.00\s/)).toBeVisible();
  await claim.click();
  await expect(page.getByText(/^The contract paid 30\.00\s/)).toBeVisible();
  await expect(claim).toBeDisabled();
  expect(await getBalance(underpaid)).toBe(30_000_000n);
});
