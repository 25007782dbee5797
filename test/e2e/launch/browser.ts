// What visitors do in a launched market's web app.
import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import express from "express";
import type { Page } from "playwright-core";
import { parseEther } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { launchChromium } from "../../../scripts/lib/chromium.ts";
import type { Chain } from "../presets/chain.ts";
import { walletScripts } from "../web/support/wallet.ts";
import type { WalletSettings } from "../web/support/wallet-page.ts";
import type { Party } from "./guide.ts";

export async function withPage<T>(name: string, story: (page: Page) => Promise<T>): Promise<T> {
  // The first server's certificate is from Caddy's own authority.
  const browser = await launchChromium("--ignore-certificate-errors");
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, locale: "en-US" });
  page.setDefaultTimeout(300_000);
  try {
    return await story(page);
  } catch (cause) {
    throw new Error(`${page.url()} shows:\n${await page.locator("body").ariaSnapshot()}`, { cause });
  } finally {
    const folder = process.env.QUORATE_SCREENSHOTS;
    if (folder) await page.screenshot({ path: join(folder, `launch-${name}.png`), fullPage: true });
    await browser.close();
  }
}

export const press = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole("button", { name, exact: true }).first().click();

/** Ada enters her code on the data provider's page, and agrees. Her page stays open until the asker has the answer. */
export function consentInBrowser(link: string, code: string, getAnswer: () => Promise<string>): Promise<string> {
  return withPage("consent", async (page) => {
    await page.goto(link);
    await page.getByLabel("Your code").fill(code);
    await press(page, "Continue");
    await press(page, "I agree");
    return await getAnswer();
  });
}

/** A visitor with only gas gets a draw's result. */
export async function payInBrowser({ id: chainId, anvil }: Chain, link: string): Promise<void> {
  const privateKey = generatePrivateKey();
  const owner = privateKeyToAddress(privateKey);
  await anvil.test.setBalance({ address: owner, value: parseEther("0.05") });

  await withPage("job", (page) => payOnFirstVisit(page, link, { privateKey, owner, chainId, rpc: anvil.url }));
}

/** Opens the link, mints tokens, trusts the founders, and gets a draw's result. */
export async function payOnFirstVisit(page: Page, link: string, wallet: WalletSettings): Promise<void> {
  for (const script of await walletScripts(wallet)) await page.addInitScript(script);
  await page.goto(link);
  await press(page, "Connect a wallet");
  await page.getByRole("dialog").getByRole("button", { name: "Connect Test Wallet" }).click();

  await page.goto(new URL("/#/account", link).href);
  await press(page, "Get test dollars");
  await page.getByRole("banner").getByText(/5,000/).waitFor();

  await page.goto(new URL("/#/request?program=draw&example=yes", link).href);
  await press(page, "Trust the founding providers");
  await press(page, /^Pay .+ and start$/);
  await page.getByText("3 of 3 providers agreed").first().waitFor();
  await page.getByText("Ada, Fola and Chloe win.").waitFor();
}

const PANDAS_SCRIPT = `# /// script
# dependencies = ["pandas>=3"]
# ///
import pandas as pd
sales = pd.DataFrame({"region": ["N", "S", "N"], "units": [2**31, 5, 1]}).assign(price=pd.col("units") * 2)
print(sales.region.dtype, sales.groupby("region").price.sum().tolist())`;

/** A member pays for a pandas job. A static export reruns its certificate and previews a script. */
export async function runPythonOnStaticHost({ anvil }: Chain, member: Party): Promise<void> {
  await member.run(`echo '${PANDAS_SCRIPT}' >sales.py`);
  const { jobId } = JSON.parse(await member.run("quorate job run sales.py --out sales.txt --yes --json"));
  assert.equal(await member.run("cat sales.txt"), "str [4294967298, 10]\n");
  await member.run(`quorate job certify ${jobId} --show everything --out sales.json`);

  await member.run(`quorate network export --site site --public-rpc ${anvil.url}`);
  const interpreters: string[] = [];
  const server = express()
    .use(({ path }, _response, next) => {
      interpreters.push(...(path.match(/python-.*(?=\.wasm)/) ?? []));
      next();
    })
    .use("/app", express.static(join(member.folder, "site")))
    .listen(0, "127.0.0.1");
  await once(server, "listening");

  await withPage("static", async (page) => {
    const app = `http://127.0.0.1:${(server.address() as AddressInfo).port}/app/`;
    await page.goto(`${app}#/check`);
    await page.locator("input[type=file]").first().setInputFiles(join(member.folder, "sales.json"));
    await page
      .getByText(/Python 3\.13\.5/)
      .first()
      .waitFor({ state: "attached" });
    await press(page, "Run it again here");
    await page.getByText("Same result here.").waitFor();
    assert.deepEqual(interpreters, ["python-pandas-3.1.2"]);

    await page.goto(`${app}#/request`);
    await page.getByText(/Drop a spreadsheet/).waitFor();
    const program = { name: "power.py", mimeType: "text/plain", buffer: Buffer.from("print('is', 3 ** 13)") };
    await page.locator("input[type=file]").first().setInputFiles(program);
    await press(page, "Run it here");
    await page.getByText("is 1594323").first().waitFor();
    assert.deepEqual(interpreters, ["python-pandas-3.1.2", "python-3.13.5"]);
  }).finally(() => server.close());
}

/** Waits until a tab that stays open uses the server whose URL `replaceServer` returns. */
export function followInBrowser(link: string, replaceServer: () => Promise<string>): Promise<void> {
  return withPage("follow", async (page) => {
    await Promise.all([page.waitForResponse(/follow-market/), page.waitForResponse(/\/v1\/profiles/), page.goto(link)]);
    const url = await replaceServer();
    await page.waitForResponse((response) => response.url().startsWith(`${url}/v1/`) && response.ok());
  });
}
