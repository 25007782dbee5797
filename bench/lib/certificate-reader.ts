// One reader with four checkers: the SDK, the CLI, the web app and the web component.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Certificate, checkCertificate, encodeCertificate } from "@quorate/sdk";
import { certificateLinkPart } from "@quorate/sdk/internal/certificates";
import type { Browser, Page } from "playwright-core";
import { generatePrivateKey } from "viem/accounts";
import { openResultPage } from "../../packages/sdk/src/testing/result-page.ts";
import { quorate } from "../../test/e2e/cli/quorate.ts";
import type { WebMarket } from "../../test/e2e/web/support/local-market.ts";
import { contextOptions } from "../../test/e2e/web/support/visitor.ts";
import type { ShownVerdict } from "../../test/integration/sdk/unfair-jobs.ts";

/** A user who trusts the local market and its providers, and has no other requirements. */
export type Reader = {
  /**
   * What each checker displays of a certificate. With `again`, the command line and the web app have to get the same
   * result.
   */
  ask(
    certificate: Certificate,
    options?: { readonly again?: boolean },
  ): Promise<Readonly<Record<string, ShownVerdict>>>;
};

const TIMEOUT_MS = 120_000;
/** The web app also knows the founding providers, so it adds this to the caveat about strangers. */
const FOUNDERS = " or a current founding provider";

/** Gives a new reader the same trust list in every checker. */
export async function startReader(local: WebMarket, browser: Browser): Promise<Reader> {
  const { chainId, market, queryMarket, rpc } = local.network;
  const options = {
    accepts: { chainId, market },
    rpc,
    knownProviders: local.providers.map(({ provider }) => provider),
  };
  const trust = { version: 1, allow: local.providers };
  const home = join(local.folder, "reader");
  mkdirSync(home, { recursive: true });
  writeFileSync(join(home, "trust.json"), JSON.stringify(trust));
  const settings = { [`trust/${[chainId, market, queryMarket].join("-").toLowerCase()}`]: trust };
  const user = { privateKey: generatePrivateKey(), stored: { settings } };
  const context = await browser.newContext(contextOptions(local, { user, language: "en-GB" }));
  context.setDefaultTimeout(TIMEOUT_MS);

  async function askSdk(text: string): Promise<ShownVerdict> {
    const { sentence, explanation, facts } = await checkCertificate(text, options);
    return { sentence, text: `${explanation} ${facts.find(({ id }) => id === "program")?.text}` };
  }

  async function askCommand(text: string, again: boolean): Promise<ShownVerdict> {
    const file = join(home, "certificate.json");
    writeFileSync(file, text);
    const args = ["check", file, ...(again ? ["--again"] : []), "--market", market, "--rpc", ...rpc];
    const { stdout, stderr } = await quorate(args, { home });
    const printed = stdout.length > 0 ? stdout.toString() : stderr.replace(/^CERTIFICATE_REFUSED: /, "");
    const [verdict = ""] = printed.split("\n\n");
    return { sentence: verdict.split("\n")[0] ?? "", text: `${verdict} ${/^Program: .*/m.exec(printed)}` };
  }

  async function askApp(certificate: Certificate, again: boolean): Promise<ShownVerdict> {
    await using page = await context.newPage();
    const problems: string[] = [];
    page.on("pageerror", ({ message }) => problems.push(message));
    page.on("requestfailed", (request) => problems.push(`${request.url()}: ${request.failure()?.errorText}`));

    await page.goto(new URL(`#/certificate/${certificateLinkPart(certificate)}`, local.url).href);
    try {
      return await readApp(page, again);
    } catch (cause) {
      const shown = await page.locator("body").textContent();
      throw new Error(["The web app shows:", shown, ...problems].join("\n"), { cause });
    }
  }

  async function askElement(text: string): Promise<ShownVerdict> {
    await using page = await openResultPage(browser, text, options);
    const sentence = `${await page.getByRole("heading").textContent({ timeout: TIMEOUT_MS })}`;
    const program = await page.getByText(/^Program: /).allTextContents();
    return { sentence, text: `${await page.locator(".verdict").textContent()} ${program}` };
  }

  return {
    async ask(certificate, { again = false } = {}) {
      const text = encodeCertificate(certificate);
      const [sdk, command, app, element] = await Promise.all([
        askSdk(text),
        askCommand(text, again),
        askApp(certificate, again),
        askElement(text),
      ]);
      // The web app shows the account on a line of its own.
      const sentences = new Set([sdk, command, app, element].map(({ sentence }) => sentence.split(" Account 0x")[0]));
      if (sentences.size > 1) throw new Error(`The checkers disagree:\n${[...sentences].join("\n")}`);
      return { sdk, command, app, element };
    },
  };
}

async function readApp(page: Page, again: boolean): Promise<ShownVerdict> {
  const verdict = page.getByRole("region", { name: "Verdict" });
  const lead = verdict.locator(":scope > p").first();
  const readSentence = async (): Promise<string> => `${await lead.textContent()}`.replace(FOUNDERS, "");

  // Only an accepted certificate has the button.
  if (again && (await readSentence()).startsWith("Accepted")) {
    await page.getByRole("button", { name: "Run it again here" }).click();
    await page.getByText("Same result here.").waitFor();
  }

  const sentence = await readSentence();
  const program = await page.locator("dt:text-is('Program') + dd").allTextContents();
  return { sentence, text: `${await verdict.textContent()} ${program}` };
}
