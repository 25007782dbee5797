import assert from "node:assert/strict";
import { until } from "@quorate/testkit";
import type { Stage } from "../support/stage.ts";

/**
 * Somebody fixes a list on the chain, and closes the page between the wallet's yes and the block. Pressed again, the page waits for what was
 * sent: the list is drawn once, and the number of winners can't change any more.
 *
 * @param stage - Where it is played.
 */
export async function drawOnce(stage: Stage): Promise<void> {
  const visitor = await stage.visitor({ wallet: "funded" });
  const { page, account } = visitor;
  assert.ok(account !== undefined);
  const count = (blockTag: "latest" | "pending"): Promise<number> =>
    stage.client.getTransactionCount({ address: account, blockTag });
  const setBlockTime = (milliseconds: number): Promise<unknown> =>
    stage.client.request({ method: "evm_setIntervalMining", params: [milliseconds] } as never);

  await visitor.open("#/request?program=draw");
  await visitor.connect();
  const list = { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from("name\nAda\nBen\nChloe\nDev\n") };
  await page.locator("input[type=file]").first().setInputFiles(list);
  const winners = page.getByRole("textbox", { name: "Winners" });
  await winners.fill("2");
  await page.getByText("This is a trial.").waitFor();
  const before = await count("latest");
  const fix = page.getByRole("button", { name: "Lock the list and draw", disabled: false });
  await setBlockTime(0);
  try {
    await fix.click();
    await until(async () => (await count("pending")) > before, { what: "the transaction", timeoutMs: 60_000 });
    await page.reload();
    assert.equal(await count("latest"), before, "no block has it");
    await fix.click();
    await page.getByText("Locking the list, then waiting for the block that decides").waitFor();
  } finally {
    await setBlockTime(1_000);
  }
  await page.getByText(/^Block \d+ decided\.$/).waitFor();
  assert.equal(await count("pending"), before + 1);
  assert.ok(await winners.isDisabled());
  await page.getByRole("region", { name: "Result: winners" }).waitFor();
  await page.getByText("This is a trial.").waitFor({ state: "detached" });
}
