import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "./fixture.ts";
import { readScopedExample, runExample } from "./guide.ts";

const modules = fileURLToPath(new URL("../../../node_modules", import.meta.url));

test("the example of the guide requests a job on real relays and prints its result", {
  timeout: 240_000,
}, async (t) => {
  const folder = await temporaryFolder(t);
  await symlink(modules, join(folder, "node_modules"));
  await runExample(t, folder, process.execPath, await readScopedExample());
});
