import type { Page } from "@playwright/test";
import type { IdentityDocument } from "@quorate/proofs";
import { testPeople } from "@quorate/sdk/testing";
import { expect, test } from "./support/fixtures.ts";
import { type Lender, startLender } from "./support/lender.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { seedEmployee } from "./support/seed.ts";

// The page asks the data provider whether it knows a key, and a no is HTTP 403.
const PHONE = { size: "phone", hasTouch: true, expectsConsole: /status of 403/ } as const;

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();

async function fillId(page: Page, { name, birthDate, documentNumber }: IdentityDocument): Promise<void> {
  await page.getByLabel(/^Name/).fill(name);
  await page.getByLabel(/birth/i).fill(birthDate);
  await page.getByLabel(/number/i).fill(documentNumber);
}

async function apply(page: Page, lender: Lender, papers: IdentityDocument): Promise<void> {
  await page.goto(lender.url);
  await fillId(page, papers);
  await savePicture(page, "lender-form");
  await press(page, "Verify my income");
  await expect(page.getByText(/annual income is at least 100,000 USD/).first()).toBeVisible();
}

async function expectScreen(page: Page, name: string, text: string | RegExp): Promise<void> {
  await expect(page.getByText(text).first()).toBeVisible();
  await savePicture(page, `lender-${name}`);
  await assertFits(page, name);
  await assertAccessible(page, name);
}

test("an applicant with a phone and no wallet enrolls, agrees and is approved", async ({ visit, market }) => {
  await using lender = await startLender(market);
  const { papers, code } = await seedEmployee(market);
  const { page } = await visit(PHONE);

  // The lender spells the name differently from the data provider.
  await apply(page, lender, { ...papers, name: "EXAMPLE, Robin" });
  await expectScreen(page, "key", "New here");
  await press(page, "Make a recovery key");
  await page.getByText("I've saved it outside this device.").click();
  await press(page, "Use this key");

  await expectScreen(page, "code", "Enter your code");
  await page.getByLabel("Your code", { exact: true }).fill(code);
  await fillId(page, papers);
  await press(page, "Link my records");

  await lender.killAndRestart();
  await expectScreen(page, "review", /^Yes: annual income/);
  await press(page, "I agree");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Approved");
  await expectScreen(page, "approved", /^Yes: annual income/);

  await test.step("their record can't answer a friend's link", async () => {
    await apply(page, lender, { name: "Sam Friend", birthDate: "1991-02-03", documentNumber: "F7654321" });
    await press(page, "Show me");
    await expectScreen(page, "friend", "ID details that don't match your record");
    await expect(page.getByRole("button", { name: "I agree" })).toBeHidden();
  });
});

test("one applicant gets a no, and another declines", async ({ visit, market }) => {
  await using lender = await startLender(market);
  const { page } = await visit(PHONE);

  await apply(page, lender, testPeople.below);
  await press(page, "I agree");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Not approved");
  await expectScreen(page, "no", /^No: /);

  await apply(page, lender, testPeople.declines);
  await press(page, "Decline");
  await expectScreen(page, "decline", "Nothing was signed or sent.");
  // Each application keeps its own decision, and the lender doesn't know of the refusal yet.
  const cookies = (await page.context().cookies()).filter(({ name }) => name === "secret");
  const statuses = cookies.map(async ({ path }) => (await (await page.request.post(lender.url + path)).json()).status);
  expect((await Promise.all(statuses)).sort()).toEqual(["no", "pending"]);

  await press(page, "Tell them I decline");
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("You declined");
});
