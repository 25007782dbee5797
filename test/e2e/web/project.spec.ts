import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { root } from "../../../scripts/lib/workspace.ts";
import { chooseFile } from "./support/files.ts";
import { expect, test } from "./support/fixtures.ts";

const FILES = {
  "scripts/total.py": 'import parse\nprint(sum(parse.read("data/Beträge.txt")))',
  "scripts/parse.py": "def read(path):\n    return map(int, open(path))",
  "scripts/total.mjs":
    'import { read } from "./parse.cjs";\nconsole.log(read("data/Beträge.txt").reduce((a, b) => a + b));',
  "scripts/parse.cjs": 'exports.read = (path) => require("fs").readFileSync(path, "utf8").split("\\n").map(Number);',
  "one.mjs": "export default 1234;",
  "data/Beträge.txt": "1200\n34",
};

test("a browser runs the certificate of a project, and of a one-file script, again", async ({ market, visit }) => {
  test.slow();
  const cwd = test.info().outputPath("project");
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }

  const env = { PATH: process.env.PATH, QUORATE_HOME: join(cwd, ".home"), QUORATE_PASSPHRASE: "only for this test" };
  async function quorate(...args: string[]) {
    const command = [join(root, "scripts/quorate.ts"), ...args, "--json"];
    return JSON.parse((await promisify(execFile)(process.execPath, command, { cwd, env })).stdout);
  }
  await quorate("network", "add", "local", "--file", join(market.folder, "network.json"));
  await market.fund((await quorate("account", "new", "me")).address, 5_000);
  await quorate("trust", "founders");

  for (const program of ["scripts/total.py", "scripts/total.mjs", "one.mjs"]) {
    const { jobId } = await quorate("job", "run", program, "--data", "data", "--price", "1", "--yes");
    await quorate("job", "certify", jobId, "--show", "everything", "--out", `${program}.json`);

    const { page, open } = await visit();
    await open("#/check");
    await chooseFile(page, join(cwd, `${program}.json`));
    await expect(page.getByText("1234", { exact: true })).toBeVisible();
    await page.getByRole("button", { name: "Run it again here" }).click();
    await expect(page.getByText("Same result here.")).toBeVisible({ timeout: 120_000 });
  }
});
