// The form of reward-root says what it gives, and follows its settings to the version that they choose.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { rewardOf } from "@quorate/programs";
import { assertAccessible, savePicture } from "../support/looks.ts";
import { readStored } from "../support/stored.ts";
import { expect, test } from "./fixtures.ts";

const ACCOUNTS = ["3", "1", "2"].map((digit) => `0x${digit.repeat(40)}`);
const LIST = `account,amount\n${ACCOUNTS.map((account, n) => `${account},${n + 5}`).join("\n")}\n`;

async function readSavedForm(page: Page): Promise<string> {
  return JSON.stringify((await readStored(page))["drafts/request"]?.value ?? {});
}

test("a sponsor chooses a tree, sees its leaf, and saves all proofs", async ({ visit }) => {
  const { page, open } = await visit();
  const chooseTree = async (name: string): Promise<void> => {
    await page.getByRole("button", { name: /Merkle tree/ }).click();
    await page.getByRole("option", { name }).click();
  };

  await open("#/");
  await page.getByRole("link", { name: /^Prepare reward claims.*quorate create rewards/ }).click();
  await expect(page.getByText(/can't accept a job bought here.*quorate create rewards/)).toBeVisible();

  const file = { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(LIST) };
  await page.locator("input[type=file]").first().setInputFiles(file);
  const preview = page.locator("[data-step=preview]");
  const [account = ""] = ACCOUNTS;
  await expect(preview).toContainText((await rewardOf(LIST, account)).root);
  await expect(preview).toContainText("abi.encode(account, amount)");

  const proofs = page.getByLabel("Proofs", { exact: true });
  await proofs.pressSequentially("all");
  await expect(preview).toContainText("Proofs for 3 accounts");
  await expect(proofs).toBeFocused();

  await chooseTree("Uniswap's distributor");
  await expect(preview).toContainText("abi.encodePacked(index, account, amount)");
  await assertAccessible(page, "reward-root");
  await savePicture(page, "reward-root");

  const download = page.waitForEvent("download");
  await preview.getByRole("button", { name: "Download result.json" }).click();
  const saved = JSON.parse(readFileSync(await (await download).path(), "utf8"));
  const { root, proof } = await rewardOf(LIST, account, ["tree=uniswap"]);
  expect([saved.root, saved.claims[account]]).toEqual([root, { index: 2, amount: "5", proof }]);

  await proofs.clear();
  await chooseTree("OpenZeppelin's standard tree");
  await expect(preview).toContainText(`The Merkle root is ${(await rewardOf(LIST, account)).root}`);
  await expect.poll(() => readSavedForm(page)).toContain('"reward-root@1.2"');
});
