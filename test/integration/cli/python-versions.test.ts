import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { quorate } from "../../e2e/cli/quorate.ts";
import { startCliMarket } from "./scripted-market.ts";

const FLAGS = ["--price", "1", "--spares", "0", "--yes"];
const OLDER = ["--runtime", "python-3.11"];
const NEWER = ["--runtime", "python-3.13"];

test("a retry and a series warn before they change the version of Python", async (t) => {
  const { user, folder } = await startCliMarket(t);
  const run = async (...args: string[]) => (await quorate(["job", ...args, ...FLAGS], { ...user, cwd: folder })).stderr;
  const files = {
    "a.py": "import sys\nassert sys.version_info.minor >= int(sys.argv[-1][-2:])\nprint(1)",
    "minors.csv": "minor\n11\n12\n",
    "2026-11.txt": "a",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const map = ["map", "a.py", "--each", "minors.csv", "--arg", "{minor}", "--out", "out"];
  assert.doesNotMatch(await run(...map, ...OLDER, "--no-preview"), /earlier results/);
  assert.match(await run(...map, ...NEWER, "--retry"), /runs on Python 3.13, but the earlier results/);

  const series = ["repeat", "a.py", "--every", "month", "--from", "2026-11-01", "--budget", "20", "--publish", "site"];
  series.push("--data", "{period}.txt", "--arg", "{period}");
  await run(...series, ...OLDER);
  writeFileSync(join(folder, "2026-12.txt"), "b");
  const log = await run(...series, ...NEWER);
  assert.match(log, /2026-12: This runs on Python 3.13, but the earlier results/);
});
