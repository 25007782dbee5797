import assert from "node:assert/strict";
import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { list } from "tar";
import { packInstallation } from "./pack-installation.ts";

const SHIPPED = [
  "CHANGELOG.md",
  "LICENSE",
  "README.md",
  "examples/lender/.env.example",
  "package.json",
  "packages/node_modules/zod/index.js",
];

function createInstallation(t: TestContext, paths: readonly string[]): string {
  const root = mkdtempSync(join(tmpdir(), "quorate-pack-"));
  t.after(() => rmSync(root, { recursive: true }));

  const manifest = { name: "quorate", version: "1.0.0", files: ["packages", "examples", "./CHANGELOG.md"] };
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), JSON.stringify(manifest));
  }
  return root;
}

test("packs the shipped files, hard links as files, and none of the user's secrets", async (t) => {
  const leftovers = ["node_modules/viem/index.js", "examples/lender/.env", "examples/lender/.quorate/key.json"];
  const root = createInstallation(t, [...SHIPPED, ...leftovers]);
  linkSync(join(root, "LICENSE"), join(root, "packages/LICENSE"));

  const packed: string[] = [];
  const file = await packInstallation(root, root, t.signal);
  await list({ file, onEntry: ({ type, path }) => type === "File" && packed.push(path) });

  assert.deepEqual(packed.sort(), [...SHIPPED, "packages/LICENSE"].map((path) => `package/${path}`).sort());
});

test("an incomplete installation is an error that names what's missing", async (t) => {
  const root = createInstallation(t, SHIPPED.slice(0, -1));
  await assert.rejects(packInstallation(root, root, t.signal), { code: "PACK_FAILED", message: /packages/ });
});
