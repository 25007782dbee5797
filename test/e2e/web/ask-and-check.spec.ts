import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Page } from "@playwright/test";
import type { ExpectedStatement, IdentityDocument } from "@quorate/proofs/internal";
import type { CheckedReceipt, CheckReceiptInput } from "@quorate/receipt-check/internal";
import { build } from "esbuild";
import { chooseFile } from "./support/files.ts";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { createJob, importJobs, openPayroll } from "./support/payroll.ts";
import { fillIdentity, hrefOf, PAY } from "./support/question-form.ts";
import { readCode } from "./support/read-code.ts";
import { restrictBrowser } from "./support/restricted.ts";
import type { Visitor } from "./support/visitor.ts";

const WORDS = /annual income is at least 104,250 USD as of [\w ,]+ \d{4}/;
/** The embedded element has no reader's language. */
const EMBEDDED_WORDS = /^Yes: annual income is at least 104\u202f250 USD on \d{4}-\d{2}-\d{2}\.$/;

/** What a phone's browser leaves for the page. */
const VIEWPORT = { width: 390, height: 664 };

async function checkScreen(page: Page, name: string): Promise<void> {
  await page.setViewportSize(VIEWPORT);
  await page.evaluate(() => scrollTo({ top: 0 }));
  await assertFits(page, name);
  await savePicture(page, `check-${name}`);
}

test("a question gets from the form to a checked receipt, with an applicant who only signs in", async ({
  visit,
  market,
}) => {
  const job = createJob(131_313, "Robin Quincy Example Jr.");
  await importJobs(await openPayroll(market), [job]);
  const papers = { ...job.papers, name: "Mx Robin Example" };

  // The asker writes the question; what says nothing is refused in words.
  const asker = await visit({ wallet: "funded" });
  await asker.open("#/ask");
  await asker.connect();
  const { page } = asker;
  const value = page.getByRole("textbox", { name: "Value" });
  await value.fill("0");
  await expect(page.getByText(/would be the same for everyone/).first()).toBeVisible();
  await value.fill("104250");
  // Another tab has a question of its own, and leaves this one alone.
  const other = await asker.tab("#/ask");
  await expect(other.getByRole("textbox", { name: "Value" })).toHaveValue("");
  await other.getByRole("textbox", { name: "Value" }).fill("7");
  await expect(other.getByText(/is at least 7 USD/).first()).toBeVisible();
  await asker.closeTab(other);
  await expect(page.getByText(WORDS).first()).toBeVisible();
  await fillIdentity(page, { ...papers, documentNumber: "TYPO" });
  await page.getByRole("textbox", { name: "Your name" }).fill("Harbor Mortgage");

  const applicant = await visit();
  const askAndSignIn = async (): Promise<void> => {
    await expect(page.getByText(WORDS).first()).toBeVisible();
    await checkScreen(page, "1-form");
    await page.getByRole("button", { name: "Ask for consent" }).click();
    const link = await readCode(page.getByRole("img", { name: "QR code of the link for them" }));
    expect(link).toContain(`${market.network.domains[0]}/consent/`);
    await checkScreen(page, "2-link");

    await applicant.page.goto(link);
    await checkScreen(applicant.page, "3-start");
    await applicant.page.getByRole("button", { name: "Sign in", exact: true }).click();
    await applicant.page.getByLabel("employee number").fill(job.reference);
    await checkScreen(applicant.page, "4-login");
    await applicant.page.getByRole("button", { name: "Log in" }).click();
  };

  // With a typo, the applicant can only decline, and the asker gets the form back.
  await askAndSignIn();
  await expect(applicant.page.getByText("This question doesn't match your account")).toBeVisible();
  await applicant.page.getByRole("button", { name: "Decline" }).click();
  await expect(page.getByText("They declined")).toBeVisible();
  await checkScreen(page, "declined");
  await page.getByRole("button", { name: "Ask again" }).click();
  await page.getByLabel("Document number").fill(papers.documentNumber);
  await page.getByRole("textbox", { name: "Title, only for you" }).fill("Loan 4711");
  await askAndSignIn();

  // The check survives a reload, and the list leads back to it.
  await asker.open("#/questions");
  await page.reload();
  await expect(page.getByText("Waiting for them")).toBeVisible();
  await checkScreen(page, "list");
  await page.getByRole("link", { name: WORDS }).click();

  // This renews the applicant's session, which ends after two idle minutes.
  await applicant.page.reload();
  await expect(applicant.page.getByText("131,313 USD")).toBeVisible();
  await checkScreen(applicant.page, "5-review");
  await applicant.page.getByRole("button", { name: "I agree" }).click();
  await expect(page.getByRole("heading", { name: "They agreed" })).toBeVisible();
  await checkScreen(page, "6-pay");

  // A reload in between loses nothing.
  await page.reload();
  await page.getByRole("button", { name: PAY }).click();
  await expect(page.getByText(new RegExp(`^Yes: ${WORDS.source}\\.$`))).toBeVisible();
  await hrefOf(page, "Link to the receipt");
  expect(
    (await asker.prompts()).filter((method) => method.startsWith("eth_s")),
    "the sealed question, the permit, the transaction",
  ).toStrictEqual(["eth_signTypedData_v4", "eth_signTypedData_v4", "eth_sendTransaction"]);
  const downloading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download the receipt" }).click();
  const file = test.info().outputPath("receipt.json");
  await (await downloading).saveAs(file);

  await checkScreen(page, "7-answer");

  // The answer names its person everywhere, next to the asker's own title.
  await expect(page.getByText(/^The record belongs to Mx Robin Example, born /)).toBeVisible();
  await asker.open("#/questions");
  await expect(page.getByRole("listitem").filter({ hasText: "Loan 4711" })).toContainText("About Mx Robin Example");
  await checkScreen(page, "list-answered");
  await asker.open("#/account");
  await expect(page.getByRole("link", { name: /^Loan 4711: About Mx Robin Example, born / }).first()).toBeVisible();
  expect(readFileSync(file, "utf8")).not.toMatch(/Robin|Loan/);
  await Promise.all([asker.leave(), applicant.leave()]);

  // Whoever is shown the receipt needs no wallet, no storage and no recent browser.
  const stranger = await visit();
  await restrictBrowser(stranger.context);
  await stranger.open("#/check");
  await chooseFile(stranger.page, file);
  await expect(
    stranger.page.getByText(/^The proof is valid, but .*you haven't said that you trust its data provider/),
  ).toBeVisible();
  await stranger.page.getByRole("button", { name: "How it was checked" }).click();
  for (const part of ["Computed here", "Compared with the chain", "Checked by the verifier on chain"]) {
    const item = stranger.page
      .getByRole("listitem")
      .filter({ has: stranger.page.getByRole("heading", { name: part }) });
    await expect(item.getByRole("img", { name: "passed" })).toBeVisible();
  }
  for (const signal of ["The answer, encrypted", "One use of the record", "The provider's data", "The question"]) {
    await expect(stranger.page.getByRole("term").filter({ hasText: signal })).toBeVisible();
  }
  await stranger.page.getByRole("checkbox", { name: /^I trust/ }).click({ force: true });

  // It says about whom once the papers are compared.
  await expect(stranger.page.getByText(/^The proof is valid, but (?!.*trust).*you haven't compared/)).toBeVisible();
  await expect(stranger.page.getByText(new RegExp(`^It claims that ${WORDS.source}\\.$`))).toBeVisible();
  await expect(stranger.page.getByRole("img", { name: "signed profile" })).toHaveCount(0);
  await fillIdentity(stranger.page, { ...papers, documentNumber: "P0" });
  await expect(stranger.page.getByText("Don't rely on this receipt: it doesn't match the ID details.")).toBeVisible();
  await expect(stranger.page.getByText(/annual income|haven't compared/)).toHaveCount(0);
  await fillIdentity(stranger.page, papers);
  await expect(stranger.page.getByText(`The ID details of ${papers.name} match this receipt.`)).toBeVisible();
  await expect(stranger.page.getByText(new RegExp(`^Yes: ${WORDS.source}\\.$`))).toBeVisible();
  await expect(stranger.page.getByText("The receipt is good")).toBeVisible();
  await expect(stranger.page.getByText("transaction hash is unchecked")).toHaveCount(0);
  await checkScreen(stranger.page, "8-receipt");

  // The proof doesn't cover the transaction, so a made-up one is only marked.
  const madeUp = { ...JSON.parse(readFileSync(file, "utf8")), transaction: `0x${"ab".repeat(32)}` };
  await stranger.page.getByRole("link", { name: "Check something else" }).click();
  await stranger.page.getByRole("textbox", { name: "Or paste it" }).fill(JSON.stringify(madeUp));
  await stranger.page.getByRole("button", { name: "Check it" }).click();
  await expect(stranger.page.getByText(/^The proof is valid.* Its transaction hash is unchecked/)).toBeVisible();

  // One that was changed is refused, with what that means.
  const changed = JSON.parse(readFileSync(file, "utf8")) as { statement: { value: string } };
  changed.statement.value = "204250";
  await stranger.page.getByRole("link", { name: "Check something else" }).click();
  await stranger.page.getByRole("textbox", { name: "Or paste it" }).fill(JSON.stringify(changed));
  await stranger.page.getByRole("button", { name: "Check it" }).click();
  await expect(stranger.page.getByText("Don't rely on this receipt: it was changed")).toBeVisible();
  await expect(stranger.page.getByText("RECEIPT_ANSWER")).toBeVisible();

  // A relying party's own page embeds the same check.
  await checkEmbedded(market, stranger, papers, readFileSync(file, "utf8"));
});

type Embedded = {
  defineReceiptElement(): void;
  readonly RECEIPT_CHECKED_EVENT: string;
};

/** A page of a relying party, with nothing of the app but the element. */
async function checkEmbedded(
  { network }: WebMarket,
  { context }: Visitor,
  papers: IdentityDocument,
  receipt: string,
): Promise<void> {
  const entry = fileURLToPath(import.meta.resolve("@quorate/receipt-check"));
  const bundle = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    platform: "browser",
    format: "iife",
    globalName: "receiptCheck",
    logLevel: "silent",
  });
  const page = await context.newPage();
  await page.setContent("<!doctype html><html lang='en'><title>A lender</title><main><h1>A lender</h1></main></html>");
  await page.addScriptTag({ content: bundle.outputFiles[0]?.text ?? "" });
  const { provider, statement } = JSON.parse(receipt) as {
    readonly provider: `0x${string}`;
    readonly statement: ExpectedStatement;
  };
  const options: CheckReceiptInput = {
    accepts: {
      chainId: network.chainId,
      market: network.queryMarket as `0x${string}`,
      providers: [provider],
      verifiers: { "sealed-answer": network.verifiers?.["sealed-answer"] ?? [], scorecard: [] },
      statement,
      person: papers,
    },
    rpc: network.rpc,
  };
  const verdict = await page.evaluate(
    async ({ text, given }) => {
      const { defineReceiptElement, RECEIPT_CHECKED_EVENT } = (window as unknown as { receiptCheck: Embedded })
        .receiptCheck;
      defineReceiptElement();
      const element = document.createElement("quorate-receipt");
      document.querySelector("main")?.append(element);
      const checked = new Promise<CheckedReceipt>((resolve) => {
        element.addEventListener(RECEIPT_CHECKED_EVENT, (event) =>
          resolve((event as CustomEvent<CheckedReceipt>).detail),
        );
      });
      Object.assign(element, { options: given, receipt: text });
      return (await checked).verdict;
    },
    { text: receipt, given: options },
  );
  expect(verdict).toBe("accepted");
  await expect(page.getByRole("heading", { name: /^The receipt is good/ })).toBeVisible();
  await expect(page.getByText(EMBEDDED_WORDS)).toBeVisible();
  await assertAccessible(page, "the embedded check of a receipt");
}
