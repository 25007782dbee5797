// `npm run test:web`: the web app in a browser, apart from the other tests.
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { readOptions } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";
import { debianPackages, ensureDebianPackages, isCi } from "./test/debian.ts";

const USAGE = `usage: npm run test:web -- [options]

The stories and pages of the web app in Debian's Chromium, against a local market with real agents and real proofs.

  --full                  also the long stories: reload and close at each step, contract accounts, every state of every page
  --screenshots <folder>  writes a picture of every page, in both themes and at both widths
  --only <pattern>        tests whose name matches`;

const { full, screenshots, only } = readOptions(USAGE, {
  full: { type: "boolean" },
  screenshots: { type: "string" },
  only: { type: "string" },
});
const chromium = debianPackages.filter(({ name }) => name.startsWith("chromium"));
const line = ensureDebianPackages(chromium, isCi);
if (line !== undefined) {
  console.error(line);
  process.exitCode = 1;
} else {
  const pattern = only === undefined ? [] : ["--test-name-pattern", only];
  const child = spawn(process.execPath, ["--test", "--test-concurrency=1", ...pattern, "test/e2e/web/*.test.ts"], {
    cwd: root,
    stdio: "inherit",
    env: {
      ...process.env,
      QUORATE_WEB_LOOKS: "all",
      ...(full && { QUORATE_WEB_FULL: "1" }),
      ...(screenshots && { QUORATE_SCREENSHOTS: resolve(screenshots) }),
    },
  });
  child.once("close", (code) => {
    process.exitCode = code ?? 1;
  });
}
