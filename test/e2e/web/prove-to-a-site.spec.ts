import { writeFileSync } from "node:fs";
import { freePorts } from "@quorate/testkit";
import { startGuideSite } from "../../integration/web/guide-site.ts";
import { expect, test } from "./support/fixtures.ts";
import { PAY } from "./support/question-form.ts";
import { seedSubject } from "./support/seed.ts";

test("the guide's site gets an income proof from a person who asks about themselves", async ({ visit, market }) => {
  const subject = await seedSubject(market);
  await market.fund(subject.address, 100);
  const { page } = await visit({ user: await subject.user() });
  const settings = test.info().outputPath("site.json");
  writeFileSync(settings, JSON.stringify({ ...market.site, papers: subject.papers }));
  const site = await startGuideSite(settings, await freePorts(1));
  try {
    await page.goto(site.url);
    await page.getByRole("link", { name: "Show your income" }).click();
    await expect(page.getByText(`${site.url}/`, { exact: true })).toBeVisible();
    await page.getByRole("button", { name: "Unlock my records" }).click();
    await page.getByRole("button", { name: "Show me the answer first" }).click();
    await expect(page.getByText(/^Yes: /).first()).toBeVisible();
    await page.getByRole("button", { name: "I agree" }).click();
    await page.getByRole("button", { name: PAY }).click();
    await page.getByRole("button", { name: `Take the receipt to ${new URL(site.url).host}` }).click();
    await expect(page.getByText("The flat is yours to see.")).toBeVisible();
    expect(page.url()).toBe(`${site.url}/`);
  } finally {
    await site.stop();
  }
});
