import assert from "node:assert/strict";
import { test } from "node:test";
import { encodePackage, fromUtf8, type Package } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { getCarriedFallback } from "../../jobs/fallback.ts";
import { getAutoLimits } from "../../jobs/limits.ts";
import { sizeBatch } from "../../jobs/prepare/size-batch.ts";
import { sizeJob } from "../../jobs/prepare/size-job.ts";
import { SOURCE_SPELLING } from "../../load/spelling.ts";
import type { LoadContext } from "../../load/types.ts";
import { loadCustom } from "./load-custom.ts";

const DATA = { "North office.txt": "7" };
const NEW_SYNTAX = "type Row = str\n";
const BETWEEN = '# /// script\n# requires-python = "==3.12.*"\n# ///\n';
const PINNED = '# /// script\n# dependencies = ["pandas==2.2.3"]\n# ///\nimport pandas\n';
const TASKS = [{ args: ["a"] }, { args: ["b"] }];

const readIfThere = (separator: string, read = "open(path).read()"): string => `import itertools, os
path = "${separator}".join(["North", "office.txt"])
print(${read} if os.path.exists(path) else 0)`;

function load(script: string, data: object, options: Partial<LoadContext>, runtime?: string) {
  const source = { program: "a.py", files: { "a.py": script, ...data }, runtime };
  return loadCustom(source, { spelling: SOURCE_SPELLING, preview: runPackage, ...options });
}

/** Loads and previews a job or a batch, and counts the runs of both steps. */
async function prepare(script: string, data: object, options: Partial<LoadContext> = {}) {
  let runs = 0;
  const run = (pkg: Package) => {
    runs += 1;
    return runPackage(pkg);
  };

  const loaded = await load(script, data, { preview: run, keepsInterpreter: true, ...options });
  const autoLimits = getAutoLimits({ wallTimeMs: 60_000 }, loaded.manifest.limits);
  const work = { fallback: getCarriedFallback(loaded), autoLimits, localRun: true };
  const { tasks } = options;
  const { pkg, result } = await (tasks
    ? sizeBatch({ run }, loaded, { ...work, tasks })
    : sizeJob({ run }, loaded, work, {}));
  return { loaded, pkg, runs, output: result?.kind === "ok" && fromUtf8(result.output).trim() };
}

function assertSame(one: Package | undefined, other: Package): void {
  assert.deepEqual(one && encodePackage(one), encodePackage(other));
}

test("a script gets the file names that it opens on the Python that it moves to", async () => {
  for (const script of [
    `import sys\nassert sys.version_info.minor > 11\n${readIfThere(" ")}`,
    readIfThere(" ", "next(itertools.batched(open(path), 1))[0]"),
  ]) {
    const { loaded, output } = await prepare(script, DATA);
    assert.equal(output, "7", script);
    assertSame(loaded.superseded, await load(script, DATA, { preview: false }));
  }
});

test("a batch and a load without a later preview get the package of the stated runtime", async () => {
  const script = `${NEW_SYNTAX}print(open("North" + " office.txt").read())`;
  const stated = await load(script, DATA, {}, "python-3.13");

  assertSame((await prepare(script, DATA, { tasks: TASKS })).pkg, stated);
  assertSame(await load(script, DATA, {}), stated);
});

test("a script whose first names were right keeps them, and runs at most twice on each Python", async () => {
  for (const [code, expectedRuns, tasks] of [
    [readIfThere("_"), 3],
    [readIfThere("_"), 3, TASKS],
    ['import glob\nprint([open(path).read() for path in glob.glob("*.txt") if path != "North office.txt"])', 3],
    ["print(1)", 4],
  ] as const) {
    const { loaded, pkg, runs } = await prepare(NEW_SYNTAX + code, DATA, { tasks });
    assertSame(pkg, await load(NEW_SYNTAX + code, DATA, { preview: false }, "python-3.13"));
    assert.deepEqual([runs, loaded.superseded], [expectedRuns, undefined], code);
  }
});

test("a pinned script that works on the current Python stays there, and runs once", async () => {
  const script = `${PINNED}print(1)`;
  const { notes } = await load(script, {}, { preview: () => assert.fail("It ran.") });
  assert.match(String(notes), /No interpreter meets.*python-3.11/s);

  const unreached = `${script}\nif False: table.applymap(str)`;
  for (const keepsInterpreter of [true, false]) {
    const { pkg, runs } = await prepare(unreached, {}, { keepsInterpreter });
    assertSame(pkg, await load(unreached, {}, {}, "python-3.13"));
    assert.equal(runs, 1);
  }
});

test("a pinned script that crashes on a removed call loads on the default Python", async () => {
  const script = `${PINNED}print(pandas.DataFrame([1]).applymap(str))`;
  const loaded = await load(script, {}, {});

  assertSame(loaded, await load(script, {}, {}, "python-3.11"));
  assertSame(loaded.superseded, await load(script, {}, {}, "python-3.13"));
  assert.match(String(loaded.notes), /so it runs on Python 3.11/);
});

test("a loaded program carries its downgrade to a low-level job's preview", async () => {
  assert.equal((await prepare(`${BETWEEN}import xdrlib\nprint(1)`, {}, { keepsInterpreter: false })).output, "1");
});
