// Someone walks away from each screen of an application, and the tablet's next user looks around.
// biome-ignore-all lint/performance/useDomNodeTextContent: only text that is shown counts
import { setTimeout as delay } from "node:timers/promises";
import { registerSubject } from "@quorate/domain/internal";
import { testPeople } from "@quorate/sdk/testing";
import { press } from "../support/engines/actions.ts";
import { type StartDriver, TIMEOUT_MS } from "../support/engines/driver.ts";
import { openTab, startCachingChromium, type Tab } from "../support/engines/tab.ts";
import { startWebKit } from "../support/engines/webkit.ts";
import { expect, test } from "../support/fixtures.ts";
import { startLender } from "../support/lender.ts";
import { createJob, importJobs, openPayroll } from "../support/payroll.ts";

const ENGINES: Record<string, StartDriver> = {
  Chromium: startCachingChromium,
  WebKit: (resources, proxyPort) => startWebKit(resources, proxyPort, "none"),
};

/** A script never returns from a page that has just gone into the back/forward cache. */
const FROZEN_MS = 2_000;
const POLLING = { timeout: TIMEOUT_MS, intervals: [50, 100, 250] };
const DECISIONS = /May we tell them|I agree$|Sending your consent|consent was sent|Approved|wasn't checked/m;
const START = "Someone's asking about you";
const REVIEW = "May we tell them yes?";

type Marked = Window & { isLeaving?: boolean; wasRestored?: boolean };

type Sight = { readonly text: string; readonly isSettled: boolean; readonly wasRestored: boolean };

/** Undefined between two pages. */
function look(tab: Tab): Promise<Sight | undefined> {
  return Promise.race([tab.call(readPage).catch(() => undefined), delay(FROZEN_MS, undefined, { ref: false })]);
}

async function see(tab: Tab, text: string): Promise<void> {
  await expect.poll(() => look(tab).then((page) => (page?.isSettled ? page.text : "")), POLLING).toContain(text);
}

function fill(tab: Tab, values: Record<string, string>): Promise<void> {
  return tab.call((entries) => {
    for (const [name, value] of entries)
      Object.assign(document.querySelector(`input[name=${name}]`) as HTMLInputElement, { value });
  }, Object.entries(values));
}

/** Reads what the page shows, with its fields. A hidden page is about to leave by itself. */
function readPage(): Sight {
  const { isLeaving, wasRestored = false } = window as Marked;
  const isShown = !isLeaving && document.body?.checkVisibility() === true;
  const fields = Array.from(document.querySelectorAll<HTMLInputElement>("input"), ({ value }) => value);
  const text = isShown ? [document.body.innerText, ...fields].join("\n") : "";
  return { text, isSettled: isShown && document.readyState === "complete", wasRestored };
}

/** Starts a navigation, and marks the page until it has gone. */
function navigate(to: number | string): void {
  const marked: Marked = Object.assign(window, { isLeaving: true });
  addEventListener("pageshow", () => Object.assign(marked, { isLeaving: false, wasRestored: true }), { once: true });

  // The driver needs this script's result before the page goes.
  setTimeout(() => {
    if (typeof to === "string") location.assign(to);
    else if (to === 0) location.reload();
    else history.go(to);
  }, 20);
}

for (const [engine, start] of Object.entries(ENGINES)) {
  test(`${engine} shows a tablet's next user nothing of an abandoned application`, async ({ market, chain }) => {
    test.slow();
    await using lender = await startLender(market);
    await using tab = await openTab(start);
    const payroll = await openPayroll(market);
    const job = createJob(131_313, "Robin Walkaway");
    await importJobs(payroll, [job]);
    const { code } = await registerSubject({ ...payroll, reference: job.reference });
    const secrets = [...Object.values(job.papers), "131,313", code];

    const body = new URLSearchParams(testPeople.below);
    const { url: nextLink } = await (await fetch(`${lender.url}/apply`, { method: "POST", body })).json();

    let restored = 0;
    /** Navigates, and returns every text that was on the screen until the next page had settled. */
    const go = async (to: number | string): Promise<string> => {
      const seen = new Set<string>();
      const hasSettled = async (): Promise<boolean> => {
        const page = await look(tab);
        seen.add(page?.text ?? "");
        restored += Number(page?.wasRestored === true);
        return page?.isSettled === true && !page.text.includes("Checking your income");
      };
      await tab.call(navigate, to);
      await expect.poll(hasSettled, POLLING).toBe(true);
      return [...seen].join("\n");
    };

    const snoop = async (to: number | string): Promise<void> => {
      const text = await go(to);
      for (const secret of secrets) expect(text).not.toContain(secret);
      expect(text).not.toMatch(DECISIONS);
    };

    // Every application starts from this entry, which drops the last one's from the history.
    await tab.goto(`${lender.url}/?home`);
    await see(tab, "Apply for a loan");
    const countEntries = (): Promise<number> => tab.call(() => history.length);
    const home = await countEntries();

    const walk = async (step: -1 | 1): Promise<void> => {
      for (let left = (await countEntries()) - home; left > 0; left -= 1) await snoop(step);
    };

    const abandon = (screen: string, reach: () => Promise<void>, firstMove?: () => Promise<void>) =>
      test.step(screen, async () => {
        await go(lender.url);
        await fill(tab, job.papers);
        await reach();

        await (firstMove ?? (() => walk(-1).then(() => walk(1))))();
        await snoop(nextLink);
        await see(tab, START);
        await walk(-1);
      });

    const apply = async (): Promise<void> => {
      await press(tab, "Verify my income");
      await see(tab, START);
    };
    const openLogin = async (): Promise<void> => {
      await apply();
      await press(tab, "Sign in");
      await see(tab, "Test login");
    };
    const review = async (heading = REVIEW): Promise<void> => {
      await openLogin();
      await fill(tab, { employee: job.reference });
      await press(tab, "Log in");
      await see(tab, heading);
    };

    await abandon("the form", async () => {});
    await abandon("a code that was typed", async () => {
      await apply();
      await press(tab, "I have a code");
      await see(tab, "Enter your code");
      await fill(tab, { code });
    });
    await abandon("the start and the issuer's login", openLogin);
    await abandon("an obstacle", async () => {
      await fill(tab, { birthDate: "1970-01-01" });
      await review("doesn't match your account");
    });
    await abandon("the record, after a reload", async () => {
      await review();
      expect(await go(0)).toContain("131,313");
    });

    const openBookmark = async (): Promise<void> => {
      const link = await tab.call(() => location.href);
      await snoop(lender.url);
      await snoop(link);
    };
    await abandon("the record, with bookmarks", review, openBookmark);

    // Without blocks, a first consent waits for its Merkle root, and a later one for the lender's payment.
    const agreeAndWait = (heading: string) => async (): Promise<void> => {
      await review();
      await chain.pause();
      await press(tab, "I agree");
      await see(tab, heading);
    };
    const leaveTheWait = async (): Promise<void> => {
      // A page that reloads itself can overtake another navigation.
      await expect(async () => expect(await go(lender.url)).toContain("Apply for a loan")).toPass(POLLING);
      await chain.resume();
      await walk(-1);
      await walk(1);
    };
    await abandon("a consent on its way", agreeAndWait("Sending your consent"), leaveTheWait);

    await abandon("the decision, after a reload", async () => {
      await review();
      await press(tab, "I agree");
      await see(tab, "Approved");
      expect(await go(0)).toContain("Approved");
    });
    await abandon("the wait for the proof", agreeAndWait("Checking your income"), leaveTheWait);

    const decline = async (): Promise<void> => {
      await apply();
      await press(tab, "Decline");
      await see(tab, "wasn't checked");
    };
    await abandon("a decline, with bookmarks", decline, openBookmark);

    expect(restored, "pages from the back/forward cache").toBeGreaterThan(0);
  });
}
