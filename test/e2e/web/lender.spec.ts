import type { Page, Route } from "@playwright/test";
import { registerSubject } from "@quorate/domain/internal";
import type { IdentityDocument } from "@quorate/proofs/internal";
import { testPeople } from "@quorate/sdk/testing";
import { expect, test, type Visit } from "./support/fixtures.ts";
import { type Lender, startLender } from "./support/lender.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { createJob, importJobs, openPayroll } from "./support/payroll.ts";

/** What a phone's browser leaves for the page. */
const VIEWPORT = { width: 390, height: 664 };

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).tap();
const expectHeading = (page: Page, text: string) => expect(page.getByRole("heading", { level: 1 })).toHaveText(text);

async function fillId(page: Page, { name, birthDate, documentNumber }: IdentityDocument): Promise<void> {
  await page.getByLabel(/^Name/).fill(name);
  await page.getByLabel(/birth/i).fill(birthDate);
  await page.getByLabel(/number/i).fill(documentNumber);
}

/** Fills in the lender's form, on a phone with empty storage. */
async function apply(visit: Visit, lender: Lender, papers: IdentityDocument, language = "en"): Promise<Page> {
  // The web app asks the data provider whether it knows a key, and a no is HTTP 403.
  const { page } = await visit({ hasTouch: true, language, expectsConsole: /status of 403/ });
  await page.setViewportSize(VIEWPORT);
  await page.goto(lender.url);
  await fillId(page, papers);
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

/** Reads slowly, asks for more time, and then walks away. */
async function idle(page: Page, name: string, expectOpen: () => Promise<void>): Promise<void> {
  const more = page.getByText("I need more time").filter({ visible: true });
  await page.clock.fastForward(91_000);
  await expect(more).toBeInViewport({ ratio: 1 });
  await savePicture(page, `lender-idle-${name}`);

  // The consent page loads its screen again.
  await Promise.all([name === "review" && page.waitForEvent("load"), more.tap()]);
  await expect(more).toBeHidden();
  await page.clock.fastForward(31_000);
  await expectOpen();
  await page.clock.fastForward(120_000);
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
  const createCode = async () => (await registerSubject({ ...payroll, reference: job.reference })).code;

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
    await expect(page.getByText("Applicant: EXAMPLE, Robin Q.")).toBeVisible();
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

  await test.step("two jobs give no answer until they're added up", async () => {
    const main = createJob(95_000);
    const side = { ...createJob(8_000), papers: main.papers };
    await importJobs(payroll, [main, side]);
    const page = await apply(visit, lender, main.papers);
    await signIn(page, side.reference);
    await expectScreen(page, "two-jobs", "We have to check your record first");

    await importJobs(payroll, [main, side], { addUp: true });
    await page.reload();
    await expectScreen(page, "added-up", "May we tell them yes?");
    await expect(page.getByText("103,000 USD")).toBeInViewport();
    await press(page, "I agree");
    await expectHeading(page, "Approved");
  });

  await test.step("the web app takes the link for an own key, and offers the data provider's page first", async () => {
    const page = await apply(visit, lender, job.papers);
    await expectHeading(page, "Someone's asking about you");
    const link = page.url();
    await page.goto(`${market.url}#/consent`);
    await page.getByLabel("Link or text").fill(link);
    await page.getByRole("link", { name: "See the question" }).tap();
    await expect(page.getByRole("link", { name: /^Continue at/ })).toHaveAttribute("href", link);

    await press(page, "Use my own key here");
    await press(page, "Make a recovery key");
    await page.getByText("I've saved it outside this device.").click();
    await press(page, "Use this key");
    await page.getByLabel("Your code", { exact: true }).fill(await createCode());
    await fillId(page, job.papers);
    await press(page, "Link my records");
    await press(page, "I agree");
    await expectHeading(page, "Approved");
  });

  await test.step("the form shows errors at their fields, and each screen warns before it ends when idle", async () => {
    const { page } = await visit({ hasTouch: true, expectsConsole: /status of 400/ });
    await page.setViewportSize(VIEWPORT);
    await page.clock.install();
    await page.goto(lender.url);
    await fillId(page, { ...job.papers, birthDate: "2999-01-01" });
    await press(page, "Verify my income");
    await expect(page.getByLabel("Birth date")).toHaveAccessibleDescription(/in the future/);
    await savePicture(page, "lender-error");
    await assertAccessible(page, "error");
    await idle(page, "form", () => expect(page.getByLabel("Tax number")).toHaveValue(job.papers.documentNumber));
    await expect(page.getByLabel("Tax number")).toBeEmpty();

    await fillId(page, job.papers);
    await press(page, "Verify my income");
    await signIn(page, job.reference);
    await expectHeading(page, "May we tell them yes?");
    await idle(page, "review", () => expect(page.getByText("131,650 USD")).toBeVisible());
    await expect(page.getByRole("alert")).toHaveText(/signed out of this page/);
    await expectScreen(page, "signed-out", "Someone's asking about you");

    await press(page, "Decline");
    await expectHeading(page, "Your income wasn't checked");
    await idle(page, "decision", () => expectHeading(page, "Your income wasn't checked"));
    await expectHeading(page, "This application is closed here");
    await expect(page.locator("body")).not.toContainText(job.papers.name);
  });

  await test.step("a device that slept during the wait shows no decision, and says that the application stands", async () => {
    const { page } = await visit({ hasTouch: true, expectsConsole: /status of 404/ });
    await page.setViewportSize(VIEWPORT);
    await page.clock.install();
    await page.goto(lender.url);
    await fillId(page, job.papers);
    await press(page, "Verify my income");
    await expectHeading(page, "Someone's asking about you");
    const asked = Promise.withResolvers<Route>();
    await page.route("**/decision/*", asked.resolve, { times: 1 });
    await press(page, "Decline");
    const route = await asked.promise;

    await page.clock.setSystemTime(Date.now() + 180_000);
    await route.continue();
    await expectHeading(page, "This application is closed here");
    await expect(page.getByText("your application stands and we'll be in touch")).toBeVisible();
    await expect(page.locator("body")).not.toContainText("Robin");
    await savePicture(page, "lender-closed");
  });

  await test.step("someone enters a code in German, and declines", async () => {
    const page = await apply(visit, lender, job.papers, "de");
    await page.getByRole("link", { name: "Ich habe einen Code" }).tap();
    await expectScreen(page, "code", "Geben Sie Ihren Code ein");
    await page.getByLabel("Ihr Code").fill(await createCode());
    await page.keyboard.press("Enter");
    await expectScreen(page, "german", "Dürfen wir mit Ja antworten?");
    await press(page, "Ablehnen");
    await expectHeading(page, "Your income wasn't checked");
    await savePicture(page, "lender-declined");
  });
});
