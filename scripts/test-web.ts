// `npm run test:web`: the browser tests alone, with the newcomers on every screen size and theme.
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { readOptions } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: npm run test:web -- [options]

Tests the web app in Chromium with Playwright, against a scripted market and a local one with real agents and proofs.

  --only <pattern>        tests whose name matches
  --screenshots <folder>  writes a picture of every page, in both themes and at both widths
  --readme                only retakes the README's screenshot
  --full                  has no effect: all tests run by default

Chromium has to be on the PATH, or named by QUORATE_CHROMIUM. The tests in engines/ also need Debian's
firefox-esr, webkit2gtk-driver and xvfb.`;

const { screenshots, only, readme } = readOptions(USAGE, {
  full: { type: "boolean" },
  screenshots: { type: "string" },
  only: { type: "string" },
  readme: { type: "boolean" },
});
const playwright = fileURLToPath(import.meta.resolve("@playwright/test/cli"));
const pattern = readme ? "a count of 500 ballots is one link" : only;
const filter = pattern === undefined ? [] : ["--grep", pattern];
spawn(process.execPath, [playwright, "test", "--config", "test/e2e/web", ...filter], {
  cwd: root,
  stdio: "inherit",
  env: {
    ...process.env,
    QUORATE_WEB_LOOKS: "all",
    ...(screenshots && { QUORATE_SCREENSHOTS: resolve(screenshots) }),
    ...(readme && { QUORATE_README_PICTURE: resolve(root, "docs/pictures/web-app.png") }),
  },
}).once("close", (code) => {
  process.exitCode = code ?? 1;
});
