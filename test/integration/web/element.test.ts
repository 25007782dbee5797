// The element <quorate-receipt> on a page of a relying party, in Chromium. What a check finds is tested elsewhere.
import assert from "node:assert/strict";
import { after, before, beforeEach, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import type { CheckVerdict, JudgedReceipt, ReceiptElement } from "@quorate/receipt-check/internal";
import { build } from "esbuild";
import type { Browser, Page } from "playwright-core";
import { launchChromium } from "../../../scripts/lib/chromium.ts";

/** What the page records about the element. */
type Life = { readonly checks: unknown[]; readonly events: string[] };
type Scope = { element: ReceiptElement; life: Life; receiptCheck: { defineReceiptElement(): void } };

const accepts = {
  chainId: 31_337,
  market: "0x00000000000000000000000000000000000000b2",
  providers: ["0x00000000000000000000000000000000000000A1"],
  verifiers: { "sealed-answer": [], scorecard: [] },
  statement: "anything",
  person: "anybody",
};

describe("<quorate-receipt>", { timeout: 120_000 }, () => {
  let browser: Browser;
  let script: string;
  let page: Page;

  before(async () => {
    const entry = fileURLToPath(import.meta.resolve("@quorate/receipt-check"));
    const [bundle, launched] = await Promise.all([
      build({
        entryPoints: [entry],
        bundle: true,
        write: false,
        platform: "browser",
        format: "iife",
        globalName: "receiptCheck",
        logLevel: "silent",
      }),
      launchChromium(),
    ]);
    script = bundle.outputFiles[0]?.text ?? "";
    browser = launched;
  });
  after(() => browser?.close());

  beforeEach(async () => {
    page = await browser.newPage();
    await page.setContent("<!doctype html><html lang='en'><title>A lender</title><main></main></html>");
    await page.addScriptTag({ content: script });
    await page.evaluate(() => {
      const scope = window as unknown as Scope;
      scope.receiptCheck.defineReceiptElement();
      scope.element = document.createElement("quorate-receipt");
      scope.life = { checks: [], events: [] };
      for (const name of ["quorate-receipt-checked", "quorate-receipt-problem"] as const) {
        scope.element.addEventListener(name, ({ type, detail }) => {
          const { verdict, code } = detail as { verdict?: string; code?: string };
          scope.life.events.push(`${type.replace("quorate-receipt-", "")} ${verdict ?? code}`);
        });
      }
      document.querySelector("main")?.append(scope.element);
    });
  });

  /** Makes the element reach the given verdict for any input. */
  const stubVerdict = (verdict: CheckVerdict, answer: boolean): Promise<void> =>
    page.evaluate(
      (found) => {
        const { element, life } = window as unknown as Scope;
        element.checker = async (given) => {
          life.checks.push(given);
          return found as unknown as JudgedReceipt;
        };
      },
      {
        verdict,
        answer,
        isYes: verdict === "accepted" && answer,
        statement: "income is at least 100,000 EUR",
        facts:
          verdict === "refused"
            ? { refusal: "" }
            : {
                answer,
                chain: { unanchored: "not-asked", unknown: "unknown" }[verdict as string] ?? "confirmed",
                isProviderTrusted: verdict !== "untrusted",
                question: verdict === "unspecified" ? "open" : "expected",
                person: verdict === "unspecified" ? "open" : "expected",
                hasIdDetails: true,
              },
        askerPresent: false,
        steps: [],
        signals: [],
      },
    );
  const lifeOf = (): Promise<Life> => page.evaluate(() => (window as unknown as Scope).life);

  test("checks unchanged values once, however often a framework sets them", async () => {
    await stubVerdict("accepted", true);
    const life = await page.evaluate(async (given) => {
      const { element, life } = window as unknown as Scope;
      const draw = (value: string, maxAgeS: number): void => {
        element.options = { accepts: { ...given, maxAgeS }, rpc: ["http://127.0.0.1:1"], onStep: () => {} } as never;
        element.receipt = { value };
      };
      // Like a page that rerenders on every event from the element.
      element.addEventListener("quorate-receipt-checked", () => draw("a", 5));
      for (let n = 0; n < 5; n++) draw("a", 5);
      await new Promise((resolve) => setTimeout(resolve, 0));
      const once = life.checks.length;
      element.receipt = { value: "b" };
      await new Promise((resolve) => setTimeout(resolve, 0));
      return { once, events: life.events };
    }, accepts);
    assert.equal(life.once, 1);
    assert.ok(life.events.length >= 2, "another receipt is checked");
  });

  test("says what is wrong with the settings, and fires an event", async () => {
    for (const [change, words] of [
      [{ rpc: "http://127.0.0.1:1" }, /rpc isn't a list of URLs/],
      [{ accepts: { ...accepts, providers: ["payroll"] } }, /providers\.0/],
    ] as const) {
      await page.evaluate(
        (options) => Object.assign((window as unknown as Scope).element, { options, receipt: "{}" }),
        { accepts, ...change } as never,
      );
      await page.getByRole("status").filter({ hasText: words }).waitFor();
    }
    assert.deepEqual((await lifeOf()).events, ["problem ACCEPTS_INVALID", "problem ACCEPTS_INVALID"]);
  });

  test("accepts settings as text, and explains how to set them where a framework can't", async () => {
    await stubVerdict("accepted", true);
    await page.evaluate((options) => {
      const { element } = window as unknown as Scope;
      element.setAttribute("options", options);
      element.setAttribute("receipt", '{"version":1}');
    }, JSON.stringify({ accepts }));
    await page.getByRole("heading", { name: "The receipt is good." }).waitFor();
    await page.evaluate(() => (window as unknown as Scope).element.setAttribute("options", "[object Object]"));
    await page
      .getByRole("status")
      .filter({ hasText: /Set it as a property/ })
      .waitFor();
  });

  test("doesn't mistake a host's not-found page for a receipt", async () => {
    const address = "http://harbor.localhost/receipt.json";
    const headers = { "access-control-allow-origin": "*" };
    await page.route(address, (route) => route.fulfill({ headers, body: "<!doctype html><title>Home</title>" }));
    await page.evaluate((src) => (window as unknown as Scope).element.setAttribute("src", src), address);
    await page
      .getByRole("status")
      .filter({ hasText: `${address} can't be loaded.` })
      .waitFor();
    assert.deepEqual((await lifeOf()).events, ["problem FILE_UNREACHABLE"]);
  });

  test("shows no answer that the chain didn't confirm, and checks again when settings change in place", async () => {
    await stubVerdict("unknown", true);
    const checks = await page.evaluate(async (given) => {
      const { element, life } = window as unknown as Scope;
      const options = { accepts: given };
      Object.assign(element, { options, receipt: "{}" });
      options.accepts.person = "7";
      Object.assign(element, { options });
      return life.checks.length;
    }, accepts);
    assert.equal(checks, 2);
    await page.getByRole("heading", { name: "The receipt couldn't be confirmed" }).waitFor();
    assert.equal(await page.getByText("income is at least").count(), 0);
  });

  test("is green only for a yes", async () => {
    const colourOf = async (verdict: CheckVerdict, answer: boolean, title: string): Promise<string> => {
      await stubVerdict(verdict, answer);
      await page.evaluate((values) => Object.assign((window as unknown as Scope).element, values), {
        options: { accepts },
        receipt: { verdict, answer },
      } as never);
      const heading = page.getByRole("heading", { name: title });
      await heading.waitFor();
      return heading.evaluate((node) => getComputedStyle(node.parentElement as HTMLElement).backgroundColor);
    };
    const yes = await colourOf("accepted", true, "The receipt is good.");
    const others = [
      await colourOf("accepted", false, "The receipt is good, and its answer is no."),
      await colourOf("unspecified", true, "The proof is valid, but you haven't compared"),
      await colourOf("refused", true, "Don't rely on this receipt"),
    ];
    assert.equal(new Set([yes, ...others]).size, 4);
  });
});
