import { copyFileSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { BrowserContext } from "@playwright/test";
import { subjectFromSecret } from "@quorate/proofs/internal";
import { getTestSecret } from "@quorate/sdk/internal/checks";
import { connect } from "@quorate/sdk/node";
import { testPeople, testWallet } from "@quorate/sdk/testing";
import { listHandovers } from "@quorate/wire/internal";
import type { Address } from "viem";
import { openState } from "../../../packages/domain/src/internal/open-state.ts";
import { createSubjects } from "../../../packages/domain/src/internal/storage/subjects.ts";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { openPayroll } from "./support/payroll.ts";
import { readStored } from "./support/stored.ts";

/** The income with its surroundings: as people read it, in decimal or in hex. */
const AMOUNT = /.{0,60}(120[,.\s]000|\b120000n?\b|\b0x0*1d4c0\b).{0,20}/;

/** Records the requests to some origins, and what a session recorder on their pages would report. */
async function watch(context: BrowserContext, origins: readonly string[]): Promise<() => Promise<string[]>> {
  const isWatched = (url: string): boolean => origins.includes(new URL(url).origin);
  const seen: (string | Promise<string>)[] = [];

  context.on("request", (request) => {
    if (isWatched(request.url()))
      seen.push(request.url(), request.postData() ?? "", request.allHeaders().then(JSON.stringify));
  });
  await context.exposeFunction("report", (url: string, text: string) => isWatched(url) && seen.push(text));
  await context.addInitScript(() => {
    if (location.origin === "null") return;
    const { report } = window as unknown as { report(url: string, text: string): void };
    const read = () => [location.href, window.name, document.referrer, document.cookie, document.body?.textContent];
    const changes = { subtree: true, childList: true, characterData: true };
    new MutationObserver(() => report(location.href, read().join("\n"))).observe(document, changes);
  });

  return async () => {
    const stored = (await context.storageState({ indexedDB: true })).origins.filter(({ origin }) => isWatched(origin));
    const pages = context.pages().filter((page) => isWatched(page.url()));
    const decrypted = (await Promise.all(pages.map(readStored))).flatMap(Object.values).map(({ text }) => text);
    return [...(await Promise.all(seen)), JSON.stringify(stored), ...decrypted];
  };
}

/** The test person's own and hosted secrets, and their nullifier keys. It reads a copy of the locked database. */
async function listKeys(market: WebMarket, folder: string): Promise<string[]> {
  const { dataDir, account } = await openPayroll(market);
  mkdirSync(folder);
  for (const file of readdirSync(dataDir).filter((name) => /^domain\.db(-wal)?$/.test(name)))
    copyFileSync(join(dataDir, file), join(folder, file));

  const state = openState(folder, account);
  const hosted = state.vault.tag("hosted-key", `${createSubjects(state).byReference("T-above")?.id}`);
  state.close();

  return [hosted, getTestSecret("above")].flatMap((secret) => [
    ...(["hex", "base64", "base64url"] as const).map((encoding) => Buffer.from(secret).toString(encoding)),
    `${subjectFromSecret(secret, market.site.accepts.providers[0] as Address).nk}`,
  ]);
}

test("a lender and the relays get no amount, key or login during a check", async ({ visit, market }, testInfo) => {
  const network = join(market.folder, "network.json");
  const lender = await connect({ network, wallet: testWallet(), home: testInfo.outputPath("lender"), onWarning() {} });
  // The lender hosts the web app.
  const returnUrl = `${market.url}manifest.json`;
  const statement = { attribute: "annual income", atLeast: "100000 USD" };
  const check = await lender.startCheck({
    statement,
    identityDocument: testPeople.above,
    maxPrice: "1",
    returnUrl,
  });

  const { context, page } = await visit({ expectsConsole: /CORS|Failed to load resource/ });
  const getSeen = await watch(
    context,
    [market.url, ...market.relays.urls].map((url) => new URL(url).origin),
  );
  const codes: string[] = [];
  context.on("request", (request) => codes.push(...new URL(request.url()).searchParams.getAll("code")));

  await page.goto(check.url);
  // Whatever page the link opens, the person goes on until it shows their record.
  const next = page.getByRole("button", { name: /^(Sign in|Alex Above|I agree)$/ });
  while ((await next.textContent()) !== "I agree") await next.click();
  await expect(page.getByRole("main")).toContainText(AMOUNT);

  const tab = await context.newPage();
  await tab.goto(returnUrl);
  const fetched = await tab.evaluate(
    (url) => fetch(url, { credentials: "include" }).then((reply) => reply.text(), String),
    check.url,
  );
  await page.bringToFront();
  await next.click();
  await page.waitForURL(returnUrl);
  const result = await lender.finishCheck(check.id);
  expect(result.status).toBe("yes");

  const relayed = await Readable.from(listHandovers(market.relays, check.url.slice(-22))).toArray();
  const recorded = await getSeen();
  const seen = [...recorded, fetched, JSON.stringify([result, relayed])].join("\n");
  expect(recorded.join(), "the recorder works").toContain('"name"');
  expect(AMOUNT.exec(seen)?.[0], "the amount").toBeUndefined();

  const cookies = (await context.cookies()).map(({ value }) => value);
  const secrets = [...codes, ...cookies, ...(await listKeys(market, testInfo.outputPath("state")))];
  expect(secrets.filter((secret) => seen.includes(secret))).toEqual([]);
  expect(JSON.stringify(relayed), "the hash of the ID details").not.toContain(result.accepts?.person);
});
