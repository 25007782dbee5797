// Every ready program as a settled job, whose certificate is checked in all ways, and forged.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Program, programs } from "@quorate/programs";
import { checkCertificate, encodeCertificate, parseCertificate } from "@quorate/sdk";
import type { Browser } from "playwright-core";
import { forgeriesOf, type Genuine } from "../../packages/sdk/src/testing/forgeries.ts";
import { openResultPage } from "../../packages/sdk/src/testing/resultPage.ts";
import { launchChromium } from "../../scripts/lib/chromium.ts";
import { ensureBuilt } from "../../scripts/web.ts";
import { ok } from "../../test/e2e/cli/quorate.ts";
import { startWebMarket, type WebMarket } from "../../test/e2e/web/support/local-market.ts";

const ACCEPTED = /^Accepted by [23] of 3 providers on /;

/** Has a program computed by three organizations, as the requester of the market; two certificates tell of it. */
async function certify({ folder }: WebMarket, { name, version, example }: Program) {
  const home = join(folder, "requester");
  const table = join(folder, example.file);
  writeFileSync(table, example.text);
  const set = Object.entries(example.options).flatMap(([option, value]) => ["--set", `${option}=${value}`]);
  const quorate = (...args: readonly string[]) =>
    ok(["job", ...args, "--passphrase-file", join(home, "passphrase")], { home });
  const { jobId } = await quorate("run", `${name}@${version}`, "--price", "150", "--yes", "--data", table, ...set);
  const shown = async (shows: string) => {
    const file = join(folder, `${name}-${shows}.json`);
    await quorate("certify", jobId as string, "--show", shows, "--out", file);
    return parseCertificate(readFileSync(file, "utf8"));
  };
  return { everything: await shown("everything"), program: await shown("program") };
}

/** Checks a certificate by the SDK, the command line, the web app and the element for pages; all have to accept it. */
async function check(local: WebMarket, browser: Browser, text: string) {
  const { chainId, market, rpc } = local.network;
  const options = { accepts: { chainId, market }, rpc };
  const began = performance.now();
  const { verdict, sentence, package: pkg } = await checkCertificate(text, options);
  const seconds = (performance.now() - began) / 1_000;
  if (verdict !== "accepted" || pkg === undefined) throw new Error(sentence);
  const file = join(local.folder, "certificate.json");
  writeFileSync(file, text);
  await ok(["check", file, "--again", "--market", market, "--rpc", ...rpc], {
    home: join(local.folder, "reader"),
  });

  const page = await browser.newPage({ locale: "en-GB" });
  page.setDefaultTimeout(120_000);
  await page.goto(new URL("#/check", local.url).href);
  const choosing = page.waitForEvent("filechooser");
  await page.getByRole("button", { name: "Choose a file" }).click();
  await (await choosing).setFiles(file);
  await page.getByText(/^[23] of 3 companies agreed on this result \(/).waitFor();
  await page.getByRole("button", { name: "Run it again here" }).click();
  await page.getByText("Same result here.").waitFor();
  await page.close();
  const other = await openResultPage(browser, text, options);
  await other.getByRole("heading", { name: ACCEPTED }).waitFor();
  await other.close();
  return { seconds, pkg, bytes: text.length };
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** Measures on a local market of its own. `forged` names the forgeries that weren't refused. */
export async function measureCertificates() {
  await ensureBuilt(console.error);
  await using local = await startWebMarket();
  await using browser = await launchChromium();
  const made: (Omit<Genuine, "another"> & Awaited<ReturnType<typeof check>>)[] = [];
  for (const program of programs) {
    const certificates = await certify(local, program);
    made.push({ ...certificates, ...(await check(local, browser, encodeCertificate(certificates.everything))) });
    console.log(`${program.title}: accepted, and checked in four ways`);
  }
  const { chainId, market, rpc } = local.network;
  const forged: string[] = [];
  for (const [index, one] of made.entries()) {
    const another = made.at(index - 1)?.everything ?? one.everything;
    for (const { name, certificate } of forgeriesOf({ ...one, another })) {
      const { verdict } = await checkCertificate(certificate, { accepts: { chainId, market }, rpc });
      if (verdict !== "refused") forged.push(name);
    }
  }
  const figures = {
    programs: programs.length,
    checked: made.length,
    forgedAccepted: forged.length,
    bytesMedian: median(made.map(({ bytes }) => bytes)),
    checkSeconds: Number(median(made.map(({ seconds }) => seconds)).toFixed(2)),
  };
  return { figures, forged };
}
