// The browser of tests and benchmarks: Debian's, which never calls home.
import { type Browser, chromium } from "playwright-core";

/** Starts it; close it when it's no longer needed. */
export function launchChromium(): Promise<Browser> {
  return chromium.launch({
    executablePath: "/usr/bin/chromium-headless-shell",
    args: [
      ...["--no-sandbox", "--disable-gpu", "--no-first-run"],
      ...["quic", "background-networking", "component-update", "sync"].map((name) => `--disable-${name}`),
    ],
  });
}
