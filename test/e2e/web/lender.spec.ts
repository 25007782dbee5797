import type { Page } from "@playwright/test";
import { registerSubject } from "@quorate/domain";
import type { IdentityDocument } from "@quorate/proofs";
import { testPeople } from "@quorate/sdk/testing";
import { expect, test, type Visit } from "./support/fixtures.ts";
import { type Lender, startLender } from "./support/lender.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { createJob, importJobs, openPayroll } from "./support/payroll.ts";

/** What a phone's browser leaves for the page. */
const VIEWPORT = { width: 390, height: 664 };

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).tap();
const expectHeading = (page: Page, text: string) => expect(page.getByRole("heading", { level: 1 })).toHaveText(text);

/** Fills in the lender's form, on a phone with empty storage. */
async function apply(visit: Visit, lender: Lender, papers: IdentityDocument, language = "en"): Promise<Page> {
  const { page } = await visit({ hasTouch: true, isIdle: true, language });
  await page.setViewportSize(VIEWPORT);
  await page.goto(lender.url);
  await page.getByLabel(/^Name/).fill(papers.name);
  await page.getByLabel(/birth/i).fill(papers.birthDate);
  await page.getByLabel(/number/i).fill(papers.documentNumber);
  await savePicture(page, "lender-form");
  await press(page, "Verify my income");
  return page;
}

async function signIn(page: Page, reference: string, button = "Sign in"): Promise<void> {
  await press(page, button);
  await page.getByLabel("employee number").fill(reference);
  await savePicture(page, "lender-login");
  await press(page, "Log in");
}

/** Checks a screen of the consent page. */
async function expectScreen(page: Page, name: string, heading: string): Promise<void> {
  await expectHeading(page, heading);
  await savePicture(page, `lender-${name}`);
  for (const button of await page.getByRole("button").all()) await expect(button).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole("main")).not.toContainText(/0x|wallet|block|[A-Z]_[A-Z]/);
  await assertFits(page, name);
  await assertAccessible(page, name);
}

test("applicants get from the lender's form to a decision on a phone", async ({ visit, market }) => {
  await using lender = await startLender(market);
  const payroll = await openPayroll(market);
  const job = createJob(131_313, "Robin Quincy Example");
  await importJobs(payroll, [job]);

  await test.step("a first-time applicant signs in and agrees", async () => {
    const page = await apply(visit, lender, { ...job.papers, name: "EXAMPLE, Robin Q." });
    await expectScreen(page, "start", "Someone's asking about you");
    await signIn(page, job.reference);
    await expectScreen(page, "review", "May we tell them yes?");
    await expect(page.getByText("131,313 USD")).toBeInViewport();

    await lender.killAndRestart();
    await press(page, "I agree");
    await expectHeading(page, "Approved");
    await expect(page.getByText(/^Yes: annual income/)).toBeVisible();
    await savePicture(page, "lender-approved");
    await assertFits(page, "approved");
    await assertAccessible(page, "approved");
  });

  await test.step("after payday, the same taps work with empty storage", async () => {
    await importJobs(payroll, [{ ...job, income: 131_650 }]);
    const page = await apply(visit, lender, job.papers);
    await signIn(page, job.reference);
    await expectScreen(page, "payday", "May we tell them yes?");
    await expect(page.getByText("131,650 USD")).toBeInViewport();
    await press(page, "I agree");
    await expectHeading(page, "Approved");
  });

  await test.step("a friend's login can't agree, and their own gives a no", async () => {
    const page = await apply(visit, lender, testPeople.below);
    await signIn(page, job.reference);
    await expectScreen(page, "wrong-login", "This question doesn't match your account");
    await expect(page.getByRole("button", { name: "I agree" })).toBeHidden();

    await signIn(page, "T-below", "Use another account");
    await expectScreen(page, "no", "May we tell them no?");
    await press(page, "I agree");
    await expectHeading(page, "Not approved");
  });

  await test.step("someone enters a code in German, and declines", async () => {
    const page = await apply(visit, lender, job.papers, "de");
    await page.getByRole("link", { name: "Ich habe einen Code" }).tap();
    await expectScreen(page, "code", "Geben Sie Ihren Code ein");
    await page.getByLabel("Ihr Code").fill((await registerSubject({ ...payroll, reference: job.reference })).code);
    await page.keyboard.press("Enter");
    await expectScreen(page, "german", "Dürfen wir mit Ja antworten?");
    await press(page, "Ablehnen");
    await expectHeading(page, "You declined");
    await savePicture(page, "lender-declined");
  });
});
