import { toLinkPart } from "@quorate/core/internal";
import { findLink, press, see } from "../support/engines/actions.ts";
import { startFirefox } from "../support/engines/firefox.ts";
import { ENGINES, openTab, type Tab } from "../support/engines/tab.ts";
import { test } from "../support/fixtures.ts";

/** A rejected promise calls back into the host, which engines have handled differently. */
const PROGRAM = { name: "program.js", text: "print(await Promise.reject(6).catch((n) => n * 7));", args: "" };

for (const [engine, start] of Object.entries(ENGINES)) {
  test(`${engine} pays for a job, checks its certificate and gives consent`, async ({ market }) => {
    test.slow();
    await using tab = await openTab(start);

    await tab.goto(new URL(`#/request?code=${toLinkPart(PROGRAM)}`, market.url).href);
    await press(tab, "Trust the founding providers");
    await press(tab, "Use a test wallet");
    await press(tab, "Pay ");
    await see(tab, "It matches your own run in this browser.");

    await press(tab, "Share");
    await press(tab, "Everything");
    const certificate = await findLink(tab, "#/certificate/");
    await tab.goto(certificate);
    await rerun(tab);

    await tab.goto(new URL("#/questions", market.url).href);
    await press(tab, "Ask about ");
    await press(tab, "Ask for consent");
    await tab.goto(await findLink(tab, `${market.network.demo?.providerUrl}/consent/`));
    await press(tab, "Sign in");
    await press(tab, `${market.network.demo?.name}`);
    await press(tab, "I agree");
    await see(tab, "Your consent was sent");
    await tab.goto(new URL("#/questions", market.url).href);
    await see(tab, "They agreed");

    if (engine === "Firefox") await checkWithoutCookies(certificate);
  });
}

async function rerun(tab: Tab): Promise<void> {
  await see(tab, /Accepted by \d of \d providers/);
  await press(tab, "Run it again here");
  await see(tab, "Same result here.");
}

/** Blocking cookies makes Firefox deny every kind of storage. */
async function checkWithoutCookies(certificate: string): Promise<void> {
  const preferences = { "network.cookie.cookieBehavior": 2 };
  await using tab = await openTab((resources, proxyPort) => startFirefox(resources, proxyPort, preferences));

  await tab.goto(certificate);
  await see(tab, "This browser doesn't let the app store anything.");
  await rerun(tab);
}
