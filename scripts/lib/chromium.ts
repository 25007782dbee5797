// The browser of tests and benchmarks: the system's Chromium, with its background traffic turned off.
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, chromium, type LaunchOptions } from "playwright-core";

/** In order of preference: the headless shell starts fastest. */
const PROGRAMS = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

/**
 * Finds the browser: the file that `QUORATE_CHROMIUM` names, or else the first Chromium on the `PATH`.
 *
 * @throws Error that says how to get one.
 */
export function findChromium({ QUORATE_CHROMIUM: chosen, PATH = "" }: NodeJS.ProcessEnv = process.env): string {
  if (chosen) {
    if (existsSync(chosen)) return chosen;
    throw new Error(`QUORATE_CHROMIUM is ${chosen}, which doesn't exist. Set it to the path of Chromium or Chrome.`);
  }
  const found = PROGRAMS.flatMap((name) => PATH.split(delimiter).map((folder) => join(folder, name))).find(existsSync);
  if (found !== undefined) return found;
  throw new Error(
    "Chromium isn't on the PATH. Install it (on Debian: apt-get install chromium-headless-shell), or set QUORATE_CHROMIUM to the path of Chromium or Chrome.",
  );
}

/** How Playwright starts it, with more arguments if given. */
export function chromiumOptions(...more: readonly string[]): LaunchOptions {
  return {
    executablePath: findChromium(),
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--no-first-run",
      ...more,
      ...["quic", "background-networking", "component-update", "sync"].map((name) => `--disable-${name}`),
    ],
  };
}

/** Starts it, with more arguments if given; close it when it's no longer needed. */
export function launchChromium(...more: readonly string[]): Promise<Browser> {
  return chromium.launch(chromiumOptions(...more));
}
