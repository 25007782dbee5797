import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { holdCalls } from "./support/network.ts";
import { fillIdentity, longRequest, PAY } from "./support/question-form.ts";
import { seedSubject } from "./support/seed.ts";

/** Suspends this market's payroll provider. If it kept running, it would answer, or refund the question itself. */
function suspendPayroll({ folder }: WebMarket): Disposable {
  const settings = join(folder, "payroll", "domain.json");
  const pid = readdirSync("/proc").find((name) => {
    try {
      return readFileSync(`/proc/${name}/cmdline`, "utf8").split("\0").includes(settings);
    } catch {
      // It isn't a process, or it has just ended.
      return false;
    }
  });
  expect(pid, "the payroll provider's process").toBeDefined();
  process.kill(Number(pid), "SIGSTOP");
  return { [Symbol.dispose]: () => process.kill(Number(pid), "SIGCONT") };
}

test("a question that isn't answered in time is refunded", async ({ visit, market, chain }) => {
  const { papers, cardLink, user } = await seedSubject(market);
  const subject = await visit({ user: await user() });
  const asker = await visit({ wallet: { isConnected: true } });
  const { page } = asker;
  await asker.open(cardLink);
  await page.getByRole("textbox", { name: "Value" }).fill("60000");
  await fillIdentity(page, papers);
  await page.getByRole("button", { name: "Ask for consent" }).click();
  await subject.open(await longRequest(page));
  await subject.page.getByRole("button", { name: "Show me" }).click();
  await subject.page.getByRole("button", { name: "I agree" }).click();
  await subject.page.getByRole("button", { name: "Copy the consent" }).click();
  await expect(subject.page.getByRole("button", { name: "Copied: now send it" })).toBeVisible();
  const consent = await subject.page.evaluate(() => navigator.clipboard.readText());
  await subject.leave();
  await page.getByRole("textbox", { name: "Their consent" }).fill(consent);
  const release = await holdCalls(page, "eth_sendRawTransaction");
  await page.getByRole("button", { name: PAY }).click();
  // The wallet is asked to pay once the data provider has sent its quote.
  await expect.poll(() => asker.prompts()).toContain("eth_sendTransaction");

  using _ = suspendPayroll(market);
  release();
  await expect(page.getByText("Your answer is on its way")).toBeVisible();
  // The provider has 60 seconds.
  await chain.skip(61);
  await expect(page.getByText("No answer came")).toBeVisible();
  const prompts = (await asker.prompts()).length;
  await page.getByRole("button", { name: "Get my money back" }).click();
  await expect(page.getByText("The data provider didn't answer and lost its bond.")).toBeVisible();
  expect((await asker.prompts()).slice(prompts)).toStrictEqual(["eth_sendTransaction"]);
});
