import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { type TestContext, test } from "node:test";
import { findChromium } from "./chromium.ts";

/** A PATH of two folders: the full browser is in the first, and the headless shell in the second. */
function install(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-chromium-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const other = join(folder, "other");
  mkdirSync(other);
  const [browser, shell] = [join(folder, "chromium"), join(other, "chromium-headless-shell")];
  for (const file of [browser, shell]) writeFileSync(file, "");
  return { folder, browser, shell, PATH: [folder, other].join(delimiter) };
}

test("finds Chromium on the PATH, and prefers the headless shell", (context) => {
  const { folder, browser, shell, PATH } = install(context);
  assert.equal(findChromium({ PATH }), shell);
  assert.equal(findChromium({ PATH: folder }), browser);
});

test("QUORATE_CHROMIUM overrides the PATH, and has to exist", (context) => {
  const { browser, PATH } = install(context);
  assert.equal(findChromium({ PATH, QUORATE_CHROMIUM: browser }), browser);
  assert.throws(() => findChromium({ PATH, QUORATE_CHROMIUM: `${browser}-old` }), /chromium-old, which doesn't exist/);
});

test("says how to get Chromium if there is none", () => {
  assert.throws(() => findChromium({ PATH: "" }), /apt-get install chromium-headless-shell.*QUORATE_CHROMIUM/);
});
