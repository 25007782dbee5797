import { fileURLToPath } from "node:url";
import type { Page } from "@playwright/test";
import { build } from "esbuild";
import type { PageWallet, WalletSettings } from "./wallet-page.ts";

let bundled: Promise<string> | undefined;

async function bundle(): Promise<string> {
  const result = await build({
    entryPoints: [fileURLToPath(new URL("./wallet-page.ts", import.meta.url))],
    bundle: true,
    write: false,
    platform: "browser",
    format: "iife",
    minify: true,
    logLevel: "silent",
  });
  const [file] = result.outputFiles;
  if (file === undefined) throw new Error("esbuild wrote nothing");
  return file.text;
}

/**
 * Scripts that put a test wallet into a page before anything else runs. The long one is the same for all, and compiled once.
 *
 * @param settings its key, its chain, its manners
 */
export async function walletScripts(settings: WalletSettings): Promise<readonly string[]> {
  bundled ??= bundle();
  // A blank page has no storage, and no app either.
  return [
    `window.testWalletSettings = ${JSON.stringify(settings)};`,
    `if (location.protocol === "http:") {${await bundled}}`,
  ];
}

/** Sets how the wallet of a page answers the next prompts. */
export async function setWalletMode(page: Page, mode: PageWallet["mode"]): Promise<void> {
  await page.evaluate((next) => {
    window.testWallet.mode = next;
  }, mode);
}
