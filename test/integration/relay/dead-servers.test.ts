import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { startDeadServers } from "@quorate/testkit";
import { bundle } from "../../../scripts/lib/bundle.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { getOldestNode } from "../pack/install.ts";

test("every client copes with every kind of dead server", async (t) => {
  // Inside the checkout, where the bundle finds the package that it leaves out.
  mkdirSync(join(root, ".cache"), { recursive: true });
  const folder = mkdtempSync(join(root, ".cache", "dead-servers-"));
  t.after(() => rmSync(folder, { recursive: true }));

  const entries = { clients: join(import.meta.dirname, "clients-process.ts") };
  await bundle({ entries, folder, external: /^tiny-secp256k1$/, place: (text) => text, whole: true });

  for (const [name, node] of Object.entries({ pinned: process.execPath, oldest: getOldestNode() })) {
    await t.test(`on the ${name} Node.js`, async () => {
      using servers = await startDeadServers();
      const args = ["--expose-gc", join(folder, "clients.js"), JSON.stringify(servers.urls)];
      await promisify(execFile)(node, args);
    });
  }
});
