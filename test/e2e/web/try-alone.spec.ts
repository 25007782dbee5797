import { expect, test } from "./support/fixtures.ts";
import { arrive, looks } from "./support/newcomer.ts";
import { agreeAsDemoPerson, PAY } from "./support/question-form.ts";

for (const look of looks({ size: "desktop", colorScheme: "dark" })) {
  test(`a newcomer asks about the demo person and reads a proven answer: ${look.size}, ${look.colorScheme}, keyboard only`, async ({
    visit,
    market,
  }) => {
    const { page, press, sees, open, clicks } = await arrive(visit, look);
    await open("#/questions");
    await press("link", /^Ask about /);
    await expect(page.getByText("If no answer comes")).toBeVisible();
    await expect(page.getByText("Connect a wallet to continue.")).toBeVisible();
    await sees("ask");
    await press("button", "Use a test wallet");
    await press("button", "Ask for consent");
    const answer = /^Yes: annual income is at least 100,000 USD as of [\w ,]+ \d{4}\.$/;
    await expect(page.getByText(`sign in as ${market.network.demo?.name}`)).toBeVisible();
    await sees("consent");
    const opening = page.context().waitForEvent("page");
    await press("link", "Link for them");
    await agreeAsDemoPerson(await opening, market);
    await expect(page.getByRole("heading", { name: "They agreed" })).toBeVisible();
    await sees("pay");
    await press("button", PAY);
    await expect(page.getByText(answer)).toBeVisible();
    expect(clicks(), "the asker's clicks to the answer, wallet included").toBe(5);
    await page.waitForFunction(() => document.title.startsWith("✓ Done: "));
    await sees("answer");
    await open("#/account");
    const spent = page.getByRole("region", { name: "Ledger" }).getByRole("row").filter({ hasText: "Question" });
    const asked = spent.getByRole("link", { name: /^About .*: Is it true that annual income is at least 100/ });
    await expect(asked).toBeVisible();
    await sees("spending");
    await asked.press("Enter");
    await expect(page.getByText(/^Yes: annual income/)).toBeVisible();
  });
}
