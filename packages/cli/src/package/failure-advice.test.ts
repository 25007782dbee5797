import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { loadProgram } from "@quorate/sdk/node";
import { withAdvice } from "./failure-advice.ts";
import { loadPackage } from "./load-package.ts";

const SECRETS = [".env", "prod.env", "server.pem", "id_rsa", "private_key.txt", "credentials.json"];
const OTHERS = ["wallets.csv", "monkeys.csv", "helper.py", "credentials.py", "scripts/settings.py", "scripts/a.py"];

/** Test files share a process, so the working directory changes for one test only. */
function enterFolder(t: TestContext): string {
  const [here, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "quorate-advice-"))];
  t.after(() => {
    process.chdir(here);
    rmSync(folder, { recursive: true, force: true });
  });

  process.chdir(folder);
  mkdirSync("scripts");
  for (const name of [...SECRETS, ...OTHERS]) writeFileSync(name, "1");
  return folder;
}

const lacksFile = (name: string): string => `No such file or directory: '${name}'`;
const lacksModule = (name: string): string => `ModuleNotFoundError: No module named '${name}'`;

test("advises sending a missing file, unless it's hidden or a secret", async (t) => {
  const pkg = await loadPackage("scripts/a.py", {}, enterFolder(t));
  for (const error of [...SECRETS.map(lacksFile), lacksModule("credentials")])
    assert.match(withAdvice(pkg, error), /^(?!.*--(data|project)).*may hold secrets/, error);
  for (const name of ["wallets.csv", "monkeys.csv"])
    assert.match(withAdvice(pkg, lacksFile(name)), new RegExp(`Add --data ${name}`));
});

test("a module of the project names --project instead of pip", async (t) => {
  const pkg = await loadPackage("scripts/a.py", {}, enterFolder(t));
  assert.match(withAdvice(pkg, lacksModule("settings")), /^(?!.*pip).* --project /);
  assert.match(withAdvice(pkg, lacksModule("helper")), / --project .* --data helper\.py/);
  assert.match(withAdvice(pkg, lacksModule("yaml")), /^(?!.*--project).*pip download/);
});

test("a project's package only gets the alternatives to modules that can't run", async (t) => {
  enterFolder(t);
  for (const program of ["a.js", "a.py"]) {
    const pkg = await loadProgram({ program, project: true, files: { [program]: "1" } });
    for (const error of [lacksFile("wallets.csv"), ...["helper", "yaml", "openpyxl"].map(lacksModule)])
      assert.doesNotMatch(withAdvice(pkg, error), /--data|wheels|--project/, error);
    assert.match(withAdvice(pkg, lacksModule("scipy")), /Use numpy, pandas or statistics/);
  }
});

test("a program folder's files keep their places, so it gets no warning", async (t) => {
  const folder = enterFolder(t);
  mkdirSync("jobs");
  writeFileSync("jobs/quorate.json", JSON.stringify({ program: "a.js", data: ["rows.csv"] }));
  writeFileSync("jobs/a.js", 'print("jobs", require("fs").readdirSync(__dirname))');
  writeFileSync("jobs/rows.csv", "1");
  assert.equal((await loadPackage("jobs", {}, folder)).notes, undefined);
});
