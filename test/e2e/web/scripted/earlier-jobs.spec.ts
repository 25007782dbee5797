// Earlier versions saved a job's record and no run, as the SDK's single steps still do.
import { decodeJobRecord, encodeJobRecord, type JobRecord } from "@quorate/sdk/internal/steps";
import { AGREED, CHOSEN } from "../support/request-form.ts";
import { seedRequester } from "../support/seed.ts";
import { expect, test } from "./fixtures.ts";

test("jobs that an earlier version saved continue from every stage, and each is paid once", async ({
  visit,
  market,
}) => {
  const requester = await seedRequester(market);
  const { sdk } = requester;
  const [settled, paidUnseen] = [await requester.settleJob(), await requester.settleJob()];
  const [published, asked] = [await requester.publishJob(), await requester.interruptPayment()];
  const user = await requester.user();
  const jobs = { ...user.stored.jobs };
  const change = (jobId: string, members: Partial<JobRecord>): void => {
    jobs[jobId] = encodeJobRecord({ ...decodeJobRecord(jobs[jobId] as string), ...members });
  };
  // The page was closed while the wallet was asked to pay. It paid for one job, and not for the other.
  change(paidUnseen, { transactions: [], askedWalletAt: Date.now() });
  change(asked, { askedWalletAt: Date.now() });
  const visitor = await visit({ user: { ...user, stored: { ...user.stored, jobs } } });
  const { page } = visitor;
  const result = page.getByRole("region", { name: "Result: stocks" });

  await visitor.open(`#/jobs/${asked}`);
  await expect(page.getByText("Your wallet was asked to pay, and its answer was lost.")).toBeVisible();
  await page.getByRole("button", { name: "My wallet shows nothing pending: send again" }).click();
  await expect(page.getByText("They're working on it").or(page.getByText(AGREED))).toBeVisible();

  await visitor.open(`#/jobs/${published}`);
  await expect(page.getByText(CHOSEN)).toBeVisible();
  await expect(page.getByText("With a second round, at most"), "nobody agreed to a total").toHaveCount(0);
  await page.getByRole("button", { name: "Pay and start" }).click();
  await expect(result).toBeVisible();

  for (const jobId of [settled, paidUnseen, asked]) {
    await visitor.open(`#/jobs/${jobId}`);
    await expect(result.getByRole("row").filter({ hasText: "MSFT" })).toContainText("34.396");
  }
  expect((await visitor.prompts()).filter((method) => method === "eth_sendTransaction")).toHaveLength(2);
  expect((await sdk.resume(asked)).stage).toBe("settled");
});
