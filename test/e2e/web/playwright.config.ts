// The web app in Chromium, against a scripted market or a whole local one. See "Tests" in docs/contribute/web.md.
import { defineConfig } from "@playwright/test";
import { chromiumOptions } from "../../../scripts/lib/chromium.ts";

/** For one step. Real agents, real proofs and a busy machine may be behind it. */
const STEP_TIMEOUT_MS = 120_000;

export default defineConfig({
  testMatch: "*.spec.ts",
  globalSetup: "./support/build-app.ts",
  outputDir: "../../../.cache/web-tests",
  // Node runs the project's TypeScript itself, which is faster than Playwright's compiler.
  build: { external: ["**/packages/**", "**/scripts/**"] },
  // Each worker has its own market and runs one test at a time, so a test may pause that market's chain.
  fullyParallel: true,
  workers: process.env.QUORATE_WEB_MARKET ? 1 : "50%",
  retries: 0,
  forbidOnly: true,
  reporter: "list",
  timeout: 5 * STEP_TIMEOUT_MS,
  expect: { timeout: STEP_TIMEOUT_MS },
  use: {
    // Optimizing the interpreters in each new browser would take longer than the tests' programs run.
    launchOptions: chromiumOptions("--js-flags=--liftoff-only"),
    actionTimeout: STEP_TIMEOUT_MS,
    navigationTimeout: STEP_TIMEOUT_MS,
    locale: "en-GB",
    timezoneId: "UTC",
    permissions: ["clipboard-read", "clipboard-write"],
    // Passing tests are traced too. A screencast would cost more than the test, and snapshots copy every download.
    trace: { mode: "retain-on-failure", screenshots: false, snapshots: false },
    screenshot: "only-on-failure",
  },
});
