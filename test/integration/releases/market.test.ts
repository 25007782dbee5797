// Providers and readers are other people, who upgrade when they like. Here only the requester has today's code.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { after, before, describe, test } from "node:test";
import { freePorts, until } from "@quorate/testkit";
import { checkOutRelease, importReleased, LAST_RELEASE } from "../../../scripts/lib/releases.ts";
import { ok } from "../../e2e/cli/quorate.ts";

type Programs = typeof import("../../../scripts/lib/programs.ts");

const FILES = {
  "sum.js": 'import fs from "node:fs";\nprint(fs.readFileSync("Sales 2026.csv", "utf8").trim() * 2);',
  "sum.py": '# Reads Sales 2026.csv\nimport glob\nprint(sum(int(open(name).read()) for name in glob.glob("Sales_*")))',
  "version.py": "import pandas\nprint(pandas.__version__)",
  "Sales 2026.csv": "250\n",
  "gifts.csv": "Group,Amount,Status\nNorth,25,Paid\nNorth,400,Refunded\nSouth,35,Paid\n",
  "homes.csv": "District,Year built\nNorth,1898\nSouth,1954\nNorth,2001\n",
  "names.csv": "name\nAda\nBen\nChloe\n",
};

const JOBS: Readonly<Record<string, { args: string[]; run?: string[]; result: RegExp }>> = {
  "a script": { args: ["sum.js", "--data", "Sales 2026.csv"], result: /^500\n$/ },
  "a Python script": { args: ["sum.py", "--data", "Sales 2026.csv"], result: /^250\n$/ },
  "a filtered table": { args: ["totals", "--data", "gifts.csv", "--where", "Status=Paid"], result: /"total": "60"/ },
  "a table with an ignored column": { args: ["totals", "--data", "homes.csv"], result: /^(?!.*5853).*"lines": 3/s },
  "a draw": { args: ["draw", "--data", "names.csv"], run: ["--announce", "Tickets"], result: /"(Ada|Ben|Chloe)"/ },
};

describe(`a market and a checker of ${LAST_RELEASE}`, () => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-mixed-"));
  const folder = join(cwd, "market");
  const home = join(folder, "requester");
  const stop = new AbortController();
  let running: Promise<unknown> | undefined;

  const runToday = (...args: string[]) => ok(["--passphrase-file", join(home, "passphrase"), ...args], { home, cwd });
  const runReleased = (...args: string[]) =>
    ok(args, { home, cwd, program: join(checkOutRelease(LAST_RELEASE), "scripts/quorate.ts") });

  before(async () => {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);

    // Its data providers need their proving keys and their consent page.
    for (const script of ["scripts/unpack-keys.ts", "scripts/web.ts"])
      execFileSync(process.execPath, [script], { cwd: checkOutRelease(LAST_RELEASE) });

    const { bundledDevnet } = await importReleased<Programs>(LAST_RELEASE, "scripts/lib/programs.ts");
    const { runDevnet } = await bundledDevnet();

    let printed = "";
    const out = new PassThrough().on("data", (text) => (printed += text));
    const options = { folder, port: await freePorts(6), blockTimeMs: 1_000, once: false, withStories: false, out };
    running = runDevnet(options, stop.signal).finally(() => stop.abort());
    const isOver = (): boolean => printed.includes("the market stays up") || stop.signal.aborted;
    await Promise.race([running, until(isOver, { timeoutMs: 500_000, what: "the market" })]);
  });

  after(async () => {
    stop.abort();
    await running;
    rmSync(cwd, { recursive: true, force: true });
  });

  for (const [name, { args, run = [], result }] of Object.entries(JOBS))
    test(`serve ${name}, and accept its certificates under today's rules hash`, async () => {
      const { rules } = await runToday("job", "rules", ...args);
      const { jobId } = await runToday("job", "run", ...args, ...run, "--out", `${name}.txt`, "--yes");
      assert.match(readFileSync(join(cwd, `${name}.txt`), "utf8"), result);

      const demands = { result: [], program: [], everything: ["--rules", `${rules}`, "--again"] };
      for (const [shows, flags] of Object.entries(demands)) {
        const file = `${name} ${shows}.json`;
        await runToday("job", "certify", `${jobId}`, "--show", shows, "--out", file);
        assert.partialDeepStrictEqual(await runReleased("check", file, ...flags), { verdict: "accepted" });
      }
    });

  test("serve a job on the current Python", async () => {
    const args = ["version.py", "--runtime", "python-3.13", "--out", "version.txt", "--yes"];
    const { jobId } = await runToday("job", "run", ...args);
    assert.equal(readFileSync(join(cwd, "version.txt"), "utf8"), "3.1.2\n");

    await runToday("job", "certify", `${jobId}`, "--show", "result", "--out", "version.json");
    assert.partialDeepStrictEqual(await runReleased("check", "version.json"), { verdict: "accepted" });
  });

  test("answer a check, and accept its receipt", async () => {
    const statement = ["--attribute", "annual income", "--at-least", "100000"];
    await runToday("query", "check", ...statement, "--test-person", "above", "--out", "receipt.json", "--yes");

    const receipt = JSON.parse(readFileSync(join(cwd, "receipt.json"), "utf8"));
    writeFileSync(join(cwd, "statement.json"), JSON.stringify(receipt.statement));
    const person = ["--name", "Alex Above", "--birth-date", "1990-01-01", "--document", "TEST1001"];
    const demands = ["--provider", receipt.provider, "--expect", "statement.json", ...person];
    assert.partialDeepStrictEqual(await runReleased("query", "verify", "receipt.json", ...demands), {
      verdict: "accepted",
      isYes: true,
    });
  });
});
