import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type ExpectedStatement, personOf } from "@quorate/proofs";
import { returnedConsent } from "@quorate/sdk/queries";
import type { CheckedReceipt, CheckReceiptOptions } from "@quorate/web/receipt-check";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { assertAccessible } from "../support/looks.ts";
import type { Stage, Visitor } from "../support/stage.ts";
import { playSite, SITE } from "./proveToASite.ts";

const WORDS = /annual income is at least 104\u202f250 USD on \d{4}-\d{2}-\d{2}/;

/**
 * Somebody binds its records to its wallet and hands out its card; a lender asks about it, gets consent by a link, pays, and reads
 * an answer that was really proved; a third one without a wallet checks the receipt, and a receipt that was changed.
 *
 * @param stage - Where it is played; keeps both browsers and the receipt.
 */
export async function askAndCheck(stage: Stage): Promise<void> {
  const { papers, code } = stage.market.enrollee;

  // The subject binds its records to its wallet.
  const subject = await stage.visitor({ wallet: "funded", dollars: 0 });
  await subject.open("#/records");
  await subject.connect();
  await subject.page.getByRole("button", { name: "Unlock my records" }).click();
  await subject.page.getByRole("textbox", { name: "Your code" }).fill(code.toLowerCase().replaceAll("-", " "));
  await fillPapers(subject.page, papers);
  await subject.page.getByRole("button", { name: "Link my records" }).click();
  await subject.page.getByText("Published", { exact: true }).waitFor();
  const card = await hrefOf(subject.page, "Link to your card");

  // The asker writes the question; what says nothing is refused in words.
  const asker = await stage.visitor({ wallet: "funded" });
  await asker.open(card);
  await asker.connect();
  const { page } = asker;
  const value = page.getByRole("textbox", { name: "Value" });
  await value.fill("0");
  await page
    .getByText(/says nothing about anybody/)
    .first()
    .waitFor();
  await value.fill("104250");
  // Another tab has a question of its own, and leaves this one alone.
  const other = await asker.tab("#/ask");
  assert.equal(await other.getByRole("textbox", { name: "Value" }).inputValue(), "");
  await other.getByRole("textbox", { name: "Value" }).fill("7");
  await other
    .getByText(/is at least 7 USD/)
    .first()
    .waitFor();
  await other.close();
  await page.getByText(WORDS).first().waitFor();
  await fillPapers(page, papers);
  await page.getByRole("textbox", { name: "What you call yourself" }).fill("Harbor Mortgage");
  await createRequest(page);
  const request = await longRequest(page);

  // The subject scans a code, reads what would be learned, and consents. The consent comes to the asker by itself.
  await page.getByRole("img", { name: "QR code of the link for them" }).waitFor();
  await page.getByRole("button", { name: "Copy the link", exact: true }).click();
  await page.getByRole("button", { name: "Copied: now send it" }).waitFor();
  const short = await page.evaluate(() => navigator.clipboard.readText());
  assert.ok(short.length < 100 && short.startsWith(stage.market.url), short);
  await subject.open(new URL(short).hash);
  await subject.page.getByText("Nobody has checked this name.").waitFor();
  await subject.page.getByText("They call themselves “Harbor Mortgage”.").waitFor();
  await subject.page.getByText("Yes, it's true").waitFor();
  await subject.page.getByRole("heading", { name: "What stays hidden" }).waitFor();
  await subject.page.getByRole("button", { name: "I agree" }).click();
  await subject.page.getByText("They have your consent.").waitFor();
  await page.getByText("You have their consent.").waitFor();

  // The long link may name a page of the asker's site, which gets the consent in the fragment.
  await playSite(subject.context);
  const back = `${SITE}apply`;
  const tab = await subject.tab(`${request}?${new URLSearchParams({ back })}`);
  await tab.getByText(back, { exact: true }).waitFor();
  await tab.getByRole("link", { name: "Go back to harbor.localhost" }).click();
  await tab.waitForURL(`${back}#**`);
  const [queryId] = /0x[0-9a-f]{64}$/.exec(page.url()) ?? [];
  assert.ok(queryId !== undefined);
  assert.equal(returnedConsent(tab.url(), queryId as `0x${string}`)?.query, queryId);

  // A reload in between loses nothing.
  await page.reload();
  await page.getByRole("button", { name: "Get the price" }).click();
  await page.getByRole("button", { name: "Pay and ask" }).click();
  await page.getByText(new RegExp(`^Yes: ${WORDS.source}\\.$`)).waitFor({ timeout: 120_000 });
  const receiptLink = await hrefOf(page, "Link to the receipt");
  assert.deepEqual(
    (await asker.prompts()).filter((method) => method.startsWith("eth_s")),
    ["eth_signTypedData_v4", "eth_signTypedData_v4", "eth_sendTransaction"],
    "the sealed question, the permit, the transaction",
  );
  const downloading = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download the receipt" }).click();
  const file = join(stage.market.folder, "receipt.json");
  await (await downloading).saveAs(file);

  // The subject sees who asked.
  await subject.open("#/records");
  await subject.page.getByText("Answered", { exact: true }).waitFor();
  assert.ok(asker.privateKey !== undefined && subject.privateKey !== undefined);
  stage.kept.asker = { storage: await asker.storage(), privateKey: asker.privateKey };
  stage.kept.subject = { storage: await subject.storage(), privateKey: subject.privateKey };
  await Promise.all([asker.leave(), subject.leave()]);

  // Whoever is shown the receipt needs no wallet.
  const stranger = await stage.visitor();
  await stranger.open("#/check");
  await takeFile(stranger.page, file);
  await stranger.page.getByText("The proof is good. Do you trust the data provider?").waitFor();
  await stranger.page.getByRole("button", { name: "How it was checked" }).click();
  for (const part of ["Computed here", "Compared with the chain", "Checked by the verifier on chain"]) {
    const item = stranger.page
      .getByRole("listitem")
      .filter({ has: stranger.page.getByRole("heading", { name: part }) });
    await item.getByRole("img", { name: "passed" }).waitFor();
  }
  for (const signal of ["The answer, encrypted", "One use of the record", "The provider's data", "The question"]) {
    await stranger.page.getByRole("term").filter({ hasText: signal }).waitFor();
  }
  await stranger.page.getByRole("checkbox", { name: /^I trust/ }).click({ force: true });

  // It says about whom once the papers are compared.
  await stranger.page.getByText("The proof is good. Is it theirs?").waitFor();
  await fillPapers(stranger.page, { ...papers, documentNumber: "P0" });
  await stranger.page.getByText("This receipt isn't theirs").waitFor();
  await fillPapers(stranger.page, papers);
  await stranger.page.getByText(`Yes, it's about ${papers.name}.`).waitFor();
  await stranger.page.getByText("The receipt is good").waitFor();

  // One that was changed is refused, with what that means.
  const changed = JSON.parse(readFileSync(file, "utf8")) as { statement: { value: string } };
  changed.statement.value = "204250";
  await stranger.page.getByRole("link", { name: "Check something else" }).click();
  await stranger.page.getByRole("textbox", { name: "Or paste it" }).fill(JSON.stringify(changed));
  await stranger.page.getByRole("button", { name: "Check it" }).click();
  await stranger.page.getByText("Don't rely on this receipt: it was changed").waitFor();
  await stranger.page.getByText("RECEIPT_ANSWER").waitFor();

  // A relying party's own page embeds the same check.
  await checkEmbedded(stage, stranger, readFileSync(file, "utf8"));

  stage.kept.answeredQuestion = queryId as `0x${string}`;
  stage.kept.consentLink = request;
  stage.kept.receiptLink = receiptLink;
}

/** Fills in papers where the page asks for them. */
export async function fillPapers(page: Page, papers: Stage["market"]["enrollee"]["papers"]): Promise<void> {
  await page.getByLabel("Name", { exact: true }).fill(papers.name);
  await page.getByLabel("Birth date").fill(papers.birthDate);
  await page.getByLabel("Document number").fill(papers.documentNumber);
}

/** Somebody who has enrolled unlocks its records; returns where the link that asks about it leads. */
export async function unlockCard(subject: Visitor): Promise<string> {
  await subject.open("#/records");
  await subject.page.getByRole("button", { name: "Unlock my records" }).click();
  return await hrefOf(subject.page, "Link to your card");
}

/** Consents on the page of a request; returns the consent as it is handed to the asker. */
export async function giveConsent(page: Page): Promise<string> {
  await page.getByRole("button", { name: "I agree" }).click();
  await page.getByRole("button", { name: "Copy the consent" }).click();
  await page.getByRole("button", { name: "Copied: now send it" }).waitFor();
  return await page.evaluate(() => navigator.clipboard.readText());
}

/** The link that holds the whole request for consent, for whoever has no relay in common. */
export async function longRequest(page: Page): Promise<string> {
  await page.getByRole("button", { name: "Send it another way" }).click();
  return await hrefOf(page, "Link to the request for consent");
}

/** Where a link leads, once it is there. */
export async function hrefOf(page: Page, name: string): Promise<string> {
  const href = await page.getByRole("link", { name }).getAttribute("href");
  assert.ok(href !== null);
  assert.ok(href.startsWith("#/"), `${name} leads to a page of the app`);
  return href;
}

type Embedded = {
  defineReceiptElement(): void;
  readonly RECEIPT_CHECKED_EVENT: string;
};

/** A page of a relying party, with nothing of the app but the element. */
async function checkEmbedded({ market }: Stage, { context }: Visitor, receipt: string): Promise<void> {
  const { network } = market;
  const entry = fileURLToPath(import.meta.resolve("@quorate/web/receipt-check"));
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
  const options: CheckReceiptOptions = {
    accepts: {
      chainId: network.chainId,
      market: network.queryMarket as `0x${string}`,
      providers: [provider],
      verifiers: { "sealed-answer": network.verifiers?.["sealed-answer"] ?? [], scorecard: [] },
      statement,
      person: personOf(market.enrollee.papers),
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
  assert.equal(verdict, "accepted");
  await page.getByRole("heading", { name: "The receipt is good." }).waitFor();
  await page.getByText(new RegExp(`^Yes: ${WORDS.source}\\.$`)).waitFor();
  await assertAccessible(page, "the embedded check of a receipt");
}

async function takeFile(page: Page, file: string): Promise<void> {
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("button", { name: "Choose a file" }).click();
  await (await choosing).setFiles(file);
}

/** Creates the request once card and price are there: until then, the button only says what's missing. */
export async function createRequest(page: Page): Promise<void> {
  for (const hasText of [/^Added$/, /^25 tUSD$/]) await page.getByRole("definition").filter({ hasText }).waitFor();
  await page.getByRole("button", { name: "Create the request" }).click();
}
