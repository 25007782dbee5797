// What visitors do in a launched market's web app.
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

/** A visitor with only gas opens the link, mints tokens, trusts the founders, and gets a draw's result. */
export async function payInBrowser({ id: chainId, anvil }: Chain, link: string): Promise<void> {
  const privateKey = generatePrivateKey();
  const owner = privateKeyToAddress(privateKey);
  await anvil.test.setBalance({ address: owner, value: parseEther("0.05") });

  await withPage("job", async (page) => {
    for (const script of await walletScripts({ privateKey, owner, chainId, rpc: anvil.url }))
      await page.addInitScript(script);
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
  });
}

export async function runPythonOnStaticHost({ anvil }: Chain, member: Party): Promise<void> {
  await member.run(`quorate network export --site site --public-rpc ${anvil.url}`);
  const server = express()
    .use("/app", express.static(join(member.folder, "site")))
    .listen(0, "127.0.0.1");
  await once(server, "listening");

  await withPage("static", async (page) => {
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/app/#/request`);
    const program = { name: "power.py", mimeType: "text/plain", buffer: Buffer.from("print('is', 3 ** 13)") };
    await page.locator("input[type=file]").first().setInputFiles(program);
    await press(page, "Run it here");
    await page.getByText("is 1594323").first().waitFor();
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
