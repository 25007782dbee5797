import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError, type Package, systemClock } from "@quorate/core/internal";
import { type RunResult, runPackage } from "@quorate/sandbox";
import { loadProgram } from "../../load/load-program.ts";
import { previewOwn } from "../../load/preview.ts";
import type { ProgramSource } from "../../load/types.ts";
import { buildTrialPackage } from "../../programs/tasks/trial.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { checkResult } from "./check-result.ts";
import type { Rerun } from "./types.ts";

const clock = { ...systemClock, now: () => Date.UTC(2027, 2, 4, 5, 6, 7) };
/** Python and Ruby start faster from the cache. */
const run: Rerun = (pkg, options) =>
  /^(python|ruby)/.test(pkg.manifest.program)
    ? previewOwn(pkg, new AbortController().signal, undefined, options)
    : runPackage(pkg, options);

/** Gives the error's message, or how many further runs a good result took. */
async function judge(pkg: Package, known?: RunResult): Promise<string | number> {
  let runs = 0;
  const count: Rerun = (...given) => {
    runs += 1;
    return run(...given);
  };

  const result = known ?? (await run(pkg, {}));
  try {
    await checkResult({ pkg, result }, { run: count, clock });
    assert.equal(result.kind, "ok");
    return runs;
  } catch (error) {
    if (!isQuorateError(error, "PREVIEW_WRONG")) throw error;
    return error.message;
  }
}

async function check(program: string, code: string, more: Partial<ProgramSource> = {}): Promise<string | number> {
  return await judge(await loadProgram({ ...more, program, files: { ...more.files, [program]: code } }));
}

const assertStop = (verdict: string | number, reason: RegExp): void => assert.match(String(verdict), reason);

test("a result that depends on the date stops, in each language, and the error says to pass it", async () => {
  const age = await check("a.cjs", "console.log(new Date().getFullYear() - 1990)");
  assertStop(age, /clock.*: the output has "10" instead of "37"\. Pass .* args: \["2027-03-04"\]/);

  assertStop(await check("a.cjs", "console.log(new Date().getFullYear())"), /"2000" instead of "2027"/);
  assertStop(
    await check("a.lua", 'io.open("due.txt", "w"):write(os.time() > 1.7e9 and "late" or "ok"):close()'),
    /due\.txt has "ok"/,
  );
  assertStop(await check("a.sql", "select '2027-03-01' between date('now', '-7 days') and date('now') as a"), /clock/);
});

test("for SQL, the error gives the date a name, and a script that follows it goes on", async () => {
  assertStop(await check("a.sql", "select date('now')"), /args: \["today=2027-03-04"\], and use :today in/);
  assert.equal(await check("a.sql", "select date(:today)", { args: ["today=2027-03-04"] }), 0);
});

test("a failure or a task that depends on the date stops for that reason", async () => {
  const pkg = scriptPackage('if (new Date(quorate.args[0] ?? "2020") > new Date()) throw Error(); print(1)');
  assertStop(await judge(pkg), /clock.*fails instead of giving a result/);
  assertStop(await judge(buildTrialPackage(pkg, [{ args: ["1999"] }, { args: ["2020"] }])), /clock/);
});

test("a script that doesn't read the clock runs once, although its launcher or interpreter does", async () => {
  assert.equal(await check("a.cjs", 'require("fs").readFile(__filename, () => console.log(Math.random()))'), 0);
  assert.equal(await check("a.lua", "print(math.random(1e9))"), 0);
  assert.equal(
    await check("a.py", 'import sqlite3\nprint(*sqlite3.connect(":memory:").execute("select random()"))'),
    0,
  );
});

test("durations, logs and the timestamps of archives and workbooks go on", async () => {
  const timer = "const t = Date.now(); setTimeout(() => console.log(Date.now() - t, Math.random()), 5)";
  assert.equal(await check("a.cjs", `${timer}; console.error(new Date())`), 1);

  const script = `
import io, tarfile, time, zipfile
start = time.time()
took = time.time() - start
with zipfile.ZipFile("a.xlsx", "w", zipfile.ZIP_DEFLATED) as book:
    book.writestr("docProps/core.xml", time.ctime())
    book.writestr("sheet.xml", CELL)
with tarfile.open("a.tgz", "w:gz") as archive:
    entry = tarfile.TarInfo("a")
    entry.mtime = time.time()
    archive.addfile(entry, io.BytesIO())
open("a.pdf", "w").write(time.strftime("%%PDF-1.3 /CreationDate (D:%Y%m%d)"))
print(took, f"{1 / took:,.0f} a second")`;
  assert.equal(await check("a.py", script.replace("CELL", "str(took)")), 2);
  assertStop(await check("a.py", script.replace("CELL", "time.ctime()")), /a\.xlsx has "Sat Jan/);
});

test("a result that goes by the times of files stops", async () => {
  const files = { "a.csv": "", "b.csv": "" };
  const oldest = 'import os, sys\nprint(1)\nprint(min("a.csv", "b.csv", key=os.path.getmtime), file=sys.stdout)';
  assertStop(await check("a.py", oldest, { files }), /times of files/);
  assert.equal(await check("a.py", oldest.replace("stdout", "stderr"), { files }), 2);
  assertStop(await check("a.cjs", 'console.log(require("fs").statSync("a.csv").mtimeMs)', { files }), /times of files/);
});

test("text that isn't UTF-8 stops only a script that garbles it", async () => {
  const files = { "names.csv": Buffer.from("José\nJosè", "latin1") };
  const read = (encoding: string): string => `require("fs").readFileSync("names.csv", "${encoding}").split("\\n")`;

  const count = await check("a.cjs", `console.log(new Set(${read("utf8")}).size)`, { files });
  assertStop(count, /names\.csv, which isn't UTF-8.*"1" instead of "2".*"encoding":"windows-1252"/);
  assert.equal(await check("a.cjs", `console.log(${read("latin1")})`, { files }), 2);
  assert.equal(await check("a.cjs", `console.log(${read("utf8")}.length)`, { files }), 1);
});

test("a wrong value that numpy or pandas only warn about stops", async () => {
  const pkg = await loadProgram({ program: "a.py", files: { "a.py": "" } });
  const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
  const warn = (text: string, output = "1"): Promise<string | number> =>
    judge(pkg, { kind: "ok", usage, output: Buffer.from(output), diagnostics: `/project/a.py:7: ${text}\n` });

  assertStop(await warn("RuntimeWarning: overflow encountered in scalar add"), /wrong number at a\.py:7: overflow/);
  assertStop(await warn("ChainedAssignmentError: A value"), /at a\.py:7 changes nothing.*runtime: "python-3\.11"/);
  assertStop(await warn("RuntimeWarning: In the sandbox, float arithmetic", "[inf]"), /numpy\.isfinite/);
  assert.equal(await warn("RuntimeWarning: In the sandbox, float arithmetic"), 0);
  assert.equal(await warn("RuntimeWarning: Mean of empty slice"), 0);
});

test("a cut Buffer stops", async () => {
  assertStop(await check("a.cjs", "console.log(Buffer.alloc(51))"), /first 50 bytes/);
});

test("a time zone or a locale without effect stops a script that uses it", async () => {
  const env = { TZ: "Asia/Tokyo" };
  assertStop(await check("a.lua", 'print(os.date("%H", 0))', { env }), /follow TZ/);
  assertStop(await check("a.sql", "select datetime(0, 'unixepoch', 'localtime')", { env }), /SQLite ignores TZ/);
  assertStop(await check("a.lua", 'print(os.setlocale("de_DE"))'), /setlocale/);

  assert.equal(await check("a.lua", 'print(os.date("%H", 0))', { env: { TZ: "UTC" } }), 0);
  assert.equal(await check("a.lua", '-- os.setlocale("de_DE")\nprint(1)', { env }), 0);
});

test("a special folder stops a script only if it changes the result", async () => {
  const write = (path: string): string => `io.open("${path}", "w"):close() print(1)`;
  assertStop(await check("a.lua", write("data/out.csv")), /folder named data/);
  assertStop(await check("a.lua", write("tmp/out.csv")), /don't come back/);
  assertStop(await check("a.lua", 'print(io.open("../rate.txt"))'), /above its working directory/);
  assertStop(await check("a.rb", 'p Dir["usr/*.csv"]', { files: { "usr/a.csv": "" } }), /hides your folder usr/);

  assert.equal(await check("a.lua", write("data/out.csv"), { files: { "data/a.csv": "" } }), 0);
  assert.equal(await check("a.lua", write("/tmp/out.csv")), 0);
  assert.equal(await check("a.lua", `${write("tmp/a")} os.remove("tmp/a") print("data", "..")`), 0);
});

test("a refused allocation stops a program if more memory changes its result", async () => {
  const limits = { memoryBytes: 2 ** 23 };
  const allocate = 'local fits = pcall(string.rep, "x", 2^23 // 1)';
  assertStop(await check("a.lua", `${allocate} print(fits)`, { limits }), /8 MiB .* Raise limits\.memoryBytes/);
  assert.equal(await check("a.lua", `${allocate} print(1)`, { limits }), 1);
});
