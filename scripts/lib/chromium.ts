// The browser of tests and benchmarks: Debian's, which never calls home.
import { type Browser, chromium } from "playwright-core";

/** Starts it, with more arguments if given; close it when it's no longer needed. */
export function launchChromium(...more: readonly string[]): Promise<Browser> {
  return chromium.launch({
    executablePath: "/usr/bin/chromium-headless-shell",
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--no-first-run",
      ...more,
      ...["quic", "background-networking", "component-update", "sync"].map((name) => `--disable-${name}`),
    ],
  });
}
