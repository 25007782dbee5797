import assert from "node:assert/strict";
import { test } from "node:test";
import { encodePackage, FatalError, type Package } from "@quorate/core";
import { runPackage } from "@quorate/sandbox";
import { describeVersions, findFallback } from "../internal.ts";
import { loadScript, packageScript, toHeader } from "../testing/python-package.ts";

const [OLDER, NEWER] = ["Python 3.11.2", "Python 3.13.5"];
const MINOR = "import sys\nminor = sys.version_info.minor\n";
/** No interpreter meets this header, so both are compared, and faster than with pandas. */
const COMPARED = toHeader('requires-python = "<3.9"') + MINOR;
/** None meets this one either, and it starts on the current Python. */
const BETWEEN = toHeader('requires-python = "==3.12.*"') + MINOR;

async function preview(script: string, tasks?: readonly string[], options?: Parameters<typeof findFallback>[1]) {
  const { manifest, files } = await loadScript(script);
  const limits = { ...manifest.limits, fuel: 1_000_000_000 };
  const given = { manifest: { ...manifest, limits }, files };

  const mayRaise: boolean[] = [];
  const run = async (pkg: Package, { mayRaiseLimits }: { readonly mayRaiseLimits: boolean }) => {
    mayRaise.push(mayRaiseLimits);
    const batch = tasks && { tasks: tasks.map((arg) => ({ args: [arg] })) };
    return { pkg, result: await runPackage({ ...pkg, manifest: { ...pkg.manifest, ...batch } }) };
  };

  const fallback = findFallback(given, options) ?? assert.fail();
  const { pkg, warning = "" } = await fallback.preview(given, { run, isBatch: tasks !== undefined });
  return { versions: describeVersions(pkg), warning, mayRaise };
}

test("a script that chooses a version has no fallback", () => {
  for (const range of ["<3.12", ">=3.13"])
    assert.equal(findFallback(packageScript(toHeader(`requires-python = "${range}"`))), undefined);
  assert.equal(findFallback(packageScript(""), { runtime: "python-3.11" }), undefined);
  assert.ok(findFallback(packageScript(toHeader('requires-python = ">=3.9"')), { runtime: "python" }));
});

test("falling back gives the same package as choosing the current Python", async () => {
  for (const script of ["", "import pandas", 'import pandas\nresample("ME")']) {
    const pkg = await loadScript(script);
    const moved = await (findFallback(pkg) ?? assert.fail()).apply(pkg);
    const chosen = await loadScript(script, "python-3.13");
    assert.deepEqual([encodePackage(moved), ...moved.files.keys()], [encodePackage(chosen), ...chosen.files.keys()]);
  }
});

test("a plain script runs only once if it works or hits a limit", async () => {
  for (const code of ["print(minor)", "while minor == 11: pass"])
    assert.deepEqual(await preview(MINOR + code), { versions: OLDER, warning: "", mayRaise: [true] });
});

test("a script that only works on the current Python moves there, with a header that chooses it", async () => {
  const { versions, warning, mayRaise } = await preview("type Row = dict");
  assert.deepEqual([versions, mayRaise], [NEWER, [true, true]]);
  assert.match(warning, /^The script fails on Python 3.11.2, so it runs on Python 3.13.5/);
  assert.equal(describeVersions(packageScript(warning)), NEWER);
});

test("a script that fails on both stays, and gets the second error if that's another one", async () => {
  assert.partialDeepStrictEqual(await preview("1 / 0"), { versions: OLDER, warning: "" });

  const { versions, warning } = await preview("type Row = dict\nimport absent");
  assert.equal(versions, OLDER);
  assert.match(warning, /also fails on Python 3.13.5, with: ModuleNotFoundError: No module named 'absent'/);
});

test("pandas gets a warning exactly when its results differ", async () => {
  const table = "import pandas\ntable = pandas.get_dummies(list('ab'))\n";
  assert.partialDeepStrictEqual(await preview(`${table}print(table.shape)`), { warning: "", mayRaise: [true, false] });

  const { versions, warning } = await preview(`${table}print(table.to_csv())`);
  assert.match(versions ?? "", /pandas 1.5.3/);
  assert.match(warning, /Line 2 of the output differs:\n.*1.5.3.*: "0,1,0"\n.*pandas 3.*: "0,True,False"\n/);
});

test("a comparison says what differs, or why it can't tell", async () => {
  for (const [code, expected] of [
    ["open('b.txt', 'w').write(str(minor))", /Line 1 of b.txt differs:\n.*"11"\n.*"13"/],
    ["if minor == 13: open('b.txt', 'w').write('x')", /b.txt differs:\n.*no such line\n.*"x"/],
    ["for line in range(minor): print(line)", /Line 12 .*\n.*no such line\n.*"11"/],
    ["for line in range(9): print(minor)", /Line 5 .*\n.*\n.*\nMore lines differ/],
    ["open('b.xlsx', 'wb').write(bytes(minor))", /The file b.xlsx differs.*\nNo interpreter/],
    ["print('a' * 999, minor, 'b' * 999)", /: "…a{48} 11 b{48}…"/],
    ["assert minor == 11, 'gone'", /On Python 3.13.5, it fails with: AssertionError: gone/],
    ["while minor == 13: pass", /wasn't compared/],
    ["import random; print(random.random())", /no fixed seed/],
    ["import random; print(random.random()); print(minor)", /Line 2 of the output differs/],
    ["import random; random.seed(1); print(random.random()); print(minor, file=sys.stderr)", /^No interpreter meets/],
  ] as const) {
    const { versions, warning } = await preview(COMPARED + code);
    assert.equal(versions, OLDER, code);
    assert.match(warning, expected, code);
  }
});

test("a batch only moves if a trial task gains a result and none loses one", async () => {
  const script = `${MINOR}assert str(minor) in sys.argv[1]`;

  assert.equal((await preview(script, ["11 13", "13", "neither"])).versions, NEWER);
  assert.equal((await preview(script, ["11", "13", "13"])).versions, OLDER);
  assert.equal((await preview(script, ["11 13", "neither"])).versions, OLDER);
});

test("a header that neither version meets leaves the current Python only after a crash", async () => {
  const works = await preview(`${BETWEEN}print(minor)`, undefined, { spellOption: (name) => `--runtime ${name}` });
  assert.deepEqual([works.versions, works.mayRaise], [NEWER, [true]]);
  assert.match(works.warning, /^No interpreter meets.*\n.*--runtime python-3.11/);

  const { versions, warning } = await preview(`${BETWEEN}assert minor == 11`);
  assert.equal(versions, OLDER);
  assert.match(warning, /^The script fails on Python 3.13.5, so it runs on Python 3.11.2/);
});

test("a batch tries a downgrade for a task that lacks a feature, and not for one with bad input", async () => {
  const script = `${BETWEEN}if int(sys.argv[1]): import xdrlib`;

  assert.equal((await preview(script, ["0", "1"])).versions, OLDER);
  assert.equal((await preview(script, ["0", "x"])).mayRaise.length, 1);
});

test("a downgrade gives the same package as choosing the default Python, for any pin between the versions", async () => {
  for (const pin of ["pandas==2.2.3", "pandas~=2.2", "pandas>=2,<3", "numpy==1.26.4"]) {
    const script = `${toHeader(`dependencies = ["${pin}"]`)}resample("ME")`;
    const pkg = await loadScript(script);
    const moved = await (findFallback(pkg) ?? assert.fail(pin)).apply(pkg);

    assert.deepEqual(encodePackage(moved), encodePackage(await loadScript(script, "python-3.11")));
    assert.equal(findFallback(pkg, { runtime: "python-3.13" }), undefined);
  }
});

test("a batch compares each trial task", async () => {
  const compare = async (code: string): Promise<string> => (await preview(COMPARED + code, ["0", "1"])).warning;

  assert.match(await compare("import random; print(minor * int(sys.argv[1]) or random.random())"), /"11"\n.*"13"/);
  assert.match(await compare("assert minor * int(sys.argv[1]) < 12, 'late'"), /fails with: AssertionError: late/);
});

test("a job goes on if the current Python can't be loaded, and says that nothing was compared", async () => {
  const load = () => Promise.reject(new FatalError("RUNTIME_DAMAGED", "The download failed."));
  assert.match(
    (await preview(COMPARED, undefined, { load })).warning,
    /runs on Python 3.11.2. Its result wasn't compared/,
  );
});

test("without a preview, only a script that would have been compared gets a warning", () => {
  assert.match(findFallback(packageScript("import numpy"))?.warning ?? "", /wasn't compared/);
  assert.equal(findFallback(packageScript(""))?.warning, undefined);
});
