import { expect, test } from "./support/fixtures.ts";
import { arrive, looks } from "./support/newcomer.ts";

for (const look of looks({ size: "desktop", colorScheme: "dark" })) {
  test(`a newcomer asks about the demo person and reads a proven answer: ${look.size}, ${look.colorScheme}, keyboard only`, async ({
    visit,
  }) => {
    const { page, press, sees, open } = await arrive(visit, look);
    await press("link", "Ask about a person");
    await press("button", /^Ask about /);
    await expect(page.getByText("Their records are at", { exact: true })).toBeVisible();
    await expect(page.getByText("Connect a wallet to continue.")).toBeVisible();
    await press("button", "Connect a wallet");
    await press("button", "Use a test wallet");
    await press("button", "Create the request");
    await press("link", /^See what .* sees$/);
    await expect(page.getByText("Yes, it's true")).toBeVisible();
    await sees("consent");
    await press("button", "I agree");
    await press("link", "Back to the question");
    await press("button", "Get the price");
    await press("button", "Pay and ask");
    await expect(
      page.getByText(/^Yes: annual income is at least 100\u202f000 USD on \d{4}-\d{2}-\d{2}\.$/),
    ).toBeVisible();
    await page.waitForFunction(() => document.title.startsWith("✓ Done: "));
    await sees("answer");
    await open("#/account");
    const spent = page.getByRole("region", { name: "Ledger" }).getByRole("row").filter({ hasText: "Payment" });
    const asked = spent.getByRole("link", { name: /^About .*: Is it true that annual income is at least 100/ });
    await expect(asked).toBeVisible();
    await sees("spending");
    await asked.press("Enter");
    await expect(page.getByText(/^Yes: annual income/)).toBeVisible();
  });
}
