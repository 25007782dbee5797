import type { Newcomer } from "../support/newcomer.ts";

/** A newcomer asks a question about the demo person, answers it in their place, and pays with a test wallet. */
export async function tryAlone({ page, press, sees, open }: Newcomer): Promise<void> {
  await press("link", "Ask about a person");
  await press("button", /^Ask about /);
  await page.getByText("Their records are at", { exact: true }).waitFor();
  await page.getByText("Connect a wallet to continue.").waitFor();
  await press("button", "Connect a wallet");
  await press("button", "Use a test wallet");
  await press("button", "Create the request");
  await press("link", /^See what .* sees$/);
  await page.getByText("Yes, it's true").waitFor();
  await sees("consent");
  await press("button", "I agree");
  await press("link", "Back to the question");
  await press("button", "Get the price");
  await press("button", "Pay and ask");
  await page
    .getByText(/^Yes: annual income is at least 100\u202f000 USD on \d{4}-\d{2}-\d{2}\.$/)
    .waitFor({ timeout: 120_000 });
  await page.waitForFunction(() => document.title.startsWith("✓ Done: "));
  await sees("answer");
  await open("#/account");
  const spent = page.getByRole("region", { name: "What you spent" });
  const asked = spent.getByRole("link", { name: /^About .*: Is it true that annual income is at least 100/ });
  await asked.waitFor();
  await sees("spending");
  await asked.press("Enter");
  await page.getByText(/^Yes: annual income/).waitFor();
}
