// A press on "Ask for consent" always ends in a request or in a reason that stays.

import type { Page } from "@playwright/test";
import { testPeople } from "@quorate/sdk/testing";
import { reloadTooEarly, reloadWhenSaved } from "./support/drafts.ts";
import { expect, test, type Visit } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { assertFits, savePicture } from "./support/looks.ts";
import { holdRequests } from "./support/network.ts";
import { fillIdentity } from "./support/question-form.ts";

test.use({ hasDelays: true });

const createButton = (page: Page) => page.getByRole("button", { name: "Ask for consent", disabled: false });
const QUESTION_PAGE = /#\/questions\/./;

/** Holds back the data providers' answers until the returned function is called. */
function holdProviders(page: Page, { network }: WebMarket): Promise<() => void> {
  return holdRequests(page, (request) => network.domains.some((url) => request.url().startsWith(url)));
}

/** Opens the form for a question about a test person, with all but the value filled in. */
async function openForm(visit: Visit): Promise<Page> {
  const { page, open } = await visit({ wallet: { isConnected: true }, dollars: 0 });
  await open("#/ask");
  await fillIdentity(page, testPeople.above);
  return page;
}

/** Opens the completed form about the demo person, and keeps it waiting for the data provider until `release` is called. */
async function openLoadingForm(visit: Visit, market: WebMarket): Promise<{ page: Page; release: () => void }> {
  const { page, open } = await visit({ wallet: { isConnected: true }, dollars: 0 });
  await open("#/ask?demo=yes");
  await expect(page.getByRole("textbox", { name: "Value" })).toHaveValue("100000");
  const release = await holdProviders(page, market);
  await reloadWhenSaved(page);
  return { page, release };
}

test("a press before the data provider has answered creates the request once it has", async ({ visit, market }) => {
  const { page, release } = await openLoadingForm(visit, market);

  await createButton(page).click();
  release();
  await expect(page).toHaveURL(QUESTION_PAGE);
});

test("typing takes back a press that still waits for the data provider", async ({ visit, market }) => {
  const { page, release } = await openLoadingForm(visit, market);

  await createButton(page).click();
  await expect(page.getByText("Waiting for the data provider")).toBeVisible();
  await page.getByRole("textbox", { name: "Your name" }).fill("Harbor B");
  await expect(createButton(page)).toBeVisible();
  release();
  await expect(page.getByText("You pay only after they agree.")).toBeVisible();
  await createButton(page).click();
  await expect(page).toHaveURL(QUESTION_PAGE);
});

test("an early press on an incomplete form says what's missing, and completing it sends nothing", async ({
  visit,
  market,
}) => {
  const { page, open } = await visit({ wallet: { isConnected: true }, dollars: 0 });
  const release = await holdProviders(page, market);
  await open("#/ask");
  await createButton(page).click();
  await expect(page.getByText("Waiting for the data provider")).toBeVisible();
  release();

  const hint = page.getByText("You pay only after they agree.");
  await expect(createButton(page)).toBeVisible();
  await expect(hint).toBeHidden();
  await page.getByRole("textbox", { name: "Value" }).fill("90000");
  await fillIdentity(page, testPeople.above);
  await expect(hint).toBeVisible();
  await createButton(page).click();
  await expect(page).toHaveURL(QUESTION_PAGE);
});

test("a press right after typing uses what was typed, and canceling ends the link", async ({ visit }) => {
  const page = await openForm(visit);
  const button = await createButton(page).elementHandle();
  await page.getByRole("textbox", { name: "Value" }).focus();
  // In one task, so the preview of the question, which lags behind typing, can't catch up.
  await button?.evaluate(async (element: HTMLElement) => {
    document.execCommand("insertText", false, "90000");
    await Promise.resolve();
    element.click();
  });
  await expect(page).toHaveURL(QUESTION_PAGE);
  await expect(page.getByText(/at least 90,000 USD/).first()).toBeVisible();

  const link = await page.getByRole("link", { name: "Link for them" }).getAttribute("href");
  await page.getByRole("button", { name: "Cancel and edit" }).click();
  await expect(page.getByRole("textbox", { name: "Value" })).toHaveValue("90000");
  const response = await fetch(`${link}`);
  expect(await response.text()).toContain("work anymore");
});

test("an error stands at its field, and a press leads to it", async ({ visit }) => {
  const page = await openForm(visit);
  const value = page.getByRole("textbox", { name: "Value" });
  const birthDate = page.getByLabel("Birth date");

  await createButton(page).click();
  await expect(value).toBeFocused();
  await expect(value).toHaveAccessibleDescription("Enter a number.");
  await value.fill("€100,000");
  await expect(value).toHaveAccessibleDescription("Enter an amount in USD.");

  await birthDate.fill("0090-01-01");
  await createButton(page).click();
  await expect(birthDate).toBeFocused();
  await expect(birthDate).toHaveAccessibleDescription(/before 1900/);
  await assertFits(page, "errors");
  await savePicture(page, "ask-errors");

  await value.fill("$100,000");
  await expect(page.getByText(/is at least 100,000 USD/)).toBeVisible();
});

test("a question about someone else has neither the first person's name nor their title", async ({ visit }) => {
  const { page, open } = await visit({ wallet: { isConnected: true }, dollars: 0 });
  await open("#/ask?demo=yes");
  await page.getByRole("textbox", { name: "Title, only for you" }).fill("Loan 4711");
  await createButton(page).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Loan 4711");

  await page.getByRole("button", { name: "Cancel and edit" }).click();
  await expect(page.getByRole("textbox", { name: "Title, only for you" })).toHaveValue("Loan 4711");
  await fillIdentity(page, testPeople.below);
  await createButton(page).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("About Blake Below");
});

test("the question form warns before a reload would lose a change", async ({ visit }) => {
  const { page, open } = await visit();
  await open("#/ask?demo=yes");
  const value = page.getByRole("textbox", { name: "Value" });
  await expect(value).toHaveValue("100000");
  await reloadTooEarly(page, () => value.fill("64000"));
  await expect(value).toHaveValue("64000");
});
